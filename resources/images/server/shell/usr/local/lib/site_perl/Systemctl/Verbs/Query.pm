# The verbs that answer with a word, an exit code or a file. Each takes the options and the operands, and returns the exit code.
package Systemctl::Verbs::Query;

use v5.14;
use warnings;
use Systemctl::Clock qw(wait_until);
use Systemctl::Files qw(read_file);
use Systemctl::State;
use Systemctl::Units;

# As in systemd, one unit in the wanted state is enough, and 4 means that none of the units exists.
sub check_states {
  my ($wanted, $failure_code, $options, @names) = @_;
  my @units  = Systemctl::Units::expand(@names);
  my @states = map { $_->state->{active} } @units;
  if (!$options->{quiet}) { say for @states }
  return (grep { $_ eq $wanted } @states) ? 0 : (grep { $_->{load} ne 'not-found' } @units) ? $failure_code : 4;
}

sub is_active { check_states(active => 3, @_) }
sub is_failed { @_ > 1 ? check_states(failed => 1, @_) : check_system(degraded => @_) }

sub is_system_running { check_system(running => @_) }

sub check_system {
  my ($wanted, $options) = @_;
  # The units have their own timeouts.
  wait_until(9**9**9, sub { !Systemctl::State::is_booting() }) if $options->{wait};
  my $state =
      Systemctl::State::is_booting()                                            ? 'starting'
    : (grep { $_->state->{active} eq 'failed' } Systemctl::Units::list_known()) ? 'degraded'
    :                                                                             'running';
  say $state if !$options->{quiet};
  return $state eq $wanted ? 0 : 1;
}

sub is_enabled {
  my ($options, @names) = @_;
  my @states = map { Systemctl::Units::load($_)->file_state } @names;
  if (!$options->{quiet}) { say for @states }
  return (grep { /\A(?:enabled|static)\z/ } @states) ? 0 : (grep { $_ ne 'not-found' } @states) ? 1 : 4;
}

# A service of runit is defined by its script, so that is printed too.
sub print_files {
  my (undef, @names) = @_;
  my ($code, @texts) = (0);
  for my $unit (Systemctl::Units::expand(@names)) {
    if ($unit->{load} eq 'masked') { push @texts, "# Unit $unit->{name} is masked.\n"; next }
    if (!$unit->{path}) { warn "No files found for $unit->{name}.\n"; $code = 1; next }
    my @scripts = grep { -f } map { ("$_/run", "$_/script") } $unit->folders;
    for my $path ($unit->{origin} eq 'folder' ? () : $unit->{path}, @{ $unit->{drop_ins} }, @scripts) {
      push @texts, "# $path\n" . (read_file($path) // die "Failed to cat $path: $!\n") =~ s/\n?\z/\n/r =~ s/\n\n\z/\n/r;
    }
  }
  print join "\n", @texts;
  return $code;
}

1;
