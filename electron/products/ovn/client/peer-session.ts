import { createHash } from 'node:crypto';
import type { Duplex } from 'node:stream';
import { connect, createSecureContext, type SecureContext } from 'node:tls';
import { LabError } from '../../../../shared/errors.ts';
import { JsonRpcSession, type Json } from '../../../../shared/ovsdb/session.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import { readFile } from '../../../engines/nodes/read-file.ts';
import type { Tls } from './test-client.ts';
import { withoutPath } from '../../../engines/nodes/byte-stream.ts';

export interface PeerRequest {
  /** Those of the client's node. */
  readonly sockets: NodeSockets;
  /** E.g. `ssl:172.28.31.11:6641`. */
  readonly address: string;
  /** The client's files, for an address with `ssl:`. */
  readonly tls: Tls | null;
  readonly method: string;
  readonly params: Json;
  /** Milliseconds. Connecting may take half of them. */
  readonly timeout: number;
}

/**
 * Sends one request on a new connection from a node to a server. TLS is spoken by this process, with the node's files:
 * that starts no program in the node, and tells why a handshake failed.
 * @throws LabError 'source/unreadable' if the server or the handshake refuses, 'source/silent' if there is no answer
 */
export async function askPeer(request: PeerRequest): Promise<Json> {
  const { sockets, address, tls, method, params, timeout } = request;
  const context = tls !== null && address.startsWith('ssl:') ? await contextOf(sockets, tls, timeout) : null;
  const plain = sockets.stream(`peer:${address.replace(/^ssl:/, 'tcp:')} ${Math.ceil(timeout / 2000)}`);
  const stream = context === null ? plain : secured(plain, context);
  const broken = new Promise<never>((_, reject) => {
    // With TLS 1.3, a server refuses a certificate after the client's handshake, and its alert can be lost when it
    // hangs up.
    let isSecured = false;
    stream.once('secureConnect', () => (isSecured = true));
    const fail = (error: LabError) => reject(isSecured ? new LabError('source/unreadable', error.message) : error);
    for (const one of new Set([plain, stream])) one.on('error', (error) => fail(failureOf(error)));
    stream.on('end', () => fail(new LabError('source/silent', 'Connection closed by peer')));
  });
  const session = new JsonRpcSession(
    address,
    {
      write: (text) => void stream.write(text),
      onText: (listener) => void stream.setEncoding('utf8').on('data', listener),
      onClose: () => {},
      close: () => {},
    },
    nodeTimers,
  );
  try {
    const answer = await Promise.race([broken, session.call(method, params, timeout)]);
    hangUp(plain, stream, timeout);
    return answer;
  } catch (error) {
    stream.destroy();
    plain.destroy();
    throw error;
  } finally {
    session.close();
  }
}

/** The server logs a warning unless TLS is shut down by both sides. */
function hangUp(plain: Duplex, stream: Duplex, timeout: number): void {
  if (stream === plain) return void plain.destroy();
  const stop = nodeTimers.after(timeout, () => plain.destroy());
  plain.once('close', stop);
  stream.end();
}

/** Like OVSDB's clients, it checks who has signed the server's certificate, but not its name. */
function secured(socket: Duplex, secureContext: SecureContext): Duplex {
  const stream = connect({ socket, secureContext, rejectUnauthorized: false, checkServerIdentity: () => undefined });
  stream.once('secureConnect', () => {
    const code = String(stream.authorizationError);
    // The clock of a remote host can be ahead of this one, and its certificates are seconds old.
    if (stream.authorized || code === 'CERT_NOT_YET_VALID') return;
    stream.destroy(new LabError('source/unreadable', `certificate verify failed: ${code}`));
  });
  return stream;
}

function failureOf(error: Error & { readonly reason?: string }): LabError {
  if (!(error instanceof LabError))
    return new LabError(
      error.reason === undefined ? 'source/silent' : 'source/unreadable',
      error.reason ?? error.message,
    );
  return withoutPath(error);
}

/** Loading a key takes longer than a handshake. */
const contexts = new WeakMap<NodeSockets, { readonly digest: string; readonly context: SecureContext }>();

/** The files are read each time, as by every new `ovn-nbctl`. */
async function contextOf(sockets: NodeSockets, tls: Tls, timeout: number): Promise<SecureContext> {
  const read = async (path: string) => {
    const contents = await readFile(sockets, `file:${path}`, timeout);
    if (contents === null) throw new LabError('source/unreadable', `${path}: No such file or directory`);
    return contents;
  };
  const [cert, key, ca] = await Promise.all([read(tls.certificate), read(tls.key), read(tls.authority)]);
  const digest = createHash('sha256').update(cert).update(key).update(ca).digest('hex');
  const known = contexts.get(sockets);
  if (known?.digest === digest) return known.context;
  try {
    const context = createSecureContext({ cert, key, ca });
    contexts.set(sockets, { digest, context });
    return context;
  } catch (cause) {
    if (!(cause instanceof Error)) throw cause;
    throw new LabError('source/unreadable', `${tls.certificate}: ${failureOf(cause).message}`, { cause });
  }
}
