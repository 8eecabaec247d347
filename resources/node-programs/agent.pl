# Runs commands in a node (electron/engines/commands/agent.ts). Starting a process through a container engine takes some 100 ms of
# processor time, most of it in the engine. This program is started that way once, and starts all other commands itself.
#
# Frames from Quorate, with the id of a command:
#   R  run: fields that each end with a null byte. They are "1" if the command reads its input, else "0"; the number of environment
#      variables; these, as NAME=VALUE; the command and its arguments.
#   I  input     E  end of the input
#   P  pause: do not read its output, so that the command blocks     G  read it again
#   C  nobody needs the command any more: close its input, ignore its output
#   T  the command is `timeout`, with more time than it should have by itself. Once nobody needs it, it gets only this many
#      seconds from now
#   K  let that `timeout` expire now
#   H  the answer to the first frame
#
# Frames to Quorate:
#   O  stdout     X  stderr     Q  ended, with its exit code
#   M  before Q: it has failed, and the kernel has killed a program of the node for memory while it ran
#   A  the number of bytes of input that were passed on or dropped since the last such frame, once these are 256 KiB
#   H  the first frame
#
# The program ends with its input, but not before the commands that still run. Docker 20.10 does not close this input if Quorate is
# killed while the program is starting, so it also ends if its first frame is not answered within 15 s.

# The module POSIX would take three times as long to load as all the rest. On other processors, the engine starts each command.
exit 126 unless knows_system_calls();
sub ENOENT () { 2 }
sub EAGAIN () { 11 }

$0 = 'quorate-agent';

my $is_answered;
my $is_closed;     # Quorate is gone.
my %running;       # by id: { in, unsent, unreported, ends, O, X, status, code, kills, is_paused, is_unwanted, waiter, expires }
my @left_open;     # output pipes that a daemon keeps open after the command that started it

sub send_unless_closed {
  $is_closed ||= !send_frame(@_);
}

sub is_temporary { $! == EAGAIN || $! == EINTR }

