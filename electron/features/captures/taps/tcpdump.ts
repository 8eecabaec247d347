import type { AttachedProcess } from '../../../engines/node-access.ts';
import type { TapSource } from './tap.ts';

/**
 * Runs tcpdump. Arguments: the interface's Ethernet address, the timeout in seconds, and the filter.
 *
 * The interface is found by its Ethernet address, because its name changes when the node is reconnected, and its IP
 * address can move to a bridge in the node. Such a bridge can have the same Ethernet address, so the script prefers a
 * veth interface, which `ip` lists with an `@`. `sed` takes `eth0` from a line like `2: eth0@if7: <BROADCAST,...`.
 *
 * tcpdump stops at a line of input, and when stdin closes because Quorate was killed: `read` returns, and `kill`
 * follows. `timeout` covers a connection that dies without being closed.
 *
 * `-Z root` stops tcpdump from switching to another user, which it has no permission to do. `-B` sets a large buffer,
 * because each packet takes 64 KiB of it with `--immediate-mode`.
 */
const tcpdumpScript = `
links=$(ip -o link show | grep -F "link/ether $1 ")
device=$({ echo "$links" | grep @; echo "$links"; } | sed -n '1s/^[0-9]*: \\([^:@]*\\).*/\\1/p')
[ -n "$device" ] || { echo "No interface has the address $1." >&2; exit 1; }
exec 3<&0
timeout -k 3 "$2" tcpdump -Z root -p -n -i "$device" --immediate-mode -B 16384 -U -w - -- "$3" &
tcpdump=$!
{ read -r _ <&3; kill "$tcpdump"; } >/dev/null 2>&1 &
wait "$tcpdump"
`;

/**
 * Returns the command that writes an interface's traffic to stdout as pcap. The filter is passed only as an argument,
 * after `--`, so it can inject neither shell code nor options.
 */
export function buildTcpdumpCommand(mac: string, timeoutSeconds: number, filter: string): readonly string[] {
  return ['sh', '-c', tcpdumpScript, 'capture', mac, String(timeoutSeconds), filter];
}

/** Adapts the process that runs {@link buildTcpdumpCommand} to a tap. */
export function createTcpdumpSource(tcpdump: AttachedProcess): TapSource {
  return {
    onData: (listener) => tcpdump.onData(listener),
    onStderr: (listener) => tcpdump.onStderr(listener),
    onEnd: (listener) => tcpdump.onEnd(listener),
    pause: () => tcpdump.pause(),
    resume: () => tcpdump.resume(),
    // Ending the input would close a Windows named pipe before tcpdump has reported how many packets it dropped.
    requestStop: () => tcpdump.write(Buffer.from('\n')),
    kill: () => tcpdump.kill(),
  };
}
