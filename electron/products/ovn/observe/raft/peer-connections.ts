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
const establishedState = '01';

/**
 * Reads the established TCP connections of one process in a node. `pidFile` holds its process id. Returns null after
 * the timeout, or if the process does not exist or belongs to another user.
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
 * Parses lines of the form `LOCAL REMOTE STATE`, with the values of `/proc/net/tcp`. The values are hexadecimal, and
 * addresses are little-endian: `0B07E70A:19F1` is 10.231.7.11 port 6641.
 */
export function parsePeerConnections(text: string): readonly PeerConnection[] {
  return text.split('\n').flatMap((line) => {
    const [, remote, state] = line.split(' ');
    // The optional prefix marks an IPv4-mapped address from `/proc/net/tcp6`.
    const [, hexAddress, hexPort] =
      /^(?:0{16}F{4}0000|0000000000000000FFFF0000)?([0-9A-F]{8}):([0-9A-F]{4})$/.exec(remote ?? '') ?? [];
    if (state !== establishedState || hexAddress === undefined || hexPort === undefined) return [];
    const bytes = hexAddress.match(/../g)?.toReversed() ?? [];
    return [{ address: bytes.map((byte) => Number.parseInt(byte, 16)).join('.'), port: Number.parseInt(hexPort, 16) }];
  });
}
