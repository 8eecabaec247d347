# The client of ask-valkey and valkey-status. Starting valkey-cli would cost more than all the rest of a status.
use strict;

$SIG{PIPE} = 'IGNORE';

# The raw replies of the server on a port of this node. Dies with the server's refusal if there is one.
sub ask_valkey {
  my ($port, @commands) = @_;
  my $replies = '';
  my $fail = sub { alarm 0; die "port $port: $_[0]\n" };
  my $give_up = sub { $fail->($replies =~ /^-([A-Z].*)\r$/m ? $1 : $_[0]) };
  local $SIG{ALRM} = sub { $give_up->('no response within 2 s') };
  alarm 2;

  # AF_INET, SOCK_STREAM and struct sockaddr_in of ip(7).
  socket my $socket, 2, 1, 0 or $fail->($!);
  connect $socket, pack 'S n C4 x8', 2, $port, 127, 0, 0, 1 or $fail->($!);

  # A server without a password refuses AUTH, and goes on.
  my $password = $port == 6379 ? $ENV{REDISCLI_AUTH} : '';
  my @login = length $password ? [ 'AUTH "' . ($password =~ s/(["\\])/\\$1/gr) . '"' ] : ();
  for my $batch (@login, \@commands) {
    $replies = '';
    # The reply to PING marks the end.
    syswrite $socket, join '', map "$_\r\n", @$batch, 'PING';
    until ($replies =~ s/\+PONG\r\n\z//) {
      $fail->($1) if $replies =~ /^-((?:NOAUTH|WRONGPASS) .*)\r$/m;
      sysread $socket, $replies, 65536, length $replies or $give_up->('the connection was closed');
    }
  }
  alarm 0;
  return $replies;
}

1;
