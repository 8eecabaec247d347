#!/usr/bin/perl
# node-listeners PROGRAM: prints tcp://ADDRESS:PORT or tls://ADDRESS:PORT for each IPv4 socket on which the processes of
# a program listen, whoever has started them. The address 0.0.0.0 stands for all addresses of the node.
use strict;
use warnings;

@ARGV == 1 or die "usage: node-listeners PROGRAM\n";

# The kernel keeps 15 bytes of a program's name.
my $name = substr $ARGV[0] =~ s{.*/}{}r, 0, 15;
my %users_by_pid = map { /^ *(\d+) +(\d+) +\Q$name\E$/ } qx(ps -eo pid=,uid=,comm=);
my %users = reverse %users_by_pid;
exit if !%users;

# The kernel hides the sockets of other users' processes, so those count by their user. 127.0.0.11 is Docker's resolver.
my %sockets;
# ss complains on stderr about each socket if the node has no cgroup2 mount.
for (qx(ss -Hltnpe 2>/dev/null)) {
  my ($address, $port) = (split)[3] =~ /^\[?(?:::ffff:)?([\d.]+|\*)\]?(?:%\S+)?:(\d+)$/ or next;
  my @pids = /pid=(\d+)/g;
  my $user = /uid:(\d+)/ ? $1 : 0;
  next if $address eq '127.0.0.11' || !(@pids ? grep { exists $users_by_pid{$_} } @pids : $users{$user});
  $sockets{ ($address eq '*' ? '0.0.0.0' : $address) . ":$port" } = undef;
}

# A TLS server responds to a truncated ClientHello with an alert, the record type 21 of RFC 8446.
sub speaks_tls {
  my ($address, $port) = split /:/, shift;
  local $SIG{ALRM} = sub { die "timeout\n" };
  local $SIG{PIPE} = 'IGNORE';
  my $first_byte = '';
  eval {
    alarm 1;
    # AF_INET, SOCK_STREAM and struct sockaddr_in of ip(7).
    socket my $socket, 2, 1, 0 or die "$!\n";
    connect $socket, pack 'S n C4 x8', 2, $port, split /\./, $address or die "$!\n";
    syswrite $socket, "\x16\x03\x01\x00\x06\x01\x00\x00\x02\x03\x03";
    shutdown $socket, 1;
    sysread $socket, $first_byte, 1;
  };
  alarm 0;
  return $first_byte eq "\x15";
}

print speaks_tls($_) ? 'tls' : 'tcp', "://$_\n" for sort keys %sockets;
