# A daemon or a task of the image that nothing supervises. A daemon is active if the process in its PIDFile= lives, whoever started it.
package Systemctl::Kind::Daemon;

use v5.14;
use warnings;
use Systemctl::Background;
use Systemctl::Clock qw(now wait_until);
use Systemctl::Events qw(log_job log_about);
use Systemctl::Files qw(was_denied read_file);
use Systemctl::Processes qw(find_process list_trees start_time);
use Systemctl::State;

# Returns the process in the unit's PIDFile=, or undef. One that began after the file was written only has the same number.
sub find_main {
  my ($unit) = @_;
  my $path = $unit->pid_file // return undef;
  my $text = read_file($path) // (was_denied() ? die "The state of $unit->{name} is unknown, because $path cannot be read: $!\n" : return undef);
  my $process = find_process($text =~ /\A\s*(\d+)/ ? $1 : 0) // return undef;
  my $written = (stat $path)[9] // return undef;
  return Systemctl::Processes::earliest_start_time($process) < $written + 2 && $written + 2 > Systemctl::Processes::boot_time() ? $process : undef;
}

# Returns when a daemon that has ended since the node started wrote the PID file that it left behind, or undef.
sub find_leftover {
  my $written = (stat($_[0]->pid_file // return undef))[9];
  return $written && $written >= int Systemctl::Processes::boot_time() ? $written : undef;
}

sub state {
  my (undef, $unit) = @_;
  my $main = find_main($unit);
  return { active => 'active', sub => 'running', pid => $main->{pid}, since => start_time($main), roots => [ $main->{pid} ] } if $main;
  my $record   = Systemctl::State::read_record($unit);
  my $leftover = find_leftover($unit);
  return { active => 'failed', sub => 'failed', result => 'unclean-exit' } if $leftover && $leftover > ($record->{since} // 0);
  return { %$record, active => 'failed', sub => 'failed' } if $record->{result};
  return { %$record, active => 'active', sub => 'exited' } if $record->{remains};
  return { %$record, active => 'inactive', sub => 'dead' };
}

sub start {
  my (undef, $unit) = @_;
  my $lock = Systemctl::State::lock_unit($unit);
  return if $unit->is_active;
  require Systemctl::Commands;
  log_job($unit, 'Starting');
  Systemctl::Background::detach();
  my $has_run = eval {
    Systemctl::Context::create_folders($unit);
    Systemctl::Commands::meets_condition($unit) or return 0;
    Systemctl::Commands::run($unit, $_) for qw(ExecStartPre ExecStart);
    # Some daemons write the file only after their starter has ended.
    if ($unit->pid_file && !wait_until(5, sub { find_main($unit) })) {
      log_about($unit, 'The PID file ' . $unit->pid_file . ' names no running process after the start.');
      die { result => 'protocol' };
    }
    Systemctl::Commands::run($unit, 'ExecStartPost', variables => name_main(find_main($unit)));
    1;
  };
  if (!defined $has_run) {
    my $failure = $@;
    die $failure if !ref $failure;
    end_processes($unit, $failure->{result}, find_main($unit));
    record($unit, %$failure);
    die $failure;
  }
  return if !$has_run;
  # Without a record, a PID file that the daemon leaves behind counts as a failure.
  if ($unit->pid_file) { Systemctl::State::remove_record($unit) }
  else                 { record($unit, remains => $unit->is_set('RemainAfterExit') ? 1 : undef) }
  log_job($unit, $unit->type eq 'oneshot' ? 'Finished' : 'Started');
}

sub stop {
  my (undef, $unit) = @_;
  my $lock = Systemctl::State::lock_unit($unit);
  return if !$unit->is_active;
  require Systemctl::Commands;
  log_job($unit, 'Stopping');
  Systemctl::Background::detach();
  my $main      = find_main($unit);
  my @processes = $main ? list_trees($main->{pid}) : ();
  my $result    = Systemctl::Commands::run_for_stop($unit, 'ExecStop', pid => $main && $main->{pid});
  record($unit, result => end_processes($unit, $result, $main, @processes));
  log_job($unit, 'Stopped');
}

# Takes the result of a step that has failed so far or undef, and returns that of the first one that has failed or undef.
sub end_processes {
  my ($unit, $result, $main, @processes) = @_;
  require Systemctl::Termination;
  my @results = ($result, Systemctl::Termination::terminate($unit, $main, @processes));
  push @results, Systemctl::Commands::run_for_stop($unit, 'ExecStopPost', results => [@results]);
  Systemctl::Context::remove_runtime_folders($unit);
  return scalar((grep { defined } @results)[0]);
}

sub name_main { $_[0] ? { MAINPID => $_[0]{pid} } : {} }

sub record {
  my ($unit, %fields) = @_;
  log_about($unit, "Failed with result '$fields{result}'.") if $fields{result};
  Systemctl::State::write_record($unit, %fields, since => now());
}

sub reset_failed { record($_[1]) }
sub is_enabled   { Systemctl::State::is_enabled($_[1]) }
sub set_enabled  { Systemctl::State::set_enabled(@_[ 1, 2 ]) }

1;
