import { createHash } from 'node:crypto';
import type { Duplex } from 'node:stream';
import { connect, createSecureContext, type SecureContext } from 'node:tls';
import { LabError } from '../../../../shared/errors.ts';
import { JsonRpcSession, type Json } from '../../../../shared/ovsdb/session.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import { readNodeFile } from '../../../engines/nodes/read-file.ts';
import type { TlsFiles } from './tls-files.ts';
import { stripSocketPath } from '../../../engines/nodes/byte-stream.ts';

/** One JSON-RPC request from a client on one node to an OVSDB server on another. */
export interface PeerRequest {
  /** The sockets of the node from which the client connects. */
  readonly sockets: NodeSockets;
  /** The server's address, e.g. `ssl:172.28.31.11:6641`. */
  readonly address: string;
  /** The paths of the client's TLS files, for an address with `ssl:`. */
  readonly tls: TlsFiles | null;
  readonly method: string;
  readonly params: Json;
  /** Connecting may take half of this time. */
  readonly timeoutMs: number;
}

/**
 * Sends one request on a new connection from a node to an OVSDB server. This process does the TLS handshake itself,
 * with the node's files: that starts no program in the node, and reveals why a handshake failed.
 * @throws LabError 'source/unreadable' if the server or the handshake refuses, 'source/silent' if there is no response
 */
export async function requestFromPeer(request: PeerRequest): Promise<Json> {
  const { sockets, address, tls, method, params, timeoutMs } = request;
  const secureContext =
    tls !== null && address.startsWith('ssl:') ? await loadSecureContext(sockets, tls, timeoutMs) : null;
  // Half of the timeout, in seconds.
  const connectTimeoutSeconds = Math.ceil(timeoutMs / 2000);
  // The path `peer:ADDRESS SECONDS` makes the node open a TCP connection, with that timeout.
  const tcpStream = sockets.stream(`peer:${address.replace(/^ssl:/, 'tcp:')} ${connectTimeoutSeconds}`);
  const stream = secureContext === null ? tcpStream : wrapInTls(tcpStream, secureContext);
  // Rejects as soon as the connection fails or closes. It is raced against the response below.
  const connectionFailure = new Promise<never>((_, reject) => {
    // With TLS 1.3, a server rejects a certificate after the client's handshake has finished, and its alert can be lost
    // when it closes the connection. So any failure after the handshake counts as a refusal.
    let isHandshakeDone = false;
    stream.once('secureConnect', () => (isHandshakeDone = true));
    const fail = (error: LabError) =>
      reject(isHandshakeDone ? new LabError('source/unreadable', error.message) : error);
    for (const layer of new Set([tcpStream, stream])) layer.on('error', (error) => fail(toLabError(error)));
    stream.on('end', () => fail(new LabError('source/silent', 'Connection closed by peer')));
  });
  const session = new JsonRpcSession(
    address,
    {
      write: (text) => void stream.write(text),
      onText: (listener) => void stream.setEncoding('utf8').on('data', listener),
      // These do nothing, because `requestFromPeer` itself detects a closed connection and closes the streams.
      onClose: () => {},
      close: () => {},
    },
    sockets.timers,
  );
  try {
    const response = await Promise.race([connectionFailure, session.call(method, params, timeoutMs)]);
    closeGracefully(tcpStream, stream, timeoutMs);
    return response;
  } catch (error) {
    stream.destroy();
    tcpStream.destroy();
    throw error;
  } finally {
    session.close();
  }
}

/** Closes the connection gracefully, because the server logs a warning unless both sides shut TLS down. */
function closeGracefully(tcpStream: Duplex, stream: Duplex, timeoutMs: number): void {
  const isPlainTcp = stream === tcpStream;
  if (isPlainTcp) return void tcpStream.destroy();
  const cancelTimer = nodeTimers.after(timeoutMs, () => tcpStream.destroy());
  tcpStream.once('close', cancelTimer);
  stream.end();
}

/**
 * Wraps a socket in TLS. Like OVSDB's clients, it verifies who signed the server's certificate, but not the name in it.
 */
function wrapInTls(socket: Duplex, secureContext: SecureContext): Duplex {
  const stream = connect({ socket, secureContext, rejectUnauthorized: false, checkServerIdentity: () => undefined });
  stream.once('secureConnect', () => {
    const verificationError = String(stream.authorizationError);
    // A certificate that is not yet valid is accepted: a remote host's clock can be ahead of this machine's, and its
    // certificates may be only seconds old.
    if (stream.authorized || verificationError === 'CERT_NOT_YET_VALID') return;
    stream.destroy(new LabError('source/unreadable', `certificate verify failed: ${verificationError}`));
  });
  return stream;
}

/**
 * Converts a socket's error. Only errors of the TLS library have a `reason`. They mean that the peer has responded, so
 * they count as refusals.
 */
function toLabError(error: Error & { readonly reason?: string }): LabError {
  if (!(error instanceof LabError))
    return new LabError(
      error.reason === undefined ? 'source/silent' : 'source/unreadable',
      error.reason ?? error.message,
    );
  return stripSocketPath(error);
}

/** The last TLS context of each node, cached because loading a key takes longer than a handshake. */
const secureContextCache = new WeakMap<NodeSockets, { readonly digest: string; readonly context: SecureContext }>();

/**
 * Returns the TLS context for a node's files. The files are read on each call, as they are by every new `ovn-nbctl`
 * process. The cached context is reused if they are unchanged.
 */
async function loadSecureContext(sockets: NodeSockets, tls: TlsFiles, timeoutMs: number): Promise<SecureContext> {
  const read = async (path: string) => {
    const contents = await readNodeFile(sockets, `file:${path}`, timeoutMs);
    if (contents === null) throw new LabError('source/unreadable', `${path}: No such file or directory`);
    return contents;
  };
  const [cert, key, ca] = await Promise.all([read(tls.certificate), read(tls.key), read(tls.caCertificate)]);
  const digest = createHash('sha256').update(cert).update(key).update(ca).digest('hex');
  const cached = secureContextCache.get(sockets);
  if (cached?.digest === digest) return cached.context;
  try {
    const secureContext = createSecureContext({ cert, key, ca });
    secureContextCache.set(sockets, { digest, context: secureContext });
    return secureContext;
  } catch (cause) {
    if (!(cause instanceof Error)) throw cause;
    throw new LabError('source/unreadable', `${tls.certificate}: ${toLabError(cause).message}`, { cause });
  }
}
