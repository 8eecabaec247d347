import { withFallback } from '../../../../lib/with-timeout.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { endOfFile } from '../../../../engines/nodes/byte-stream.ts';

/** The remote end of an established connection. */
export interface PeerConnection {
  /** The IPv4 address in dotted notation. */
  readonly address: string;
  readonly port: number;
}

/** The value of TCP_ESTABLISHED in the column `st` of `/proc/net/tcp` (proc(5)). */
const established = '01';

/**
 * Reads the established TCP connections of the process named in a pid file of a node, without those of other programs
 * that use the same server. Returns null if they could not be read in time, or at all (no such process, or another
 * user's).
 */
export function readProcessConnections(
  sockets: NodeSockets,
  pidFile: string,
  timeoutMs: number,
): Promise<readonly PeerConnection[] | null> {
  const socket = sockets.open(`sockets:${pidFile}`);
  const connections = new Promise<readonly PeerConnection[] | null>((resolve) => {
    let text = '';
    socket.onText((chunk) => (text += chunk));
    socket.onClose((reason) => resolve(reason === endOfFile ? parsePeerConnections(text) : null));
  });
  return withFallback(connections, timeoutMs, null, { ref: false }).finally(() => socket.close());
}

/**
 * Parses lines `LOCAL REMOTE STATE` from `/proc/net/tcp`. They are hexadecimal, with addresses in host order:
 * `0B07E70A:19F1` is 10.231.7.11 port 6641.
 */
export function parsePeerConnections(text: string): readonly PeerConnection[] {
  return text.split('\n').flatMap((line) => {
    const [, remote, state] = line.split(' ');
    // In tcp6, IPv4 addresses are mapped: the last eight digits are the address.
    const [, address, port] =
      /^(?:0{16}F{4}0000|0000000000000000FFFF0000)?([0-9A-F]{8}):([0-9A-F]{4})$/.exec(remote ?? '') ?? [];
    if (state !== established || address === undefined || port === undefined) return [];
    const bytes = address.match(/../g)?.toReversed() ?? [];
    return [{ address: bytes.map((byte) => Number.parseInt(byte, 16)).join('.'), port: Number.parseInt(port, 16) }];
  });
}
