# The rules of nftables. Their tables have "flags owner": the kernel removes them when the nft process ends, which it does with its input.
package Links::Rules;

use strict;
use warnings;
use Links::Devices;
use Links::Tap;

sub new {
  # Loading IPC::Open2 would take longer than nft needs for the rules.
  pipe my $commands, my $input or die "pipe: $!\n";
  my $output = Links::Devices::start($commands, qw(nft --interactive));
  return bless { input => $input, output => $output, name => sprintf('quorate_%06x', rand 2**24), tables => {} }, shift;
}

# Only readable when nft has ended.
sub handle { $_[0]{output} }

# Returns when nft has ended, and so the rules are gone.
sub end {
  my ($self) = @_;
  close $self->{input};
  close $self->{output};
}

# Closing the output waits for nft, which would wait for its input.
sub DESTROY { local $?; $_[0]->end }

# Replaces all rules in one transaction.
sub set {
  my ($self, $peers, $arriving, $taps) = @_;
  my %tables = (inet => drops($peers, @$arriving), netdev => join ' ', map { marks($peers, $_) } @$taps);
  my @commands = map {
    ($self->{tables}{$_} ? "delete table $_ $self->{name}" : (), $tables{$_} ? "add table $_ $self->{name} { flags owner; $tables{$_} }" : ())
  } grep { $tables{$_} ne ($self->{tables}{$_} // '') } sort keys %tables;
  $self->command(join '; ', @commands) if @commands;
  $self->{tables} = \%tables;
}

# nft says nothing after a command that works, so one with a known answer follows.
sub command {
  my ($self, $line) = @_;
  syswrite $self->{input}, "$line\ndescribe meta random\n";
  my $answer = '';
  until ($answer =~ /^meta expression.*\n/m) {
    sysread $self->{output}, $answer, 65536, length $answer or die "nft has ended: $answer\n";
  }
  die "nft: $1\n" if $answer =~ /Error: (.*)/;
}

# The conditions by which a packet is known to be of a peer. $side is "saddr" or "daddr".
sub of_peer {
  my ($peers, $peer, $side) = @_;
  my $mac = $peers->mac($peer);
  return "ip $side $peer", $mac ? "ether $side " . join(':', unpack '(H2)6', $mac) : ();
}

# Packets are lost at the receiver. A sender would notice it: UDP gets an error, and TCP counts no retransmission.
sub drops {
  my ($peers, @faults) = @_;
  return '' if !@faults;
  my %chains;
  for my $fault (@faults) {
    my $chance = $fault->{loss} == 100 ? '' : sprintf 'meta random < %d', $fault->{loss} / 100 * 2**32;
    my $port = $fault->{port};
    my @kinds = $port ? map { "meta l4proto { tcp, udp } $_" } "th dport $port", "th sport $port th dport != $port" : '';
    $chains{ $fault->{peer} } .= "$_ $chance counter drop; " for @kinds;
  }
  my $chain = sub { 'from_' . $_[0] =~ tr/./_/r };
  my @jumps = map { my $peer = $_; map { "$_ goto " . $chain->($peer) . ';' } of_peer($peers, $peer, 'saddr') } sort keys %chains;
  return join ' ', (map { 'chain ' . $chain->($_) . " { $chains{$_} };" } sort keys %chains),
    "chain arriving { type filter hook prerouting priority -300; iif lo accept; @jumps };";
}

# The filter of a tap only takes marked frames. It outlives a killed program, but then nothing is marked any more.
sub marks {
  my ($peers, $tap) = @_;
  my @marks = map { "$_ meta mark set " . $tap->mark . ';' } map { of_peer($peers, $_, 'daddr') } $tap->peers;
  return sprintf 'chain leaving_%d { type filter hook egress device "%s" priority 0; meta mark %d accept; ether type arp accept; %s };',
    $tap->index, $tap->device, Links::Tap::PASSED, "@marks";
}

1;
