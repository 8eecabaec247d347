# The client of ask-valkey and valkey-status. Starting valkey-cli would cost more than all the rest of a status.
use strict;

$SIG{PIPE} = 'IGNORE';

# The programs by their deployed ports, and where they were found to listen instead, as [ADDRESS, PORT].
my %programs = (6379 => 'valkey-server', 26379 => 'valkey-sentinel');
my %moved_to;

# The address and the port of the server that was deployed on this port.
sub find_server { @{ $moved_to{ $_[0] } // ['127.0.0.1', $_[0]] } }

# Undefined if the connection fails.
sub open_socket {
  my ($address, $port) = @_;
  # AF_INET, SOCK_STREAM and struct sockaddr_in of ip(7).
  socket my $socket, 2, 1, 0 or return;
  return connect($socket, pack 'S n C4 x8', 2, $port, split /\./, $address) ? $socket : undef;
}

# The raw replies of the server that was deployed on a port of this node, wherever it listens now.
# Dies with the server's refusal if there is one.
sub ask_valkey {
  my ($port, @commands) = @_;
  my $replies = '';
  my $fail = sub { alarm 0; die 'port ' . (find_server($port))[1] . ": $_[0]\n" };
  my $give_up = sub { $fail->($replies =~ /^-([A-Z].*)\r$/m ? $1 : $_[0]) };
  local $SIG{ALRM} = sub { $give_up->('no response within 2 s') };
  alarm 2;

  my $socket = open_socket(find_server($port));
  if (!$socket) {
    my $error = "$!";
    my @found = $programs{$port} ? qx(node-listeners $programs{$port}) =~ m{^tcp://(.+):(\d+)$}m : ();
    $socket = @found && open_socket(@found) or $fail->($error);
    $moved_to{$port} = \@found;
  }

  # A server without a password refuses AUTH, and goes on.
  my $password = $port == 6379 ? $ENV{REDISCLI_AUTH} : '';
  my @login = length $password ? [ 'AUTH "' . ($password =~ s/(["\\])/\\$1/gr) . '"' ] : ();
  for my $batch (@login, \@commands) {
    $replies = '';
    # The reply to PING marks the end. After a failed save it is MISCONF, which stays in the replies.
    syswrite $socket, join '', map "$_\r\n", @$batch, 'PING';
    until ($replies =~ s/\+PONG\r\n\z// || $replies =~ /^-MISCONF .*\r\n\z/m) {
      $fail->($1) if $replies =~ /^-((?:NOAUTH|WRONGPASS) .*)\r$/m;
      sysread $socket, $replies, 65536, length $replies or $give_up->('the connection was closed');
    }
  }
  alarm 0;
  return $replies;
}

1;
