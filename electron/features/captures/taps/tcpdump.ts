/**
 * Runs tcpdump. Arguments: the interface's Ethernet address, the timeout in seconds, and the filter.
 *
 * The interface is found by its Ethernet address. Its name changes when the node is reconnected, and a bridge in the
 * node can have taken its IP address. Such a bridge can also copy the Ethernet address, so the script prefers a veth
 * interface, whose line has an `@`. `sed` takes `eth0` from a line like `2: eth0@if7: <BROADCAST,...`.
 *
 * Closing stdin stops tcpdump, even if Quorate is killed: `cat` exits, and `kill` follows. `timeout` covers a
 * connection that dies without being closed.
 *
 * `-Z root`: tcpdump is not allowed to change its user. `-B`: the buffer must be large, because each packet takes 64
 * KiB of it with `--immediate-mode`.
 */
const script = `
links=$(ip -o link show | grep -F "link/ether $1 ")
device=$({ echo "$links" | grep @; echo "$links"; } | sed -n '1s/^[0-9]*: \\([^:@]*\\).*/\\1/p')
[ -n "$device" ] || { echo "No interface has the address $1." >&2; exit 1; }
exec 3<&0
timeout -k 3 "$2" tcpdump -Z root -p -n -i "$device" --immediate-mode -B 16384 -U -w - -- "$3" &
tcpdump=$!
{ cat <&3; kill "$tcpdump"; } >/dev/null 2>&1 &
wait "$tcpdump"
`;

/**
 * Returns the command that writes an interface's traffic to stdout as pcap. The filter is passed only as an argument,
 * after `--`, so it can inject neither shell code nor options.
 */
export function buildTcpdumpCommand(mac: string, seconds: number, filter: string): readonly string[] {
  return ['sh', '-c', script, 'capture', mac, String(seconds), filter];
}
