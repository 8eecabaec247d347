# Finds, waits for and ends processes. A node has no cgroup for each unit, so a unit's processes are a tree of descendants.
package Systemctl::Processes;

use v5.14;
use warnings;
use Exporter 'import';
use Systemctl::Clock qw(now uptime wait_until);
use Systemctl::Files qw(read_file list_folder);

our @EXPORT_OK = qw(find_process is_alive list_processes list_trees read_command_line start_time reap);

# Returns { pid, name, parent, threads, ticks } from proc_pid_stat(5), or undef if the process has ended.
sub find_process {
  my ($pid) = @_;
  return undef if !$pid;
  my ($name, $rest) = (read_file("/proc/$pid/stat") // '') =~ /\A\d+ \((.*)\) (.*)/s or return undef;
  my ($state, $parent, $threads, $ticks) = (split ' ', $rest)[ 0, 1, 17, 19 ];
  # A zombie with other threads still holds its files and ports.
  return undef if $state =~ /[ZX]/ && $threads <= 1;
  return { pid => 0 + $pid, name => $name, parent => $parent, threads => $threads, ticks => $ticks };
}

# Whether a process still lives. The start time tells it from a later one with the same number.
sub is_alive {
  my ($process) = @_;
  my $present = find_process($process->{pid});
  return $present && $present->{ticks} == $process->{ticks};
}

sub list_processes { grep { defined } map { find_process($_) } sort { $a <=> $b } grep { /\A\d+\z/ } list_folder('/proc') }

# Returns these processes, each followed by its descendants.
sub list_trees {
  my @pids = @_;
  my (%by_pid, %children, @found);
  for my $process (list_processes()) {
    $by_pid{ $process->{pid} } = $process;
    push @{ $children{ $process->{parent} } }, $process->{pid};
  }
  while (@pids) {
    my $process = delete $by_pid{ shift @pids } or next;
    push @found, $process;
    unshift @pids, @{ $children{ $process->{pid} } // [] };
  }
  return @found;
}

sub read_command_line { split /\0/, read_file("/proc/$_[0]{pid}/cmdline") // '' }

# Returns when a process started, in seconds since 1970.
sub start_time { now() - uptime() + $_[0]{ticks} / 100 }

# Returns when the node started. A virtual machine sets its clock forward after a pause or its host's sleep, and an emulated one whenever
# it is busy. That moves all start times, but the links in /dev keep the time at which the engine made them.
sub boot_time {
  my ($started, $linked) = (start_time(find_process(1) // { ticks => 0 }), (lstat '/dev/stdin')[9]);
  return $linked && $linked + 1 < $started ? $linked : $started;
}

# Returns a time before which a process cannot have started, even if the clock was set forward.
sub earliest_start_time { boot_time() + ($_[0]{ticks} - (find_process(1) // { ticks => 0 })->{ticks}) / 100 }

my %exit_statuses;

# Collects all children that have ended, and returns the wait status of the given one, or undef.
sub reap {
  my ($pid) = @_;
  local $?;
  while ((my $child = waitpid -1, 1) > 0) {
    $exit_statuses{$child} = $?;
  }
  my $status = $exit_statuses{ $pid // 0 };
  # A supervisor adopts orphans for as long as it lives, and nobody asks for theirs.
  if (keys %exit_statuses > 1000) { %exit_statuses = defined $status ? ($pid => $status) : () }
  return $status;
}

# Forgets the wait status of an earlier child with this number.
sub forget_exit { delete $exit_statuses{ $_[0] } }

# Sends a signal to those of the processes that still live.
sub send_signal {
  my ($signal, @processes) = @_;
  for my $process (grep { is_alive($_) } @processes) {
    kill $signal, $process->{pid} and next;
    my $error = "$!";
    die "Process $process->{pid} ($process->{name}) cannot be signalled: $error\n" if is_alive($process);
  }
}

# Returns whether all the processes end in time.
sub wait_for_end {
  my ($seconds, @processes) = @_;
  return wait_until($seconds, sub { reap(); !grep { is_alive($_) } @processes });
}

1;
