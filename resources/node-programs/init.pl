#!/usr/bin/perl
# The first program of a node on an Incus cluster (electron/engines/incus/image-files.ts). It does what a container engine does for a
# node: gives it its name and its addresses, empties /run, mounts /dev/shm, starts the program of the image, and reaps processes without parent.
#
#   init            starts the node
#   init address    gives the interfaces that the node got back their addresses: they come back without, and turned off
#
# Environment: with QUORATE_IDLE, nothing is started, since only files are to be read. QUORATE_NODE has the host name, QUORATE_ADDRESSES the
# interfaces, e.g. "eth0=172.28.31.11/24 eth1=172.28.32.11/24", and QUORATE_HOSTS other hosts, e.g. "db.example=172.28.31.12".
# Virtual machines also have QUORATE_CARDS, see resources/incus-vm/interfaces.
# Nodes are Debian, where perl-base is essential. Some have no "ip".

use strict;
use Socket;
use POSIX ();

# Requests of netdevice(7), and a flag.
my ($set_address, $set_mask, $get_flags, $set_flags, $up) = (0x8916, 0x891c, 0x8913, 0x8914, 1);

socket(my $socket, PF_INET, SOCK_DGRAM, 0) or die "socket: $!\n";

# Undefined if there is no such interface: the node is disconnected from that network.
sub flags_of {
  my ($device) = @_;
  my $request = pack 'a16 x24', $device;
  return ioctl($socket, $get_flags, $request) ? unpack 'x16 S', $request : undef;
}

sub turn_on {
  my ($device) = @_;
  ioctl $socket, $set_flags, pack('a16 S x22', $device, flags_of($device) | $up) or die "$device: $!\n";
}

sub set_address {
  my ($device, $address, $length) = @_;
  my $mask = pack 'N', $length ? 0xffffffff << 32 - $length & 0xffffffff : 0;
  ioctl $socket, $set_address, pack('a16 S x2 a4 x16', $device, AF_INET, inet_aton $address) or die "$device $address: $!\n";
  ioctl $socket, $set_mask, pack('a16 S x2 a4 x16', $device, AF_INET, $mask) or die "$device /$length: $!\n";
  turn_on($device);
}

sub write_file {
  my ($path, $text) = @_;
  open(my $file, '>', $path) or return;
  print $file $text;
  close $file;
}

my @addresses = map { [m{^(.+)=(.+)/(\d+)$}] } split ' ', $ENV{QUORATE_ADDRESSES} // '';

if (($ARGV[0] // '') eq 'address') {
  exit 1 if $ENV{QUORATE_CARDS} && system '/usr/lib/quorate/interfaces';
  # Not those that are turned on: programs may have moved their addresses.
  set_address(@$_) for grep { !((flags_of($_->[0]) // $up) & $up) } @addresses;
  exit 0;
}

# Incus shuts a node down with SIGPWR (lxc.container.conf(5), lxc.signal.halt).
my $child;
$SIG{$_} = sub { $child ? kill 'TERM', $child : exit 0 } for 'PWR', 'TERM', 'INT';

if ($ENV{QUORATE_IDLE}) {
  sleep 60;
  exit 0;
}

my $name = $ENV{QUORATE_NODE} // 'node';
my @hosts = map { [split /=/] } split ' ', $ENV{QUORATE_HOSTS} // '';
delete @ENV{ 'QUORATE_NODE', 'QUORATE_ADDRESSES', 'QUORATE_HOSTS', 'QUORATE_CARDS' };
$ENV{PATH} //= '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
$ENV{HOME} //= '/root';

system 'mount', '-t', 'tmpfs', '-o', 'rw,nosuid,nodev,noexec,mode=755,size=64m', 'tmpfs', '/run';
mkdir '/dev/shm';
system 'mount', '-t', 'tmpfs', '-o', 'rw,nosuid,nodev,noexec,mode=1777,size=256m', 'tmpfs', '/dev/shm';
# Only root of the host can write it in /proc/sys.
system 'hostname', $name;
write_file('/etc/hostname', "$name\n");
write_file('/etc/hosts', join '', "127.0.0.1\tlocalhost\n", map({ "$_->[1]\t$name\n" } @addresses), map { "$_->[1]\t$_->[0]\n" } @hosts);
turn_on('lo');
set_address(@$_) for grep { defined flags_of($_->[0]) } @addresses;

# Fields that each end with a null byte: the user, the folder, then the program with its arguments.
open(my $file, '<', '/usr/lib/quorate/program') or die "/usr/lib/quorate/program: $!\n";
my ($user, $folder, @program) = split /\0/, do { local $/; <$file> };

$child = fork // die "fork: $!\n";
if (!$child) {
  POSIX::setsid();
  chdir $folder;
  if (length $user) {
    my ($uid, $gid) = (getpwnam $user)[2, 3];
    defined $uid or die "There is no user $user.\n";
    $) = "$gid $gid";
    POSIX::setgid($gid);
    POSIX::setuid($uid);
  }
  exec { $program[0] } @program;
  warn "$program[0]: $!\n";
  POSIX::_exit(127);
}

while (1) {
  my $ended = waitpid -1, 0;
  exit($? & 127 ? 128 + ($? & 127) : $? >> 8) if $ended == $child;
}