# How many programs the kernel has killed for memory: in a container with cgroup v2 or v1, or else in a virtual machine. Only there is
# process 2 the kernel's own. In a container, /proc/vmstat would count the kills of all others, too.
sub kills_for_memory {
  my $name;
  my @machine = open($name, '<', '/proc/2/comm') && (<$name> // '') eq "kthreadd\n" ? '/proc/vmstat' : ();
  for my $path ('/sys/fs/cgroup/memory.events', '/sys/fs/cgroup/memory/memory.oom_control', @machine) {
    open my $file, '<', $path or next;
    while (my $line = <$file>) { return $1 if $line =~ /^oom_kill (\d+)/ }
  }
  return 0;
}

sub run {
  my ($id, $fields) = @_;
  my ($reads, $count, @words) = split /\0/, $fields, -1;
  pop @words;
  my @environment = splice @words, 0, $count;

  my ($input, $to_input);
  if ($reads) { pipe $input, $to_input }
  else { open $input, '<', '/dev/null' }
  pipe my $stdout, my $to_stdout;
  pipe my $stderr, my $to_stderr;
  pipe my $status, my $to_status;

  my $kills = kills_for_memory();
  my $waiter = fork;
  if (!defined $waiter) {
    send_unless_closed('X', $id, "cannot start the command: $!\n");
    send_unless_closed('Q', $id, 126);
    return;
  }
  if (!$waiter) {
    system_call('setsid');
    $SIG{CHLD} = 'DEFAULT';
    my $command;
    # timeout(1) takes this signal for the end of its time.
    $SIG{ALRM} = sub { kill 'ALRM', $command if $command };
    $command = fork;
    system_call('exit_group', 1) if !defined $command;
    report_end($to_status, $command) if $command;
    system_call('dup3', fileno $input, 0, 0);
    system_call('dup3', fileno $to_stdout, 1, 0);
    system_call('dup3', fileno $to_stderr, 2, 0);
    $SIG{PIPE} = 'DEFAULT';
    for (@environment) {
      my ($name, $value) = split /=/, $_, 2;
      $ENV{$name} = $value;
    }
    exec { $words[0] } @words;
    my $code = $! == ENOENT ? 127 : 126;
    syswrite STDERR, "exec: \"$words[0]\": $!\n";
    system_call('exit_group', $code);
  }

  set_blocking($_, 0) for grep { defined } $to_input, $stdout, $stderr;
  $running{$id} = { in => $to_input, unsent => '', O => $stdout, X => $stderr, status => $status, kills => $kills, waiter => $waiter };
}

# Waits for one command and writes its exit code. This is a process of its own, because the main loop could miss a signal that
# arrives just before select(). It closes all other files: a command only sees the end of its input if nobody else has it open.
sub report_end {
  my ($to_status, $command) = @_;
  my $own = fileno $to_status;
  opendir(my $files, '/proc/self/fd');
  my @others = grep { /^\d+$/ && $_ != $own } readdir $files;
  system_call('close', 0 + $_) for @others;
  waitpid $command, 0;
  my $signal = $? & 127;
  syswrite $to_status, $signal ? 128 + $signal : $? >> 8;
  system_call('exit_group', 0);
}

# Sends what the command has written. Returns false at the end of that output.
sub forward_output {
  my ($id, $type) = @_;
  my $command = $running{$id};
  my $length = sysread $command->{$type}, my $bytes, 65536;
  if ($length) {
    send_unless_closed($type, $id, $bytes) unless $command->{is_unwanted};
    return 1;
  }
  return 1 if !defined $length && is_temporary();
  delete $command->{$type};
  return 0;
}

# Passes input on as far as the command reads it.
sub forward_input {
  my ($id) = @_;
  my $command = $running{$id};
  my $before = length $command->{unsent};
  if (!$command->{in}) { $command->{unsent} = '' }
  elsif ($before) {
    my $length = syswrite $command->{in}, $command->{unsent};
    if (defined $length) { substr($command->{unsent}, 0, $length) = '' }
    elsif (!is_temporary()) { @$command{ 'unsent', 'ends' } = ('', 1) }
  }
  delete $command->{in} if $command->{ends} && !length $command->{unsent};
  $command->{unreported} += $before - length $command->{unsent};
  send_unless_closed('A', $id, delete $command->{unreported}) if $command->{unreported} >= 256 * 1024;
}

# The command has ended, so the rest of its output is in its pipes. If a daemon still has them open, they stay open here too, since
# the daemon would fail when it writes.
sub finish {
  my ($id) = @_;
  my $command = $running{$id};
  return if $command->{is_paused};
  for my $type ('O', 'X') {
    while ($command->{$type}) {
      my $length = sysread $command->{$type}, my $bytes, 65536;
      if ($length) {
        send_unless_closed($type, $id, $bytes) unless $command->{is_unwanted};
        next;
      }
      push @left_open, $command->{$type} if !defined $length && $! == EAGAIN;
      last;
    }
  }
  if ($command->{code} && !$command->{is_unwanted} && kills_for_memory() > $command->{kills}) {
    send_unless_closed('X', $id, "Note from Quorate: the node ran out of memory, and its kernel killed a program.\n");
    send_unless_closed('M', $id, '');
  }
  send_unless_closed('Q', $id, $command->{code}) unless $command->{is_unwanted};
  delete $running{$id};
}

sub expire {
  my ($command) = @_;
  delete $command->{expires};
  kill 'ALRM', $command->{waiter} unless defined $command->{code};
}

sub handle_frame {
  my ($type, $id, $bytes) = @_;
  return run($id, $bytes) if $type eq 'R';
  return $is_answered = 1 if $type eq 'H';
  my $command = $running{$id} or return;
  if ($type eq 'I') { $command->{unsent} .= $bytes }
  elsif ($type eq 'E') { $command->{ends} = 1 }
  elsif ($type eq 'P') { $command->{is_paused} = 1 }
  elsif ($type eq 'G') { $command->{is_paused} = 0 }
  elsif ($type eq 'T') { $command->{expires} = time + $bytes }
  elsif ($type eq 'K') { expire($command) }
  elsif ($type eq 'C') { @$command{ 'is_unwanted', 'ends', 'is_paused' } = (1, 1, 0) }
  forward_input($id);
}

my $input = '';

send_unless_closed('H', 0, '');
# The argument is drafts.pl, which is seldom needed.
if (opendir my $folder, '/var/tmp') {
  eval "$ARGV[0]; finish_killed_copies(); 1" or die $@ if grep /^\.quorate-journal-/, readdir $folder;
}
my $answer_until = time + 15;
while (1) {
  exit 0 if $is_closed && !%running;
  exit 0 if !$is_answered && time > $answer_until;

  my ($readable, $writable) = ('', '');
  my $wait = $is_answered ? undef : 1;
  vec($readable, fileno $_, 1) = 1 for @left_open, $is_closed ? () : \*STDIN;
  for my $command (values %running) {
    if ($command->{is_unwanted} && $command->{expires}) {
      $wait //= 1;
      expire($command) if time > $command->{expires};
    }
    if (!$command->{is_paused}) {
      vec($readable, fileno $_, 1) = 1 for grep { defined } @$command{ 'O', 'X' };
      $wait = 0 if defined $command->{code};
    }
    vec($readable, fileno $command->{status}, 1) = 1 unless defined $command->{code};
    vec($writable, fileno $command->{in}, 1) = 1 if $command->{in} && length $command->{unsent};
  }
  next if select($readable, $writable, undef, $wait) < 0;

  @left_open = grep { !vec($readable, fileno $_, 1) || sysread $_, my $ignored, 65536 } @left_open;
  for my $id (keys %running) {
    my $command = $running{$id};
    for my $type ('O', 'X') {
      forward_output($id, $type) if $command->{$type} && vec $readable, fileno $command->{$type}, 1;
    }
    forward_input($id) if $command->{in} && vec $writable, fileno $command->{in}, 1;
    if (!defined $command->{code} && vec $readable, fileno $command->{status}, 1) {
      # There is no exit code if the whole session of the command was killed.
      my $length = sysread $command->{status}, my $code, 3;
      $command->{code} = $length ? $code : 137;
    }
    finish($id) if defined $command->{code};
  }

  next if $is_closed || !vec $readable, fileno STDIN, 1;
  if (!sysread STDIN, $input, 65536, length $input) {
    $is_closed = 1;
    handle_frame('C', $_, '') for keys %running;
    next;
  }
  while (my ($type, $id, $bytes) = next_frame(\$input)) { handle_frame($type, $id, $bytes) }
}
