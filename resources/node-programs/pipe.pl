# Connects its input and output to a TCP port of the node, for "quorate forward" (electron/cli/nodes/forward.ts).
#
# Arguments: the port, then the addresses of the node. These come first, since servers may treat clients on 127.0.0.1 in a special way.
# It is started before it is needed, and connects after one byte of input, which is not passed on.
# Exit code 3, with the reason on stderr: no address accepts the connection.

use Socket qw(AF_INET SOCK_STREAM IPPROTO_TCP TCP_NODELAY SHUT_WR inet_aton inet_ntoa pack_sockaddr_in);

$0 = 'quorate-pipe';

my ($port, @own) = @ARGV;

# Also finds an address that the engine does not know, such as a virtual IP address.
sub listening_addresses {
  open(my $table, '<', '/proc/net/tcp') or return;
  my $hex = sprintf '%04X', $port;
  return map { /^\s*\d+: (\w{8}):$hex \S+ 0A / ? inet_ntoa(pack 'L', hex $1) : () } <$table>;
}

sub connect_to {
  for my $address (@_) {
    socket(my $socket, AF_INET, SOCK_STREAM, 0) or return;
    return $socket if connect $socket, pack_sockaddr_in($port, inet_aton($address));
  }
  return;
}

sub copy {
  my ($from, $to) = @_;
  while (sysread $from, my $bytes, 65536) { write_all($to, $bytes) or return }
}

sysread STDIN, my $go, 1 or exit 0;
my $server = connect_to(@own) // connect_to(listening_addresses(), '127.0.0.1');
if (!$server) {
  syswrite STDERR, "$!";
  exit 3;
}
setsockopt $server, IPPROTO_TCP, TCP_NODELAY, 1;

my $sender = fork // die "cannot fork: $!";
if (!$sender) {
  copy(\*STDIN, $server);
  shutdown $server, SHUT_WR;
  exit 0;
}
copy($server, \*STDOUT);
kill 'KILL', $sender;
