/*
 * Commands that send and await single frames on the interfaces of workloads. They use packet sockets (packet(7)), because a `ping` between two
 * workloads of one node would never leave its kernel, and a workload needs neither addresses nor a server for them. Perl is in every Debian.
 */

/** The exit codes of these commands, apart from 0. */
export const exits = { nothingCame: 10, noInterface: 11 } as const;

/** Where a frame is sent or awaited: at the interface of a logical port, or at one that has an address. */
export type Spot = { readonly port: string } | { readonly address: string };

const open = `my ($device, $hex, @rest) = @ARGV; my $bytes = pack "H*", $hex; $| = 1;
open my $file, "<", "/sys/class/net/$device/ifindex" or die "$device: $!\\n";
socket my $socket, 17, 3, 0 or die "packet socket: $!\\n";
bind $socket, pack "S n i x12", 17, 3, scalar <$file> or die "$device: $!\\n";`;

/** Open vSwitch drops the first packets into a tunnel while it looks up the other end, so the frame is repeated. */
const send = `${open}
for (1 .. $rest[0]) { send $socket, $bytes, 0 or die "$device: $!\\n"; select undef, undef, undef, 0.1 }`;

/** Type 4 is a frame that the node itself sends. After the end of its input, it waits a little longer for frames on their way. */
const wait = `${open}
print "ready\\n"; my ($all, $limit) = ("", undef); vec($all, $_, 1) = 1 for 0, fileno $socket;
while (select my $ready = $all, undef, undef, $limit) {
  if (vec $ready, 0, 1) { vec($all, 0, 1) = 0; $limit = 0.3; alarm 2; $SIG{ALRM} = sub { exit ${exits.nothingCame} } }
  next unless vec $ready, fileno $socket, 1;
  my $from = recv $socket, my $frame, 2000, 0 or next;
  exit 0 if index($frame, $bytes, $rest[0]) == $rest[0] and unpack("x10 C", $from) != 4;
}
exit ${exits.nothingCame}`;

function onInterface(spot: Spot, program: string, words: readonly string[]): readonly string[] {
  const [find, key] =
    'port' in spot
      ? [
          'ovs-vsctl --timeout=10 --bare --columns=name find interface type=internal "external_ids:iface-id=$1"',
          JSON.stringify(spot.port),
        ]
      : [`ip -o address show to "$1" | awk '{ print $2 }'`, spot.address];
  const script = `found=$(${find}); device=\${found%%[[:space:]]*}; [ -n "$device" ] || exit ${exits.noInterface}; program=$2; shift 2; exec perl -e "$program" -- "$device" "$@"`;
  return ['sh', '-ec', script, 'sh', key, program, ...words];
}

/** Sends a frame ten times per second. */
export const sendCommand = (spot: Spot, frame: Buffer, times: number): readonly string[] =>
  onInterface(spot, send, [frame.toString('hex'), String(times)]);

/** Bytes that tell a packet from all others. Their offset in the frame matters: an ICMP error quotes the packet, and so has them further back. */
export interface Marker {
  readonly bytes: Buffer;
  readonly offset: number;
}

/** Prints `ready`, and ends with 0 as soon as a frame with this marker arrives. The end of its input tells it to give up. */
export const awaitCommand = (spot: Spot, { bytes, offset }: Marker): readonly string[] =>
  onInterface(spot, wait, [bytes.toString('hex'), String(offset)]);
