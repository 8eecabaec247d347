# Starts child processes, and calls a monitor once a second while it waits for them.
package Process;
use strict;
use warnings;
use POSIX ();
use Time::HiRes qw(sleep time);

our $monitor;
my $last_tick = time;

sub monitored {
  (local $monitor, my $work) = @_;
  return $work->();
}

sub tick {
  return if !$monitor || time - $last_tick < 1;
  my $current = $monitor;
  local ($monitor, $?, $_);
  $current->();
  $last_tick = time;
}

# The command is a list of words, or a function. Options: the handles `in`, `out` and `err`, `env`, `folder` and `sandboxed`.
sub start {
  my ($options, @command) = @_;
  my $pid = fork // die "no process can be started: $!\n";
  return $pid if $pid;
  $SIG{$_} = 'DEFAULT' for qw(TERM INT HUP PIPE);
  undef $monitor;
  my $succeeded = eval { become($options, @command); 1 };
  print STDERR $@ unless $succeeded;
  POSIX::_exit($succeeded ? 0 : 127);
}

sub become {
  my ($options, @command) = @_;
  my $null    = Operation::open_file('+<', '/dev/null');
  my @handles = map { $_ // $null } @$options{qw(in out err)};
  POSIX::dup2(fileno $handles[$_], $_) // die "dup2: $!\n" for 0 .. 2;
  # If memory runs out, the kernel must choose these processes, and not the live server.
  syswrite Operation::open_file('>', '/proc/self/oom_score_adj'), 1000;
  Sandbox::enter() if $options->{sandboxed};
  %ENV = (%ENV, %{ $options->{env} // {} });
  chdir($options->{folder} // '/') or die "$options->{folder}: $!\n";
  return $command[0]->() if ref $command[0];
  # Inherited descriptors can hold locks of the caller.
  POSIX::close($_) for grep { $_ > 2 } map { m{(\d+)\z} } glob '/proc/self/fd/*';
  exec { $options->{program} // $command[0] } @command or die "$command[0]: $!\n";
}

sub has_ended { waitpid($_[0], POSIX::WNOHANG()) != 0 }

# Returns the wait status.
sub finish {
  my ($pid) = @_;
  my $pause = 0.001;
  local $SIG{CHLD} = sub { };
  until (has_ended($pid)) {
    sleep $pause;
    $pause *= 2 if $pause < 0.05;
    tick();
  }
  return $?;
}

sub run {
  my ($options, @command) = @_;
  my $errors = Operation::temporary_file();
  my $status = finish(start({ %$options, err => $errors }, @command));
  $status == 0 or die failure(ref $command[0] ? 'a child process' : $command[0], $status, $errors), "\n";
}

sub output {
  my ($options, @command) = @_;
  my $out = Operation::temporary_file();
  run({ %$options, out => $out }, @command);
  return text_of($out);
}

sub text_of {
  my ($file) = @_;
  seek $file, 0, 0;
  local $/;
  return scalar(<$file>) // '';
}

sub failure {
  my ($program, $status, $errors) = @_;
  return "$program was ended by signal " . ($status & 127) if $status & 127;
  my $text = text_of($errors);
  my ($reason) = $text =~ /\b(?:ERROR|FATAL|PANIC): +(.*)/;
  ($reason) = $text =~ /\berror: +(.*)/ unless defined $reason;
  ($reason) = $text =~ /(.+)\s*\z/      unless defined $reason;
  return "$program has failed: " . ($reason // 'exit code ' . ($status >> 8));
}

1;
