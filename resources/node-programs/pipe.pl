# Carries all connections of "quorate forward" to TCP ports of a node (electron/features/forwards/port-pipe.ts). It counts towards the memory
# of the node, so it never waits for one connection, and leaves it to Quorate to hold what a slow reader has not taken.
#
# Arguments: the ports, with commas between them, then the addresses of the node. These are tried first, since servers may treat
# clients on 127.0.0.1 in a special way.
#
# Frames from Quorate, with the id of a connection:
#   O  open: the port     D  data     E  end of the data     C  reset the connection
#   A  the number of further bytes that Quorate takes. Nothing is read from the server before the first one
#
# Frames to Quorate:
#   D  data     E  end of the data
#   A  the number of bytes that were passed on or dropped since the last such frame, once these are 1 KiB
#   Q  both sides have ended     C  reset by the server     F  could not connect (reason)
#   L  the ports on which something listens, with commas between them. It is the first frame, and is repeated when they change
#
# The program ends with its input.

use Fcntl;
use Socket qw(
  AF_INET AF_INET6 SOCK_STREAM SOL_SOCKET SO_ERROR SO_LINGER SO_RCVBUF IPPROTO_IP IPPROTO_TCP TCP_MAXSEG TCP_NODELAY
  MSG_EOR SHUT_WR inet_aton pack_sockaddr_in pack_sockaddr_in6
);

sub EAGAIN () { 11 }
sub EINPROGRESS () { 115 }
sub IP_BIND_ADDRESS_NO_PORT () { 24 }
sub TCP_NOTSENT_LOWAT () { 25 }

$0 = 'quorate-pipe';

