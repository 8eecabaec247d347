# The Ethernet addresses of peers, by which packets of their virtual IP addresses are known too. They are learned from ARP (RFC 826), since a
# peer can get another one at each start.
package Links::Peers;

use strict;
use warnings;
use Socket;
use Links::Clock qw(now);

use constant { AF_PACKET => 17, ETH_P_ARP => 0x0806, ARPHRD_ETHER => 1, PACKET_OUTGOING => 4 };

sub new {
  my ($class, $devices, @addresses) = @_;
  socket my $arp, AF_PACKET, SOCK_DGRAM, unpack('S', pack 'n', ETH_P_ARP) or die "packet socket: $!\n";
  return bless { arp => $arp, devices => $devices, macs => { map { $_ => undef } @addresses }, seen => {} }, $class;
}

sub none { bless { macs => {} }, shift }

# Readable when somebody has sent ARP.
sub handle { $_[0]{arp} }

# Six bytes, or undef while the peer has not answered.
sub mac { $_[0]{macs}{ $_[1] } }

# Sends probes (RFC 5227). They have no sender, so they change nobody's cache.
sub ask {
  my ($self) = @_;
  for my $peer (keys %{ $self->{macs} }) {
    for my $index ($self->{devices}->beside($peer)) {
      my $probe = pack 'n n C C n a6 x4 x6 a4', ARPHRD_ETHER, 0x0800, 6, 4, 1, $self->{devices}->mac($index), inet_aton($peer);
      send $self->{arp}, $probe, 0, pack('S n i x3 C a8', AF_PACKET, ETH_P_ARP, $index, 6, "\xff" x 6);
    }
  }
}

# The kernel of a peer answers at once. One that does not is stopped or disconnected, and will send ARP before anything else.
sub await_answers {
  my ($self) = @_;
  my $until = now() + 0.02;
  while (grep { !$self->mac($_) && $self->{devices}->beside($_) } keys %{ $self->{macs} }) {
    vec(my $ready = '', fileno $self->{arp}, 1) = 1;
    return if now() > $until;
    $self->receive if select($ready, undef, undef, 0.005) > 0;
  }
}

# Reads what has arrived. True if the address of a peer is new.
sub receive {
  my ($self) = @_;
  my ($is_new, $is_stranger);
  while (defined(my $sender = recv $self->{arp}, my $packet, 64, MSG_DONTWAIT)) {
    my ($index, $kind) = unpack 'x4 i x2 C', $sender;
    next if $kind == PACKET_OUTGOING || length $packet < 28;
    my ($mac, $address) = unpack 'x8 a6 a4', $packet;
    my $peer = inet_ntoa($address);
    if (exists $self->{macs}{$peer} && grep { $_ == $index } $self->{devices}->beside($peer)) {
      $is_new = 1 if ($self->mac($peer) // '') ne $mac;
      $self->{macs}{$peer} = $mac;
    } elsif (!$self->{seen}{$mac} && $self->{devices}->name($index)) {
      # It can be a restarted peer that speaks for its virtual IP address first.
      $is_stranger = 1;
    }
    $self->{seen}{$mac} = 1;
  }
  $self->ask if $is_stranger;
  return $is_new;
}

1;
