# The verbs that change what runs. Each takes the options and the operands, and returns the exit code.
package Systemctl::Verbs::Control;

use v5.14;
use warnings;
use Systemctl::Background;
use Systemctl::Events qw(log_about);
use Systemctl::Jobs;
use Systemctl::Kernel;
use Systemctl::Processes qw(find_process list_trees);
use Systemctl::State;
use Systemctl::Units;

# Runs a function of Jobs.pm for the units that a user has named.
sub run_jobs {
  my ($options, $verb, $jobs, @units) = @_;
  my $refusal = $verb eq 'stop' ? 'RefuseManualStop' : 'RefuseManualStart';
  for my $unit (grep { $verb ne 'reload' && $_->is_set($refusal) } @units) {
    warn "Failed to $verb $unit->{name}: Operation refused, unit $unit->{name} may be requested by dependency only.\n";
    return 4;
  }
  $Systemctl::Background::is_requested = $options->{'no-block'};
  return $jobs->(@units);
}

sub run_verb {
  my ($verb, $jobs, $options, @names) = @_;
  return run_jobs($options, $verb, $jobs, Systemctl::Units::expand(@names));
}

sub start             { run_verb(start   => \&Systemctl::Jobs::start,   @_) }
sub stop              { run_verb(stop    => \&Systemctl::Jobs::stop,    @_) }
sub restart           { run_verb(restart => \&Systemctl::Jobs::restart, @_) }
sub reload            { run_verb(reload  => \&Systemctl::Jobs::reload,  @_) }
sub reload_or_restart { run_verb('reload-or-restart' => \&reload_or_restart_units, @_) }

sub try_restart           { run_verb('try-restart'           => sub { Systemctl::Jobs::restart(select_up(@_)) }, @_) }
sub try_reload_or_restart { run_verb('try-reload-or-restart' => sub { reload_or_restart_units(select_up(@_)) },  @_) }

# An unknown unit stays, so that it is reported.
sub select_up { grep { $_->{load} eq 'not-found' || $_->is_up } @_ }

sub reload_or_restart_units {
  my (@reloaded, @restarted);
  push @{ Systemctl::Jobs::can_reload($_) && $_->is_active ? \@reloaded : \@restarted }, $_ for @_;
  my ($reload_code, $restart_code) = (Systemctl::Jobs::reload(@reloaded), Systemctl::Jobs::restart(@restarted));
  return $reload_code || $restart_code;
}

# A group counts as enabled if any member is, and would start the others too.
sub start_enabled {
  my ($options, @names) = @_;
  my @units = @names ? Systemctl::Units::expand(@names) : Systemctl::Units::list_known();
  return run_jobs($options, 'default', \&Systemctl::Jobs::start, grep { $_->file_state eq 'enabled' && (!$_->is_group || Systemctl::State::is_enabled($_)) } @units);
}

sub send_signal {
  my ($options, @names) = @_;
  my $signal = Systemctl::Kernel::parse_signal($options->{signal} // 'TERM') // die "Failed to parse signal string $options->{signal}.\n";
  my $chosen = $options->{'kill-whom'} // $options->{'kill-who'};
  ($chosen // 'all') =~ /\A(?:main|all)\z/ or die "--kill-whom=$chosen is not supported in a node. Use main or all.\n";
  my $code = 0;
  for my $unit (Systemctl::Units::expand(@names)) {
    # Recipes kill a manager such as Patroni to see what its children do without it.
    my $whom = $chosen // ($unit->{origin} eq 'folder' ? 'main' : 'all');
    next if eval { signal_unit($unit, $signal, $whom); 1 };
    warn "Failed to kill unit $unit->{name}: $@";
    $code = 1;
  }
  return $code;
}

sub signal_unit {
  my ($unit, $signal, $whom) = @_;
  my $state = $unit->state;
  die "Unit $unit->{name} not loaded.\n" if $unit->{load} eq 'not-found' && !$unit->is_up;
  Systemctl::Jobs::check_access($unit);
  my @processes = $whom eq 'main' ? find_process($state->{pid}) // die "No main process to kill\n" : list_trees(@{ $state->{roots} // [] });
  for my $process (grep { $_->{pid} != $$ } @processes) {
    Systemctl::Processes::send_signal($signal, $process);
    my $role = $process->{pid} == ($state->{pid} // 0) ? 'main process' : 'process';
    log_about($unit, 'Sent signal SIG' . Systemctl::Kernel::name_signal($signal) . " to $role $process->{pid} ($process->{name}) on client request.", 6);
  }
}

sub reset_failed {
  my (undef, @names) = @_;
  my $code = 0;
  for my $unit (@names ? Systemctl::Units::expand(@names) : Systemctl::Units::list_known()) {
    if ($unit->state->{active} eq 'failed') {
      $unit->kind->reset_failed($unit);
    } elsif ($unit->{load} eq 'not-found') {
      warn "Failed to reset failed state of unit $unit->{name}: Unit $unit->{name} not loaded.\n";
      $code = 1;
    }
  }
  return $code;
}

1;
