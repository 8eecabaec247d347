/*
 * Commands that send and await single frames on the interfaces of workloads. They use packet sockets (packet(7)),
 * because a `ping` between two workloads of one node would never leave its kernel, and a workload needs neither
 * addresses nor a server for them. Perl is in every Debian.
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

/**
 * Type 3 is a frame for another MAC address, and 4 one that the node itself sends. After the end of its input, it waits
 * a little longer for frames on their way.
 */
const wait = `${open}
print "ready\\n"; my ($all, $limit) = ("", undef); vec($all, $_, 1) = 1 for 0, fileno $socket;
while (select my $ready = $all, undef, undef, $limit) {
  if (vec $ready, 0, 1) { vec($all, 0, 1) = 0; $limit = 0.3; alarm 2; $SIG{ALRM} = sub { exit ${exits.nothingCame} } }
  next unless vec $ready, fileno $socket, 1;
  my $from = recv $socket, my $frame, 2000, 0 or next;
  exit 0 if index($frame, $bytes, $rest[0]) == $rest[0] and unpack("x10 C", $from) < 3;
}
exit ${exits.nothingCame}`;

/**
 * Runs the program if the namespace $1 (- for the node's own) lists a device for the words of `ip` that follow, in a
 * line that matches $line.
 */
const tryIn = `try() {
  if [ "$1" = - ]; then inside=; else inside="ip netns exec $1"; fi; shift
  device=$($inside ip -o "$@" 2>/dev/null | grep -e "$line" | awk -F '[:@ ]+' '{ print $2; exit }')
  [ -z "$device" ] || exec $inside perl -e "$program" -- "$device" $words
}
anywhere() { for space in - $(ls /run/netns 2>/dev/null); do try "$space" "$@"; done; }
key=$1 program=$2 line=; shift 2; words=$*`;

/**
 * A workload is an internal port, which may have moved into a namespace, or the other end of a veth pair:
 * `7: a@if6: … link-netns vm1`.
 */
const atPort = `found=$(ovs-vsctl --timeout=10 --bare --columns=name find interface "external_ids:iface-id=$key")
name=\${found%%[[:space:]]*}
[ -n "$name" ] || exit ${exits.noInterface}
pair=$(ip -o link show dev "$name" type veth 2>/dev/null || true)
case $pair in
*@*' link-netnsid '*) ;;
*@*) line="^$(cat "/sys/class/net/$name/iflink"):"; space=$(echo "$pair" | sed -n 's/.* link-netns \\([^ \\\\]*\\).*/\\1/p'); try "\${space:--}" link show ;;
*) [ "$(ovs-vsctl --timeout=10 get interface "$name" type)" != internal ] || anywhere link show dev "$name" ;;
esac`;

function onInterface(spot: Spot, program: string, words: readonly string[]): readonly string[] {
  const [find, key] =
    'port' in spot ? [atPort, JSON.stringify(spot.port)] : ['anywhere address show to "$key"', spot.address];
  return ['sh', '-ec', [tryIn, find, `exit ${exits.noInterface}`].join('\n'), 'sh', key, program, ...words];
}

/** Sends a frame ten times per second. */
export const sendCommand = (spot: Spot, frame: Buffer, times: number): readonly string[] =>
  onInterface(spot, send, [frame.toString('hex'), String(times)]);

/**
 * Bytes that tell a packet from all others. Their offset in the frame matters: an ICMP error quotes the packet, and so
 * has them further back.
 */
export interface Marker {
  readonly bytes: Buffer;
  readonly offset: number;
}

/**
 * Prints `ready`, and ends with 0 as soon as a frame with this marker arrives. The end of its input tells it to give
 * up.
 */
export const awaitCommand = (spot: Spot, { bytes, offset }: Marker): readonly string[] =>
  onInterface(spot, wait, [bytes.toString('hex'), String(offset)]);
