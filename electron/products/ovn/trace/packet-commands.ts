/*
 * Commands that send and await single frames on the interfaces of workloads. Each is a shell script that finds the
 * interface, and then replaces itself with a Perl program in the interface's network namespace. If the script reaches
 * its end, there is no such interface.
 * The programs use packet sockets (packet(7)) instead of `ping`, which would never leave the kernel between two
 * workloads of one node. Packet sockets also need no address or server. Perl is used because every Debian has it.
 */

/** The exit codes of these commands, other than 0. */
export const frameExitCodes = { noFrameArrived: 10, noInterface: 11 } as const;

/** Where a frame is sent or awaited: at the interface of a logical port, or at the interface that has an address. */
export type InterfaceSelector = { readonly port: string } | { readonly address: string };

/**
 * The Perl code that starts both programs below. It reads the arguments, and opens a raw socket on the device: `socket`
 * gets AF_PACKET (17) and SOCK_RAW (3), and `bind` gets AF_PACKET and ETH_P_ALL (3).
 */
const perlPrelude = `my ($device, $hex, @rest) = @ARGV; my $bytes = pack "H*", $hex; $| = 1;
open my $file, "<", "/sys/class/net/$device/ifindex" or die "$device: $!\\n";
socket my $socket, 17, 3, 0 or die "packet socket: $!\\n";
bind $socket, pack "S n i x12", 17, 3, scalar <$file> or die "$device: $!\\n";`;

/**
 * The Perl program that sends a frame. Its arguments are the device, the frame in hexadecimal, and a count. Repeating
 * is necessary because Open vSwitch drops the first packets into a tunnel while it resolves the other end.
 */
const sendProgram = `${perlPrelude}
for (1 .. $rest[0]) { send $socket, $bytes, 0 or die "$device: $!\\n"; select undef, undef, undef, 0.1 }`;

/**
 * The Perl program that waits for a frame with certain bytes. Its arguments are the device, these bytes in hexadecimal,
 * and their offset in the frame.
 * 1. It prints `ready`, and selects on its standard input (descriptor 0) and the socket.
 * 2. It exits with 0 on a matching frame, unless the packet type is 3 (for another MAC address) or 4 (sent by the node
 *    itself).
 * 3. When its input is closed, it waits for frames in flight until none has come for 0.3 s, and for at most 2 s.
 */
const waitProgram = `${perlPrelude}
print "ready\\n"; my ($all, $limit) = ("", undef); vec($all, $_, 1) = 1 for 0, fileno $socket;
while (select my $ready = $all, undef, undef, $limit) {
  if (vec $ready, 0, 1) { vec($all, 0, 1) = 0; $limit = 0.3; alarm 2; $SIG{ALRM} = sub { exit ${frameExitCodes.noFrameArrived} } }
  next unless vec $ready, fileno $socket, 1;
  my $from = recv $socket, my $frame, 2000, 0 or next;
  exit 0 if index($frame, $bytes, $rest[0]) == $rest[0] and unpack("x10 C", $from) < 3;
}
exit ${frameExitCodes.noFrameArrived}`;

/**
 * The start of every script. It defines two functions, and reads the script's arguments: the port or address to find
 * (`$key`), the Perl `$program`, and that program's arguments (`$words`).
 * - `try NAMESPACE ARGS` runs `ip ARGS` in a network namespace (`-` is the node's own). If an output line matches the
 *   pattern `$line`, it replaces the shell with the Perl program on that line's device. The pattern is empty by
 *   default, and then matches any line.
 * - `anywhere ARGS` calls `try` for every namespace.
 */
const scriptPrelude = `try() {
  if [ "$1" = - ]; then inside=; else inside="ip netns exec $1"; fi; shift
  device=$($inside ip -o "$@" 2>/dev/null | grep -e "$line" | awk -F '[:@ ]+' '{ print $2; exit }')
  [ -z "$device" ] || exec $inside perl -e "$program" -- "$device" $words
}
anywhere() { for space in - $(ls /run/netns 2>/dev/null); do try "$space" "$@"; done; }
key=$1 program=$2 line=; shift 2; words=$*`;

/**
 * The script that finds the workload's interface for the logical port `$key`. Open vSwitch knows the port as the
 * interface `$name`. If that is one end of a veth pair, `$pair` is its line from `ip link`, e.g.
 * `7: a@if6: … link-netns vm1`, and the workload has the other end. The three cases are:
 * 1. The other end is in an unnamed namespace (`link-netnsid`). That cannot be entered, so nothing is found.
 * 2. The other end is in the namespace after `link-netns` (`vm1`), or else in the node's own. The file `iflink` has its
 *    index (6), so `$line` selects the line that starts with `6:`.
 * 3. It is no veth. If it is an internal port of Open vSwitch, the workload uses it directly, so all namespaces are
 *    searched for its name.
 */
const findPortInterfaceScript = `found=$(ovs-vsctl --timeout=10 --bare --columns=name find interface "external_ids:iface-id=$key")
name=\${found%%[[:space:]]*}
[ -n "$name" ] || exit ${frameExitCodes.noInterface}
pair=$(ip -o link show dev "$name" type veth 2>/dev/null || true)
case $pair in
*@*' link-netnsid '*) ;;
*@*) line="^$(cat "/sys/class/net/$name/iflink"):"; space=$(echo "$pair" | sed -n 's/.* link-netns \\([^ \\\\]*\\).*/\\1/p'); try "\${space:--}" link show ;;
*) [ "$(ovs-vsctl --timeout=10 get interface "$name" type)" != internal ] || anywhere link show dev "$name" ;;
esac`;

/** Returns the arguments of a command that finds an interface, and runs a Perl program in its namespace. */
function buildArgvOnInterface(
  selector: InterfaceSelector,
  program: string,
  args: readonly string[],
): readonly string[] {
  // A port's name is quoted, because `ovs-vsctl` parses it as an OVSDB string.
  const [findScript, key] =
    'port' in selector
      ? [findPortInterfaceScript, JSON.stringify(selector.port)]
      : ['anywhere address show to "$key"', selector.address];
  return [
    'sh',
    '-ec',
    [scriptPrelude, findScript, `exit ${frameExitCodes.noInterface}`].join('\n'),
    // The script's `$0`, followed by the arguments that `scriptPrelude` reads.
    'sh',
    key,
    program,
    ...args,
  ];
}

/** Returns the arguments of a command that sends a frame `times` times, ten times per second. */
export const buildSendFrameArgv = (selector: InterfaceSelector, frame: Buffer, times: number): readonly string[] =>
  buildArgvOnInterface(selector, sendProgram, [frame.toString('hex'), String(times)]);

/**
 * Bytes that distinguish a packet from all others. Their offset in the frame matters: an ICMP error quotes the packet,
 * and so has them further back.
 */
export interface FrameMarker {
  readonly bytes: Buffer;
  readonly offset: number;
}

/**
 * Returns the arguments of a command that prints `ready`, and exits with 0 as soon as a frame with this marker arrives.
 * Closing its input tells it to stop waiting.
 */
export const buildAwaitFrameArgv = (selector: InterfaceSelector, { bytes, offset }: FrameMarker): readonly string[] =>
  buildArgvOnInterface(selector, waitProgram, [bytes.toString('hex'), String(offset)]);
