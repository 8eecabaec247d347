# Gives Quorate access to any number of sockets in a node (electron/engines/nodes/node-sockets.ts). One such program per node replaces a
# command per socket: with Docker 20.10, starting a command takes 40 ms of processor time, more than all that it does afterwards.
#
# What can be opened:
#   PATH                    a unix socket. If nobody listens, it is tried again every 50 ms for 3 s, then every second.
#   tcp:ADDRESS:PORT        an address of the node itself.
#   peer:tcp:ADDRESS:PORT [SECONDS]
#                           any address, over the networks of the node. Connecting may take that long, or else 1 s.
#   peer:ssl:ADDRESS:PORT CERTIFICATE KEY AUTHORITY
#                           the same with TLS, by a "socat" for each. The three are paths without spaces.
#   knock:ADDRESS:PORT SECONDS
#                           nothing if that node answers a SYN, also with a refusal, or else the reason. Its server sees no connection.
#   file:PATH               the contents of a file.
#   private:PATH            the same, but it fails if others than its owner have any right to it.
#   tail:PATH               its last 16 KiB.
#   space:PATH              the number of bytes that are free for files on its file system.
#   file-as:USER:PATH, tail-as:USER:PATH, space-as:USER:PATH
#                           the same as that user. Root in a node may not read the files of others.
#   folder:PATH             a line each for its free bytes, its free inodes (empty if they are not counted), and why it cannot be
#                           written (empty if it can); then the names in it.
#   ping:DEVICE:ADDRESS     the output of "ping". DEVICE can also be the name of a network namespace.
#   sockets:PIDFILE         a line "LOCAL REMOTE STATE", as in /proc/net/tcp, for each TCP socket of the process in that pid file.
#   programs:               a line "P PID UID NAME ARGUMENTS" for each process, the last two in hexadecimal; and a line
#                           "L ADDRESS:PORT UID PID" for each listening TCP socket. Its PID is missing if the kernel does not tell.
#   addresses:              the IPv4 addresses of the node, and then every change, as messages of rtnetlink(7).
#
# Frames from Quorate:
#   O  open one of the above     D  data     C  close
#   W  last request: a line each for its text, for "done", for "refused", and for each "peer:", see send_last_request. Empty: none.
#   H  the answer to the first frame     P  ping
#
# Frames to Quorate:
#   D  data
#   T  data of "peer:" and "addresses:", after a line with the time of arrival, in milliseconds of the node's uptime
#   L  a process listens on the unix socket. It may hang
#   A  nobody listens yet (reason)     E  ended (reason)
#   H  the first frame     P  pong, after all that had arrived by then
#
# The program ends with its input. Docker 20.10 does not close this input if Quorate is killed while the program is starting, so it
# also ends if its first frame is not answered within 15 s, or the number of seconds in its first argument.

# Numbers and structures of socket(7), ip(7) and unix(7) on x86-64 and ARM. The module Socket would take longer to load than this whole program.
sub AF_UNIX () { 1 }
sub AF_INET () { 2 }
sub SOCK_STREAM () { 1 }
sub SOL_SOCKET () { 1 }
sub SO_ERROR () { 4 }
sub SO_SNDTIMEO () { 21 }
sub IPPROTO_TCP () { 6 }
sub TCP_NODELAY () { 1 }
sub TCP_QUICKACK () { 12 }
sub SO_LINGER () { 13 }
sub EAGAIN () { 11 }
sub ECONNREFUSED () { 111 }
sub EINPROGRESS () { 115 }
sub pack_sockaddr_un { pack 'S Z108', AF_UNIX, @_ }
sub pack_sockaddr_in { pack 'S n a4 x8', AF_INET, @_ }
sub inet_aton { pack 'C4', split /\./, shift }

$0 = 'quorate-relay';

my $answer_until = time + (shift || 15);
my $is_answered;

# All by id.
my %waiting;    # unix sockets on which nobody listens: { path, unsent, tries, reported }
my %connecting; # TCP connections: { socket, unsent, until, is_knock }
my %open;       # handles that are read
my %is_timed;   # whether data is sent with its time
my %is_file;    # whether a handle is a plain file
my %process;    # pid of the command behind a handle

my $last_request = '';

END {
  local $?;
  kill 'TERM', values %process;
  send_last_request();
}

# Each write wakes the agent, the engine and Quorate, so the frames of a round are written together.
my $output = '';
sub answer { $output .= frame(@_) }

sub flush {
  write_all(\*STDOUT, $output) or exit 1;
  $output = '';
}

sub uptime {
  open(my $file, '<', '/proc/uptime') or return 0;
  my ($seconds) = split ' ', <$file>;
  return $seconds * 1000;
}

