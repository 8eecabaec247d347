# The network devices that the engine gave the node. One comes back under another name after it was disconnected.
package Links::Devices;

use strict;
use warnings;
use Socket;

use constant { AF_NETLINK => 16, RTMGRP_LINK => 1, RTMGRP_TC => 8, RTMGRP_IPV4_IFADDR => 0x10 };

sub new {
  socket my $news, AF_NETLINK, SOCK_RAW, 0 or die "netlink: $!\n";
  bind $news, pack('S x2 L L', AF_NETLINK, 0, RTMGRP_LINK | RTMGRP_TC | RTMGRP_IPV4_IFADDR) or die "netlink: $!\n";
  my $self = bless { news => $news, text => '' }, shift;
  $self->update;
  return $self;
}

# Readable when a device, an address or a filter has changed.
sub handle { $_[0]{news} }

# Reads the devices again. True if they have changed.
sub update {
  my ($self) = @_;
  1 while defined recv $self->{news}, my $ignored, 65536, MSG_DONTWAIT;
  my (%all, $device, $text);
  for (split /\n/, run(qw(ip address show))) {
    if (/^(\d+): ([^:@]+)\S* <(\S*)>/) {
      my ($index, $name, $flags) = ($1, $2, $3);
      $device = { name => $name, subnets => [] };
      $all{$index} = $device if $name =~ /^eth\d+\z/ && $flags =~ /\bUP\b/;
    }
    $device->{mac} = pack 'H12', $1 =~ tr/://dr if m{^\s+link/ether (\S+)};
    push @{ $device->{subnets} }, [$1, $2] if m{^\s+inet ([\d.]+)/(\d+)};
  }
  $text .= "$_ $all{$_}{name} @{[ map { @$_ } @{ $all{$_}{subnets} } ]};" for sort keys %all;
  my $has_changed = ($text // '') ne $self->{text};
  @$self{qw(all text)} = (\%all, $text // '');
  return $has_changed;
}

sub name { $_[0]{all}{ $_[1] }{name} }
sub mac { $_[0]{all}{ $_[1] }{mac} }

# Indexes of the devices with an address in the subnet of a peer.
sub beside {
  my ($self, $peer) = @_;
  my $network = sub { unpack('N', inet_aton($_[0])) >> (32 - $_[1]) };
  return grep {
    grep { $network->(@$_) == $network->($peer, $_->[1]) } @{ $self->{all}{$_}{subnets} }
  } keys %{ $self->{all} };
}

# Indexes of the devices through which packets can leave for a peer. One that is a port of a bridge has given its address to the bridge.
sub towards {
  my ($self, $peer) = @_;
  my @beside = $self->beside($peer);
  return @beside ? @beside : grep { !@{ $self->{all}{$_}{subnets} } } keys %{ $self->{all} };
}

# Starts a command with this input, or none. Returns a handle with its output and errors.
sub start {
  my ($input, @command) = @_;
  my $pid = open(my $output, '-|') // die "fork: $!\n";
  return $output if $pid != 0;
  open STDIN, '<&', $input if $input;
  open STDERR, '>&', \*STDOUT;
  # Unlike exit, a signal runs no END block of the parent.
  exec { $command[0] } @command or kill KILL => $$;
}

# The output of a command. Dies with it if the command fails.
sub run {
  my $output = start(undef, @_);
  my $text = do { local $/; <$output> } // '';
  return close $output ? $text : die "@_: $text\n";
}

1;
