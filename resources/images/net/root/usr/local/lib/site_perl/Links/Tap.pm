# Delays, loses and slows what leaves through one device. A filter of tc steers the frames to a tap, and a packet socket sends them when they
# are due. Unlike netem, this needs no kernel module that is often missing. It also gets the frames of Open vSwitch's userspace datapath, which
# pass all rules for IP.
package Links::Tap;

use strict;
use warnings;
use Fcntl;
use Socket;
use Links::Clock qw(now);
use Links::Devices;

use constant { AF_PACKET => 17, SO_MARK => 36, IFF_TAP_NO_PI => 0x1002, IFF_UP => 1 };
use constant { SIOCSIFFLAGS => 0x8914, SIOCGIFINDEX => 0x8933 };

# The mark of frames that have waited. Those that have to wait get one of their tap, with the same first half.
use constant PASSED => 0x7175ffff;

# Classic BPF: load the mark, compare it, return "match" or "no match". u32 can do that too, but matches every frame on a kernel
# without CONFIG_CLS_U32_MARK.
use constant HAS_MARK => '4,32 0 0 4294963220,21 0 1 %d,6 0 0 4294967295,6 0 0 0';

# The largest MTU of Linux, with the headers of Ethernet and two VLANs. A shorter read would cut the frame.
use constant LONGEST_FRAME => 65535 + 14 + 8;

# Bytes that can wait in a tap. More are lost.
use constant ROOM => 64 * 1024 * 1024;

# Seconds of frames that wait for a slow link, but at least this many frames.
use constant { QUEUE_SECONDS => 0.2, QUEUE_FRAMES => 4 };

sub new {
  my ($class, $index, $peers) = @_;
  sysopen my $tap, '/dev/net/tun', O_RDWR | O_NONBLOCK or die "/dev/net/tun: $!\n";
  my $request = pack 'Z16 s x22', 'quorate%d', IFF_TAP_NO_PI;
  my $tunsetiff = $Config::Config{archname} =~ /^powerpc/ ? 0x800454ca : 0x400454ca;
  ioctl $tap, $tunsetiff, $request or die "Cannot create a tap: $!\n";
  my $name = unpack 'Z16', $request;
  # Without an IPv6 address the tap sends nothing of its own. This fails on a kernel without IPv6.
  eval { Links::Devices::run(qw(ip link set), $name, qw(addrgenmode none)) };
  # The ioctl for this needs NET_ADMIN outside of all user namespaces, which a rootless engine does not have. Netlink does not.
  Links::Devices::run(qw(ip link set), $name, qw(txqueuelen 10000));
  socket my $out, AF_PACKET, SOCK_RAW, 0 or die "packet socket: $!\n";
  setsockopt $out, SOL_SOCKET, SO_MARK, PASSED or die "SO_MARK: $!\n";
  bind $out, pack('S n i x12', AF_PACKET, 0, $index) or die "packet socket: $!\n";
  my $ask = sub {
    my $answer = pack 'Z16 a24', $name, $_[1];
    ioctl $out, $_[0], $answer or die "Cannot set up $name: $!\n";
    return unpack 'x16 i', $answer;
  };
  $ask->(SIOCSIFFLAGS, pack 's', IFF_UP);
  # No two taps of a namespace have the same index, not even one after the other.
  my $own_index = $ask->(SIOCGIFINDEX, '');
  my %self = (index => $index, peers => $peers, tap => $tap, name => $name, out => $out, queues => {}, bytes => 0);
  return bless { %self, number => $own_index % 10_000 }, $class;
}

sub handle { $_[0]{tap} }
sub index { $_[0]{index} }
sub device { $_[0]{device} }
sub mark { (PASSED & 0xffff0000) + $_[0]{number} }
sub preference { 30_000 + $_[0]{number} }
sub peers { sort keys %{ $_[0]{faults} } }

# Sets the faults, and adds the filter if the device does not have it.
sub steer {
  my ($self, $device, $faults) = @_;
  my $is_new = !$self->{device};
  @$self{qw(device faults)} = ($device, {});
  push @{ $self->{faults}{ $_->{peer} } }, $_ for @$faults;
  $self->{by_mac} = { map { my $mac = $self->{peers}->mac($_); $mac ? ($mac => $_) : () } $self->peers };
  return if !$is_new && grep { $_ == $self->preference } filters($device);
  Links::Devices::run(qw(tc qdisc replace dev), $device, 'clsact');
  Links::Devices::run(qw(tc filter add dev), $device, qw(egress protocol all pref), $self->preference,
    qw(bpf bytecode), sprintf(HAS_MARK, $self->mark), qw(action mirred egress redirect dev), $self->{name});
}