sub received {
  my ($id, $bytes) = @_;
  return answer('D', $id, $bytes) unless $is_timed{$id};
  answer('T', $id, uptime() . "\n$bytes");
}

# Opening

sub fail {
  my ($id, $reason) = @_;
  delete $waiting{$id};
  answer('E', $id, $reason);
}

# Connects from the same address to which it connects. So nothing leaves the node, and an address that it does not have (any more)
# fails at once.
sub connect_to_self {
  my ($address, $port) = @_;
  my $host = inet_aton($address) or return;
  socket(my $socket, AF_INET, SOCK_STREAM, 0) or return;
  bind($socket, pack_sockaddr_in(0, $host)) or return;
  setsockopt $socket, SOL_SOCKET, SO_SNDTIMEO, pack('l!l!', 0, 200_000);
  return connect($socket, pack_sockaddr_in($port, $host)) ? $socket : undef;
}

# Starts to connect to another node. The connection is finished by the main loop.
sub start_connecting {
  my ($id, $address, $port, $seconds, $is_knock) = @_;
  socket(my $socket, AF_INET, SOCK_STREAM, 0) or return fail($id, "$!");
  setsockopt $socket, IPPROTO_TCP, TCP_NODELAY, 1;
  set_blocking($socket, 0);
  if ($is_knock) {
    # The last ACK of the handshake is held back, and closing sends a reset in its place (tcp(7), socket(7)).
    setsockopt $socket, IPPROTO_TCP, TCP_QUICKACK, 0;
    setsockopt $socket, SOL_SOCKET, SO_LINGER, pack('ii', 1, 0);
  }
  # Without a route it fails at once, and SO_ERROR does not repeat the reason.
  connect $socket, pack_sockaddr_in($port, inet_aton($address))
    or $! == EINPROGRESS
    or return $is_knock ? end_knock($id, "$!") : fail($id, "$!");
  my $unsent = delete($waiting{$id})->{unsent};
  $connecting{$id} = { socket => $socket, unsent => $unsent, until => time + $seconds, is_knock => $is_knock };
}

sub end_knock {
  my ($id, $reason) = @_;
  answer('D', $id, $reason) if length $reason;
  fail($id, 'end of file');
}

sub finish_connecting {
  my ($id) = @_;
  my $connection = delete $connecting{$id};
  my $socket = $connection->{socket};
  local $! = unpack 'i', getsockopt $socket, SOL_SOCKET, SO_ERROR;
  return end_knock($id, $! == ECONNREFUSED ? '' : "$!") if $connection->{is_knock};
  return answer('E', $id, "$!") if $!;
  set_blocking($socket, 1);
  $open{$id} = $socket;
  write_all($socket, $connection->{unsent}) or ended($id, "$!");
}

# Starts a command. Returns a socket that is its input and output.
sub start_command {
  my ($id, @words) = @_;
  socketpair(my $own, my $other, AF_UNIX, SOCK_STREAM, 0) or return;
  my $pid = fork;
  return unless defined $pid;
  if (!$pid) {
    open STDIN, '<&', $other;
    open STDOUT, '>&', $other;
    open STDERR, '>', '/dev/null';
    # Without a signal, a command that does not exist would run the END block of this program.
    exec(@words) or kill 'KILL', $$;
  }
  $process{$id} = $pid;
  return $own;
}

sub connect_by_socat {
  my ($id, $path) = @_;
  my ($kind, $address, $certificate, $key, $authority) =
    $path =~ /^peer:(tcp|ssl):([0-9.]+:[0-9]+)(?: (\S+) (\S+) (\S+))?$/
    or return;
  my $target =
    $kind eq 'ssl'
    ? "OPENSSL:$address,cert=$certificate,key=$key,cafile=$authority,commonname=,no-sni"
    : "TCP4:$address,nodelay";
  return start_command($id, 'socat', '-t0.1', '-', "$target,connect-timeout=1");
}

# A netlink socket with all IPv4 addresses and their changes (netlink(7), rtnetlink(7)).
sub follow_addresses {
  my ($af_netlink, $sock_raw, $netlink_route) = (16, 3, 0);
  my ($address_changes, $get_addresses, $request_and_dump) = (0x10, 22, 0x301);
  socket(my $socket, $af_netlink, $sock_raw, $netlink_route) or return;
  bind($socket, pack 'SSLL', $af_netlink, 0, 0, $address_changes) or return;
  my $request = pack 'LSSLLCCCCL', 24, $get_addresses, $request_and_dump, 1, 0, AF_INET, 0, 0, 0, 0;
  return send($socket, $request, 0) ? $socket : undef;
}

