# Takes one service of a user through the life cycle of systemd.service(5), and keeps its record for systemctl up to date.
# It adopts the service's orphans, so that it knows all its processes, and how a daemon that has forked ends. TERM stops the service.
package Systemctl::Supervisor;

use v5.14;
use warnings;
use Systemctl::Clock qw(now wait_until);
use Systemctl::Commands;
use Systemctl::Context;
use Systemctl::Events qw(log_job log_about);
use Systemctl::ExitStatus qw(describe_exit);
use Systemctl::Files qw(read_file remove_file);
use Systemctl::Kernel;
use Systemctl::Notifications;
use Systemctl::Processes qw(find_process is_alive list_trees reap);
use Systemctl::RestartPolicy;
use Systemctl::State;
use Systemctl::Termination;
use Systemctl::Tmpfiles;

# The record's `exit` can be that of a control process, whereas $main_status is only ever the wait status of the main one.
my ($unit, $notifications, $main, $main_status, $is_ready, $must_stop, %record);

sub run {
  ($unit) = @_;
  $0 = "supervise $unit->{name}";
  $Systemctl::Commands::inherits_output = 1;
  $SIG{TERM} = sub { $must_stop = 1 };
  # The handler only ends the wait for notifications.
  $SIG{CHLD} = sub { };
  Systemctl::Kernel::adopt_orphans();
  $notifications = Systemctl::Notifications->new;
  %record = (supervisor => $$, supervisor_ticks => find_process($$)->{ticks}, restarts => 0);
  my ($result, @starts);
  Systemctl::RestartPolicy::admit_start($unit, \@starts);
  while (1) {
    ($result, my $may_restart) = run_once();
    last if $must_stop || !$may_restart || !Systemctl::RestartPolicy::wants_restart($unit, $result, $main_status);
    enter(activating => 'auto-restart', outcome => $record{outcome} // $record{pending_outcome});
    if (wait_until(Systemctl::RestartPolicy::pause_seconds($unit), sub { $must_stop })) { $result = 'success'; last }
    log_about($unit, 'Scheduled restart job, restart counter is at ' . ++$record{restarts} . '.', 6);
    next if Systemctl::RestartPolicy::admit_start($unit, \@starts);
    $result = 'start-limit-hit' if $result eq 'success';
    log_about($unit, $_) for 'Start request repeated too quickly.', "Failed with result '$result'.";
    log_job($unit, 'Failed to start');
    last;
  }
  log_job($unit, 'Stopped') if $must_stop;
  $notifications->remove;
  enter($result eq 'success' ? (inactive => 'dead') : (failed => 'failed'), result => $result, outcome => $record{outcome} // $record{pending_outcome});
}

# Records a state. `outcome` is the result of the first start, for which systemctl waits.
sub enter {
  my ($active, $sub, %fields) = @_;
  %record = (%record, %fields, active => $active, sub => $sub, since => now());
  save();
}

sub save {
  @record{qw(pid pid_ticks)} = $main ? @$main{qw(pid ticks)} : ();
  Systemctl::State::write_record($unit, %record);
}

# Starts the service, waits for its end, and cleans up. Returns the result, and whether Restart= applies.
sub run_once {
  ($main, $main_status, $is_ready) = ();
  delete @record{qw(exit command text result)};
  enter(activating => 'start');
  log_job($unit, 'Starting') if $unit->type !~ /\A(?:simple|idle)\z/ || $unit->words(qw(ExecCondition ExecStartPre ExecStartPost));
  my $has_started = eval { activate() };
  my $result      = defined $has_started ? 'success' : note_failure($@);
  $record{pending_outcome} = $result;
  if ($has_started) {
    log_job($unit, $unit->type eq 'oneshot' ? 'Finished' : 'Started');
    $result = watch();
  }
  $result = 'success' if $result eq 'canceled';
  my $is_skipped  = defined $has_started && !$has_started;
  my $stop_result = deactivate($has_started, $is_skipped ? 'exec-condition' : $result);
  $result = $stop_result // 'success' if $result eq 'success';
  $record{result} = $result;
  log_about($unit, $result eq 'success' ? ('Deactivated successfully.', 6) : "Failed with result '$result'.");
  log_job($unit, 'Failed to start') if !defined $has_started && !$must_stop;
  return ($result, $has_started // 1);
}

sub note_failure {
  my ($failure) = @_;
  if (!ref $failure) { log_about($unit, $failure, 3); return 'resources' }
  @record{qw(exit command)} = @$failure{qw(exit command)} if defined $failure->{exit};
  return $failure->{result};
}

sub list_own_processes { grep { $_->{pid} != $$ } list_trees($$) }

sub check_canceled {
  die { result => 'canceled' } if $must_stop;
  receive(0);
}

sub receive {
  my %message = $notifications->receive($_[0]) or return;
  $is_ready ||= $message{READY};
  $record{text} = $message{STATUS} // $record{text};
  ($main) = (grep({ $_->{pid} eq $message{MAINPID} } list_own_processes()), $main) if $message{MAINPID};
  save();
}

# Returns whether the service has started, or false if ExecCondition= has skipped it.
sub activate {
  my %options = (check => \&check_canceled);
  my %lenient = (%options, accepts => sub { Systemctl::RestartPolicy::is_listed($unit, 'SuccessExitStatus', $_[0]) });
  my $type    = $unit->type;
  log_about($unit, $_) for Systemctl::Tmpfiles::create_run_folders();
  Systemctl::Context::create_folders($unit);
  Systemctl::Commands::meets_condition($unit, %lenient) or return 0;
  Systemctl::Commands::run($unit, 'ExecStartPre', %options);
  if ($type eq 'oneshot') {
    Systemctl::Commands::run($unit, 'ExecStart', %lenient, on_exit => sub { ($main_status) = @_ });
  } elsif ($type eq 'forking') {
    Systemctl::Commands::run($unit, 'ExecStart', %lenient);
    find_forked_main();
  } else {
    start_main($type);
  }
  Systemctl::Commands::run($unit, 'ExecStartPost', %options, variables => { $main ? (MAINPID => $main->{pid}) : () });
  return 1;
}

sub start_main {
  my ($type)    = @_;
  my ($command) = Systemctl::Commands::list($unit, 'ExecStart');
  my $notifies  = $type =~ /\Anotify/;
  my ($pid, $is_executed) = Systemctl::Commands::spawn($unit, $command, undef, $notifies ? (NOTIFY_SOCKET => $notifications->{path}) : ());
  $main = find_process($pid) // { pid => $pid, ticks => -1 };
  $record{command} = "ExecStart=@{ $command->{words} }";
  save();
  return if !$notifies && ($is_executed || $type ne 'exec');
  await_start(sub { my $has_ended = !is_alive($main); receive(0); $is_ready || $has_ended });
  return if $is_ready;
  my $result = judge_main();
  die { result => $result eq 'success' ? 'protocol' : $result };
}

sub await_start {
  my ($is_done) = @_;
  return if wait_until($unit->timeout('Start'), sub { check_canceled(); $is_done->() });
  log_about($unit, 'start operation timed out. Terminating.');
  die { result => 'timeout' };
}

# Without a PIDFile=, the main process is known only if the starter has left a single one behind.
sub find_forked_main {
  my $path = $unit->pid_file;
  if (!$path) {
    my @children = grep { $_->{parent} == $$ } list_own_processes();
    $main = $children[0] if @children == 1;
    return;
  }
  await_start(sub { $main = read_pid_file($path); $main || !list_own_processes() });
  return if $main;
  log_about($unit, "The PID file $path names no running process after the start.");
  die { result => 'protocol' };
}

sub read_pid_file {
  my ($pid) = (read_file($_[0]) // '') =~ /\A\s*(\d+)/ or return undef;
  return scalar((grep { $_->{pid} == $pid } list_own_processes())[0]);
}

# Waits until the service ends or is to stop, and returns the result so far.
sub watch {
  my $is_running = sub {
    reap();
    return $unit->type eq 'forking' && list_own_processes() if !$main;
    return 1 if is_alive($main);
    # A daemon that upgrades itself names its successor in the PID file.
    $main = ($unit->pid_file && read_pid_file($unit->pid_file)) || return 0;
    save();
    return 1;
  };
  if ($unit->type ne 'oneshot') {
    enter(active => 'running', outcome => $record{outcome} // 'success');
    receive(1) while !$must_stop && $is_running->();
  }
  my $result = $main && !is_alive($main) ? judge_main() : 'success';
  if ($result eq 'success' && !$must_stop && $unit->is_set('RemainAfterExit')) {
    enter(active => 'exited', outcome => $record{outcome} // 'success');
    until ($must_stop) { receive(1); reap() }
  }
  return $result;
}

# Notes how the main process has ended, and returns the result. The status is unknown if another process of the service has reaped it.
sub judge_main {
  my $pid = $main->{pid};
  undef $main;
  wait_until(0.2, sub { defined reap($pid) }) or return 'success';
  $record{exit} = $main_status = reap($pid);
  my ($command) = Systemctl::Commands::list($unit, 'ExecStart');
  my $result = $command->{prefixes} =~ /-/ ? 'success' : Systemctl::RestartPolicy::judge_exit($unit, $record{exit});
  log_about($unit, 'Main process exited, ' . describe_exit($record{exit}), 5) if $result ne 'success';
  return $result;
}

# Takes the result so far, and ends all that is left of the service. Returns the result of the first step that has failed, or undef.
sub deactivate {
  my ($has_started, $result) = @_;
  log_job($unit, 'Stopping') if $must_stop && $record{active} eq 'active';
  enter(deactivating => 'stop');
  my @results;
  push @results, Systemctl::Commands::run_for_stop($unit, 'ExecStop', pid => $main && $main->{pid}, status => $main_status)
    if $has_started && $result eq 'success';
  push @results, Systemctl::Termination::terminate($unit, $main, list_own_processes());
  push @results, grep { $_ ne 'success' } judge_main() if $main && !is_alive($main);
  undef $main;
  push @results, Systemctl::Commands::run_for_stop($unit, 'ExecStopPost', status => $main_status, results => [ $result, @results ]);
  remove_file($unit->pid_file) if $unit->pid_file && -w($unit->pid_file =~ s{[^/]*\z}{}r);
  Systemctl::Context::remove_runtime_folders($unit);
  return scalar((grep { defined } @results)[0]);
}

1;
