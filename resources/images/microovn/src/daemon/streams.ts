import { connect, type Socket } from 'node:net';
import { connect as connectSecurely, createSecureContext, type SecureContext, type TLSSocket } from 'node:tls';
import { JsonRpcSession, type Json, type TextStream, type Timers } from '../../../../../shared/ovsdb/session.ts';
import { computeFingerprint, type KeyPair } from './x509.ts';
import { stretchTimeout } from '../load.ts';

/** The timers that JSON-RPC sessions use, backed by `setTimeout`. */
export const nodeTimers: Timers = {
  after(ms, run) {
    const timer = setTimeout(run, stretchTimeout(ms));
    return () => clearTimeout(timer);
  },
};

/**
 * Adapts a socket to the text stream of a JSON-RPC session.
 * @param onChunk called for each received chunk, so that the caller can notice when the other side stops responding
 */
export function toTextStream(socket: Socket, onChunk: () => void = () => {}): TextStream {
  socket.setEncoding('utf8');
  let closeReason = 'the other side closed it';
  socket.on('error', (error) => (closeReason = error.message));
  return {
    write: (text) => void socket.write(text),
    onText: (listener) =>
      void socket.on('data', (text: string) => {
        onChunk();
        listener(text);
      }),
    onClose: (listener) => void socket.on('close', () => listener(closeReason)),
    close: () => socket.destroy(),
  };
}

/** Connects to a Unix socket. */
export function connectUnix(path: string, timeoutMs: number): Promise<Socket> {
  return waitUntilConnected(connect({ path }), 'connect', timeoutMs);
}

/** The certificates for a connection between nodes. */
export interface PinnedCertificates {
  /** SHA-256 of the certificate that the other side must have. */
  readonly fingerprint: string;
  readonly clientKeyPair: KeyPair;
}

/** TLS contexts are cached, because loading a key takes about as long as a handshake. */
const secureContextCache = new WeakMap<KeyPair, SecureContext>();

/**
 * Opens a TLS connection to a member, and checks the member's certificate before anything is sent. The check compares
 * fingerprints, because the certificate names the cluster rather than a host.
 */
export async function connectPinned(
  host: string,
  port: number,
  pinned: PinnedCertificates,
  timeoutMs: number,
): Promise<TLSSocket> {
  const { key, certificate } = pinned.clientKeyPair;
  // Without `ca`, Node would load all public authorities, although only the fingerprint counts.
  const secureContext =
    secureContextCache.get(pinned.clientKeyPair) ?? createSecureContext({ key, cert: certificate, ca: [] });
  secureContextCache.set(pinned.clientKeyPair, secureContext);
  const socket = connectSecurely({ host, port, secureContext, rejectUnauthorized: false });
  socket.setNoDelay(true);
  await waitUntilConnected(socket, 'secureConnect', timeoutMs);
  const peerCertificate = socket.getPeerX509Certificate();
  if (peerCertificate === undefined || computeFingerprint(peerCertificate) !== pinned.fingerprint) {
    socket.destroy();
    throw new Error(`${host}:${port} does not show the certificate of the cluster`);
  }
  return socket;
}

function waitUntilConnected(socket: Socket, event: 'connect' | 'secureConnect', timeoutMs: number): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(
      () => socket.destroy(new Error(`no connection within ${timeoutMs} ms`)),
      stretchTimeout(timeoutMs),
    );
    socket.once('close', () => reject(new Error('connection closed')));
    socket.once('error', reject);
    socket.once(event, () => {
      clearTimeout(timer);
      socket.removeAllListeners('error').removeAllListeners('close');
      resolve(socket);
    });
    socket.once('close', () => clearTimeout(timer));
  });
}

/**
 * Sends a command to the control socket of an OVS or OVN daemon, like `ovs-appctl -t PATH METHOD ARGS`.
 * @returns the response
 * @throws LabError if the daemon refuses or does not respond
 */
export async function unixctl(
  path: string,
  method: string,
  args: readonly string[],
  timeoutMs = 5000,
): Promise<string> {
  const response = await callSocket(path, method, args, timeoutMs);
  return typeof response === 'string' ? response : JSON.stringify(response);
}

/** Makes one JSON-RPC call on a new connection. */
export async function callSocket(
  path: string,
  method: string,
  params: readonly Json[],
  timeoutMs = 5000,
): Promise<Json> {
  const session = new JsonRpcSession(path, toTextStream(await connectUnix(path, timeoutMs)), nodeTimers);
  try {
    return await session.call(method, params, timeoutMs);
  } finally {
    session.close();
  }
}