# Text for "sockets:". Undefined if the process does not exist, or belongs to another user.
sub list_sockets {
  my ($pid_file) = @_;
  open(my $file, '<', $pid_file) or return;
  my ($pid) = (<$file> // '') =~ /^(\d+)$/ or return;
  opendir(my $handles, "/proc/$pid/fd") or return;
  my %is_own;
  for my $handle (readdir $handles) {
    $is_own{$1} = 1 if (readlink("/proc/$pid/fd/$handle") // '') =~ /^socket:\[(\d+)\]$/;
  }
  my $text = '';
  # Reading a table takes the kernel milliseconds, even if it is empty.
  my $counts = open_file("/proc/$pid/net/sockstat6");
  for my $table ('tcp', $counts && <$counts> =~ /^TCP6: inuse 0$/ ? () : 'tcp6') {
    open(my $lines, '<', "/proc/$pid/net/$table") or next;
    while (<$lines>) {
      my @columns = split;
      $text .= "@columns[1..3]\n" if $is_own{ $columns[9] // '' };
    }
  }
  return $text;
}

# The listening TCP sockets, as [ADDRESS:PORT, UID, INODE] (proc_net(5)). They come first in these tables, which are read in small
# pieces, because for the rest the kernel searches the connections of the whole machine.
sub list_listeners {
  my $counts = open_file('/proc/net/sockstat6');
  my @listeners;
  for my $name ('tcp', $counts && <$counts> !~ /^TCP6: inuse 0$/ ? 'tcp6' : ()) {
    my $table = open_file("/proc/net/$name") or return;
    my $text = '';
    while (sysread $table, $text, 128, length $text) {
      $text =~ s/\A(.*)\n// or next;
      my @columns = split ' ', $1;
      next if $columns[0] eq 'sl';
      last if $columns[3] ne '0A';
      push @listeners, [ @columns[ 1, 7, 9 ] ];
    }
  }
  return \@listeners;
}

# The inodes of the sockets that a process has open. Root in a node lacks CAP_SYS_PTRACE, so the kernel only shows them to the user
# and group of that process (ptrace(2), "Ptrace access mode checking").
sub list_socket_inodes {
  my ($pid) = @_;
  my ($uid, $gid) = (stat "/proc/$pid")[ 4, 5 ] or return;
  my $list = sub {
    opendir(my $handles, "/proc/$pid/fd") or return;
    return map { (readlink("/proc/$pid/fd/$_") // '') =~ /^socket:\[(\d+)\]$/ } readdir $handles;
  };
  my @inodes = $list->();
  return @inodes if @inodes || $uid == $>;
  my $own_gid = $) + 0;
  $) = $gid;
  {
    local $> = $uid;
    @inodes = $list->();
  }
  $) = $own_gid;
  return @inodes;
}

sub read_start_of {
  my $file = open_file(shift) or return '';
  sysread $file, my $bytes, 32768;
  return $bytes // '';
}

# By inode, the process behind each listening socket, or nothing. Finding it is slow, so it is only done once for each.
my %listening_process;

# Text for "programs:". Undefined if /proc cannot be read.
sub list_programs {
  my $listeners = list_listeners() or return;
  opendir(my $folder, '/proc') or return;
  my ($text, %runs) = ('');
  for my $pid (grep { /^\d+$/ } readdir $folder) {
    # Threads of the kernel, and processes that have ended, have no arguments.
    my $arguments = read_start_of("/proc/$pid/cmdline") or next;
    my $uid = (stat "/proc/$pid")[4] // next;
    $runs{$pid} = 1;
    $text .= join(' ', 'P', $pid, $uid, map { unpack 'H*', $_ } read_start_of("/proc/$pid/comm"), $arguments) . "\n";
  }
  my %known = map { $_ => $listening_process{$_} } map { $_->[2] } @$listeners;
  if (grep { !defined || length && !$runs{$_} } values %known) {
    $_ = '' for values %known;
    # A child inherits the sockets of its parent, which usually has the lower number.
    for my $pid (sort { $b <=> $a } keys %runs) {
      exists $known{$_} and $known{$_} = $pid for list_socket_inodes($pid);
    }
  }
  %listening_process = %known;
  return join '', $text, map { "L $_->[0] $_->[1] $known{ $_->[2] }\n" } @$listeners;
}

sub open_file {
  my ($path, $is_tail) = @_;
  open(my $file, '<', $path) or return;
  sysseek $file, -16384, 2 if $is_tail && -s $file > 16384;
  return $file;
}

sub open_private {
  my $file = open_file(shift) or return;
  return (stat $file)[2] & 077 ? fail_with(1) : $file;
}

sub as_user {
  my ($user, $work) = @_;
  my $uid = getpwnam($user) // return fail_with(22);
  my ($result, $error);
  {
    local $> = $uid;
    $result = $work->();
    $error = $! + 0;
  }
  return $result // fail_with($error);
}

sub open_file_as {
  my ($user, $path, $is_tail) = @_;
  return as_user($user, sub { open_file($path, $is_tail) });
}

sub fail_with { $! = shift; return undef }

# Only a unix socket is tried again. Everything else is opened once, or fails.
sub try_to_open {
  my ($id) = @_;
  my $path = $waiting{$id}{path};
  return connect_to_unix_socket($id, $path) if $path =~ m{^/};
  return start_connecting($id, $1, $2, $3 // 1) if $path =~ /^peer:tcp:([0-9.]+):([0-9]+)(?: ([0-9]+))?$/;
  return start_connecting($id, $1, $2, $3, 1) if $path =~ /^knock:([0-9.]+):([0-9]+) ([0-9]+)$/;
  return send_free_space($id, $1, $2) if $path =~ /^space(?:-as:(\w+))?:(.*)$/s;
  return send_folder($id, $1) if $path =~ /^folder:(.*)$/s;
  return send_list($id, scalar list_sockets($1)) if $path =~ /^sockets:(.*)$/s;
  return send_list($id, scalar list_programs()) if $path eq 'programs:';
  my $handle =
      $path =~ /^tcp:([0-9.]+):([0-9]+)$/ ? connect_to_self($1, $2)
    : $path =~ /^peer:/                   ? connect_by_socat($id, $path)
    : $path =~ /^ping:(\w[\w.-]*):([0-9.]+)$/ ? start_command($id, -e "/run/netns/$1" ? ('nsenter', "--net=/run/netns/$1", 'ping') : ('ping', '-I', $1), '-n', '-O', '-i', '0.2', $2)
    : $path =~ /^(file|tail):(.*)$/s      ? open_file($2, $1 eq 'tail')
    : $path =~ /^(file|tail)-as:(\w+):(.*)$/s ? open_file_as($2, $3, $1 eq 'tail')
    : $path =~ /^private:(.*)$/s          ? open_private($1)
    : $path eq 'addresses:'               ? follow_addresses()
    :                                       undef;
  return fail($id, "$!") unless $handle;
  opened($id, $handle);
}

sub opened {
  my ($id, $handle) = @_;
  $open{$id} = $handle;
  $is_file{$id} = 1 if -f $handle;
  write_all($handle, delete($waiting{$id})->{unsent});
}

sub connect_to_unix_socket {
  my ($id, $path) = @_;
  socket(my $socket, AF_UNIX, SOCK_STREAM, 0) or return;
  set_blocking($socket, 0);
  if (connect $socket, pack_sockaddr_un($path)) {
    set_blocking($socket, 1);
    answer('L', $id, '');
    return opened($id, $socket);
  }
  # EAGAIN: the queue of a server that accepts no connections is full (connect(2)).
  my $type = $! == EAGAIN ? 'L' : 'A';
  my $entry = $waiting{$id};
  answer($type, $id, "$!") unless $entry->{tries}++ && $entry->{reported} eq $type;
  $entry->{reported} = $type;
}

sub send_list {
  my ($id, $text) = @_;
  return fail($id, "cannot read them: $!") unless defined $text;
  answer('D', $id, $text) if length $text;
  fail($id, 'end of file');
}

# Free bytes, all inodes and free inodes.
sub file_system_of {
  my ($path) = @_;
  my $facts = "\0" x 120;
  return if system_call('statfs', "$path", $facts) < 0;
  my ($block_size, $available, @inodes) = unpack 'x8 Q x16 Q3', $facts;
  return [ $block_size * $available, @inodes ];
}

sub send_free_space {
  my ($id, $user, $path) = @_;
  my $facts = defined $user ? as_user($user, sub { file_system_of($path) }) : file_system_of($path);
  return fail($id, "$!") unless $facts;
  answer('D', $id, $facts->[0]);
  fail($id, 'end of file');
}

sub send_folder {
  my ($id, $path) = @_;
  my ($bytes, $inodes, $free_inodes) = @{ file_system_of($path) or return fail($id, "$!") };
  opendir(my $folder, $path) or return fail($id, "$!");
  # As "use filetest 'access'", a module that nodes do not have: -w asks the kernel instead of looking at the mode.
  BEGIN { $^H |= 0x400000 }
  my $refusal = -w $path ? '' : "$!";
  answer('D', $id, join "\n", $bytes, $inodes ? $free_inodes : '', $refusal, grep { !/^\.\.?$/ } readdir $folder);
  fail($id, 'end of file');
}

# Closing

sub stop_process {
  my ($id) = @_;
  my $pid = delete $process{$id};
  kill 'TERM', $pid if $pid;
}

sub ended {
  my ($id, $reason) = @_;
  close delete $open{$id};
  delete $is_file{$id};
  stop_process($id);
  answer('E', $id, $reason);
}

sub close_by_request {
  my ($id) = @_;
  stop_process($id);
  close $open{$id} if $open{$id};
  delete $_->{$id} for \%open, \%waiting, \%connecting, \%is_timed, \%is_file;
}

# If Quorate is killed, the node itself removes what Quorate has left in a database. It sends the request to one server after the
# other, for up to 30 s, until an answer contains the text "done" and not the text "refused".
sub send_last_request {
  my ($request, $done, $refused, @paths) = split /\n/, $last_request;
  $last_request = '';
  my $end = time + 30;
  while (@paths && time < $end) {
    for my $path (@paths) {
      my $socket = connect_by_socat('last', $path) or next;
      my $answer = '';
      my $until = time + 3;
      write_all($socket, $request);
      while ((my $left = $until - time) > 0) {
        my $readable = '';
        vec($readable, fileno $socket, 1) = 1;
        last unless select($readable, undef, undef, $left) > 0;
        last unless sysread $socket, $answer, 4096, length $answer;
        last if index($answer, $refused) >= 0;
        return stop_process('last') if index($answer, $done) >= 0;
      }
      stop_process('last');
    }
    select undef, undef, undef, 0.5;
  }
}

# Main loop

sub handle_frame {
  my ($type, $id, $bytes) = @_;
  if ($type eq 'O') {
    $waiting{$id} = { path => $bytes, unsent => '', tries => 0 };
    $is_timed{$id} = 1 if $bytes =~ /^(?:peer|addresses):/;
    try_to_open($id);
  }
  elsif ($type eq 'H') { $is_answered = 1 }
  elsif ($type eq 'P') { answer('P', 0, '') }
  elsif ($type eq 'W') { $last_request = $bytes }
  elsif ($type eq 'C') { close_by_request($id) }
  elsif (my $later = $waiting{$id} || $connecting{$id}) { $later->{unsent} .= $bytes }
  elsif ($open{$id}) {
    # A server that does not read would hold back the answers of the others.
    flush();
    write_all($open{$id}, $bytes) or ended($id, "$!");
  }
}

# Seconds until something must be done even if nothing arrives; undefined: never.
sub time_to_wait {
  return 0.05 if grep { $_->{tries} < 60 } values %waiting;
  return 1 if !$is_answered || %waiting || %connecting;
  return undef;
}

my $input = '';
my $has_more = 0; # The input may have another complete frame.
my $last_try = 0;

answer('H', 0, '');
while (1) {
  exit 1 if !$is_answered && time > $answer_until;

  # The rest of a file is there in the next round.
  flush() if length $output >= 65536 || !%is_file;

  my ($readable, $writable) = ('', '');
  vec($readable, fileno $_, 1) = 1 for \*STDIN, values %open;
  vec($writable, fileno $_->{socket}, 1) = 1 for values %connecting;
  my $ready = select $readable, $writable, undef, $has_more ? 0 : time_to_wait();
  $readable = $writable = '' if $ready < 0;

  for my $id (keys %connecting) {
    if (vec $writable, fileno $connecting{$id}{socket}, 1) { finish_connecting($id) }
    elsif (time > $connecting{$id}{until}) {
      my $is_knock = delete($connecting{$id})->{is_knock};
      $is_knock ? end_knock($id, 'no answer') : fail($id, 'no answer');
    }
  }

  if ($ready == 0 && !$has_more || time != $last_try) {
    $last_try = time;
    try_to_open($_) for keys %waiting;
  }

  for my $id (keys %open) {
    next unless vec $readable, fileno $open{$id}, 1;
    my $length = sysread $open{$id}, my $bytes, 65536;
    if ($length) { received($id, $bytes) }
    else { ended($id, defined $length ? 'end of file' : "$!") }
  }

  if (!$has_more && vec $readable, fileno STDIN, 1) {
    sysread STDIN, $input, 65536, length $input or last;
  }

  # Opening can start a process. So what is open is read before the next one is opened, else many of them would delay all answers.
  $has_more = 0;
  while (!$has_more && (my ($type, $id, $bytes) = next_frame(\$input))) {
    handle_frame($type, $id, $bytes);
    $has_more = $type eq 'O';
  }
}
flush();
