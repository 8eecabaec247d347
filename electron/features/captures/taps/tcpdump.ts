/**
 * The interface is found by its Ethernet address: its name changes when the node is reconnected, and a bridge in the
 * node can have taken its IP address. Such a bridge can also copy the Ethernet address, but has no peer (`@`), so it
 * comes last.
 *
 * The end of the input stops tcpdump, also if Quorate is killed. `timeout` is for a connection that dies without an
 * end. `-Z root`: it may not change its user. `-B`: with `--immediate-mode`, each packet takes 64 KiB of the buffer.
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

/** Prints what passes an interface as pcap. The filter is only ever an argument, after the end of the options. */
export function tcpdumpCommand(mac: string, seconds: number, filter: string): readonly string[] {
  return ['sh', '-c', script, 'capture', mac, String(seconds), filter];
}