# Removes the filters of programs that were killed. They match nothing, but would pile up.
sub remove_dead_filters {
  my ($self) = @_;
  remove_filter($self->{device}, $_) for grep { $_ != $self->preference } filters($self->{device});
}

# Sends the frames that wait, so that a repair loses none.
sub remove {
  my ($self) = @_;
  remove_filter($self->{device}, $self->preference) if $self->{device};
  $self->receive;
  syswrite $self->{out}, $_->[1] for map { @$_ } values %{ $self->{queues} };
}

# The preferences of the filters that taps have on a device.
sub filters {
  my $start = HAS_MARK =~ s/%d.*//r;
  my %marks = Links::Devices::run(qw(tc filter show dev), $_[0], 'egress') =~ /pref (\d+) .*bytecode '\Q$start\E(\d+)/g;
  return grep { $marks{$_} >> 16 == PASSED >> 16 } keys %marks;
}

# Fails if the device is gone, and the filter with it.
sub remove_filter {
  my ($device, $preference) = @_;
  eval {
    Links::Devices::run(qw(tc filter delete dev), $device, qw(egress pref), $preference);
    my $others = join '', map { Links::Devices::run(qw(tc filter show dev), $device, $_) } qw(egress ingress);
    Links::Devices::run(qw(tc qdisc delete dev), $device, 'clsact') if $others eq '';
  };
}

# Takes frames from the tap. Only so many at a time that those which are due do not wait for it.
sub receive {
  my ($self) = @_;
  for (1 .. 64) {
    sysread $self->{tap}, my $frame, LONGEST_FRAME or return;
    $self->hold($frame);
  }
}

sub hold {
  my ($self, $frame) = @_;
  my ($peer, @ports) = $self->read_frame($frame);
  return if !$peer || $self->{bytes} > ROOM;
  my @faults = grep { my $port = $_->{port}; !$port || grep { $_ == $port } @ports } @{ $self->{faults}{$peer} };
  my $due = now();
  for my $fault (@faults) {
    return if rand(100) < $fault->{loss};
    if ($fault->{rate}) {
      my $seconds = length($frame) * 8 / ($fault->{rate} * 1000);
      my $backlog = ($fault->{free_at} // 0) - $due;
      return if $backlog > QUEUE_SECONDS && $backlog > QUEUE_FRAMES * $seconds;
      $due = $fault->{free_at} = $due + ($backlog > 0 ? $backlog : 0) + $seconds;
    }
    $due += ($fault->{delay} + $fault->{jitter} * (2 * rand() - 1)) / 1000;
  }
  # Frames with the same faults keep their order, and others do not wait behind them.
  push @{ $self->{queues}{"$peer @faults"} }, [$due, $frame];
  $self->{bytes} += length $frame;
}

# The peer of a frame, and its ports if it has the beginning of a packet of TCP or UDP over IPv4.
sub read_frame {
  my ($self, $frame) = @_;
  my $peer = $self->{by_mac}{ substr $frame, 0, 6 };
  return $peer if length $frame < 34 || substr($frame, 12, 2) ne "\x08\x00";
  my ($length, $fragment, $protocol, $address) = unpack 'x14 C x5 n x C x6 a4', $frame;
  $peer = inet_ntoa($address) if $self->{faults}{ inet_ntoa($address) };
  my $at = 14 + ($length & 15) * 4;
  my $has_ports = ($protocol == 6 || $protocol == 17) && ($fragment & 0x1fff) == 0 && length $frame >= $at + 4;
  return $peer, $has_ports ? unpack('n n', substr $frame, $at, 4) : ();
}

# Sends the frames that are due. Returns the seconds until the next one of each queue is.
sub send_due {
  my ($self) = @_;
  my $now = now();
  my @waits;
  for my $queue (values %{ $self->{queues} }) {
    while (@$queue && $queue->[0][0] <= $now) {
      my $frame = (shift @$queue)->[1];
      $self->{bytes} -= length $frame;
      syswrite $self->{out}, $frame;
    }
    push @waits, $queue->[0][0] - $now if @$queue;
  }
  return @waits;
}

1;