my @ports = split /,/, shift;
my @own = map { inet_aton($_) // () } @ARGV;

# By id: { socket, port, untried (addresses, only while it connects), unsent, unreported, room, client_ended, is_shut, server_ended, is_broken }
my %connections;
my $reported_ports;

sub send_or_exit { send_frame(@_) or exit 1 }

sub is_temporary { $! == EAGAIN || $! == EINTR }

# Listening ports

# The address on which each of the ports listens, if it does (proc_net(5)). Listeners come first in these tables. They are read in
# small pieces, because for the rest the kernel searches the connections of the whole machine.
sub listeners {
  my %found;
  for my $name ('tcp', 'tcp6') {
    open(my $table, '<', "/proc/net/$name") or next;
    my $text = '';
    while (grep { !$found{$_} } @ports and sysread $table, $text, 128, length $text) {
      $text =~ s/\A(.*)\n// or next;
      my ($address, $port, $state) = $1 =~ /^\s*\d+: (\w+):(\w+) \S+ (\w\w) / or next;
      last if $state ne '0A';
      $found{ hex $port } //= pack 'L*', map { hex } unpack '(A8)*', $address;
    }
  }
  return \%found;
}

sub report_ports {
  my $found = listeners();
  my $text = join ',', grep { $found->{$_} } @ports;
  send_or_exit('L', 0, $reported_ports = $text) if !defined $reported_ports || $text ne $reported_ports;
}

# Opening and closing

# A socket that has begun to connect. It starts from the address to which it connects, so nothing leaves the node, and an address
# that the node has lost fails at once.
sub socket_to {
  my ($address, $port) = @_;
  my ($family, $pack) = length $address == 4 ? (AF_INET, \&pack_sockaddr_in) : (AF_INET6, \&pack_sockaddr_in6);
  socket(my $socket, $family, SOCK_STREAM, 0) or return;
  fcntl $socket, F_SETFL, O_NONBLOCK;
  setsockopt $socket, IPPROTO_TCP, TCP_NODELAY, 1;
  # Buffers of the kernel count towards the node's memory too, and grow to megabytes for each connection that is stalled. The server's
  # own buffer for sending follows the size of a segment, which is 64 KiB within a node.
  setsockopt $socket, SOL_SOCKET, SO_RCVBUF, 4096;
  setsockopt $socket, IPPROTO_TCP, TCP_NOTSENT_LOWAT, 1;
  setsockopt $socket, IPPROTO_TCP, TCP_MAXSEG, 1024;
  setsockopt $socket, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, 1;
  bind $socket, $pack->(0, $address) or return;
  return connect($socket, $pack->($port, $address)) || $! == EINPROGRESS ? $socket : undef;
}

sub open_connection {
  my ($id, $port) = @_;
  # The address of the listener can be one that the engine does not know, such as a virtual IP address.
  my @addresses = (@own, listeners()->{$port} // (), inet_aton('127.0.0.1'));
  $connections{$id} = { port => $port, untried => \@addresses, unsent => '', unreported => 0, room => 0 };
  try_next_address($id);
}

sub try_next_address {
  my ($id, $reason) = @_;
  my $connection = $connections{$id};
  while (defined(my $address = shift @{ $connection->{untried} })) {
    return if $connection->{socket} = socket_to($address, $connection->{port});
    $reason = "$!";
  }
  report_ports();
  finish($id, 'F', $reason);
}

sub finish_connecting {
  my ($id) = @_;
  my $connection = $connections{$id};
  local $! = unpack 'i', getsockopt $connection->{socket}, SOL_SOCKET, SO_ERROR;
  return try_next_address($id, "$!") if $!;
  delete $connection->{untried};
  write_to_server($id);
}

sub finish {
  my ($id, $type, $reason) = @_;
  delete $connections{$id};
  send_or_exit($type, $id, $reason // '');
}

sub finish_if_ended {
  my ($id) = @_;
  my $connection = $connections{$id};
  return unless $connection->{server_ended};
  if ($connection->{is_broken}) { finish($id, 'C') }
  elsif ($connection->{is_shut}) { finish($id, 'Q') }
}

# Data

sub write_to_server {
  my ($id) = @_;
  my $connection = $connections{$id};
  return if $connection->{untried};
  # The rest becomes a new string, since Perl never makes the memory of a string smaller.
  my $unsent = delete $connection->{unsent};
  my $at = 0;
  while ($at < length $unsent && !$connection->{is_broken}) {
    # Without MSG_EOR, the kernel fills its last packet up to 64 KiB, whatever the limits of the socket are.
    my $written = send $connection->{socket}, substr($unsent, $at, 3072), MSG_EOR;
    if (defined $written) { $at += $written }
    elsif (is_temporary()) { last }
    # What the server has sent before is still read.
    else { $connection->{is_broken} = 1 }
  }
  $at = length $unsent if $connection->{is_broken};
  $connection->{unsent} = substr $unsent, $at;
  send_or_exit('A', $id, delete $connection->{unreported}) if ($connection->{unreported} += $at) >= 1024;
  if ($connection->{client_ended} && !length $connection->{unsent}) {
    shutdown $connection->{socket}, SHUT_WR;
    $connection->{is_shut} = 1;
  }
  finish_if_ended($id);
}

sub read_from_server {
  my ($id, $share) = @_;
  my $connection = $connections{$id};
  my $most = $connection->{room} < $share ? $connection->{room} : $share;
  my ($bytes, $length) = ('');
  1 while length $bytes < $most and $length = sysread $connection->{socket}, $bytes, $most - length $bytes, length $bytes;
  my $is_open = $length || !defined $length && is_temporary();
  $connection->{room} -= length $bytes;
  send_or_exit('D', $id, $bytes) if length $bytes;
  return if $is_open;
  # If the server has died, its port has to refuse before a client hears of that and connects again.
  report_ports();
  return finish($id, 'C') if !defined $length || $connection->{is_broken};
  $connection->{server_ended} = 1;
  send_or_exit('E', $id, '');
  finish_if_ended($id);
}

sub handle_frame {
  my ($type, $id, $bytes) = @_;
  return open_connection($id, $bytes) if $type eq 'O';
  my $connection = $connections{$id} or return;
  if ($type eq 'A') { $connection->{room} += $bytes }
  elsif ($type eq 'C') {
    setsockopt $connection->{socket}, SOL_SOCKET, SO_LINGER, pack 'ii', 1, 0;
    delete $connections{$id};
  }
  else {
    $connection->{unsent} .= $bytes;
    $connection->{client_ended} = 1 if $type eq 'E';
    write_to_server($id);
  }
}

# Main loop

my $input = '';
# Perl itself has no clock for parts of a second. So this is the time that select() has left, and the clock serves while it never waits.
my ($until_report, $reported_at) = (0, 0);

while (1) {
  if ($until_report <= 0 || time != $reported_at) {
    report_ports();
    ($until_report, $reported_at) = (0.1, time);
  }

  my ($readable, $writable) = ('', '');
  vec($readable, fileno STDIN, 1) = 1;
  for my $connection (values %connections) {
    my $number = fileno $connection->{socket};
    vec($writable, $number, 1) = 1 if $connection->{untried} || length $connection->{unsent};
    vec($readable, $number, 1) = 1 if $connection->{room} && !$connection->{untried} && !$connection->{server_ended};
  }
  (my $ready, $until_report) = select $readable, $writable, undef, $until_report;
  next if $ready <= 0;

  # A round is kept short, so that bulk transfers do not delay the answers on other connections.
  my $share = $ready > 8 ? 8192 : 65536;
  for my $id (keys %connections) {
    my $number = fileno $connections{$id}{socket};
    if (vec $writable, $number, 1) { $connections{$id}{untried} ? finish_connecting($id) : write_to_server($id) }
    read_from_server($id, $share) if vec($readable, $number, 1) && $connections{$id};
  }

  next unless vec $readable, fileno STDIN, 1;
  sysread STDIN, $input, 65536, length $input or exit 0;
  while (my ($type, $id, $bytes) = next_frame(\$input)) { handle_frame($type, $id, $bytes) }
}
