import { connect, type Socket } from 'node:net';
import { connect as connectSecurely, createSecureContext, type SecureContext, type TLSSocket } from 'node:tls';
import { JsonRpcSession, type Json, type TextStream, type Timers } from '../../../../../shared/ovsdb/session.ts';
import { fingerprint, type KeyPair } from './x509.ts';

/** Node's timers for sessions. */
export const nodeTimers: Timers = {
  after(ms, run) {
    const timer = setTimeout(run, ms);
    return () => clearTimeout(timer);
  },
};

/** @param onHeard called for each received chunk, to notice when the other side stops responding */
export function toTextStream(socket: Socket, onHeard: () => void = () => {}): TextStream {
  socket.setEncoding('utf8');
  let reason = 'the other side closed it';
  socket.on('error', (error) => (reason = error.message));
  return {
    write: (text) => void socket.write(text),
    onText: (listener) =>
      void socket.on('data', (text: string) => {
        onHeard();
        listener(text);
      }),
    onClose: (listener) => void socket.on('close', () => listener(reason)),
    close: () => socket.destroy(),
  };
}

/** @param timeout milliseconds until it must be connected */
export function connectUnix(path: string, timeout: number): Promise<Socket> {
  return connected(connect({ path }), 'connect', timeout);
}

/** The certificates for a connection between nodes. */
export interface PinnedCertificates {
  /** SHA-256 of the certificate that the other side must have. */
  readonly fingerprint: string;
  readonly client: KeyPair;
}

/** Loading a key takes about as long as a handshake. */
const contexts = new WeakMap<KeyPair, SecureContext>();

/**
 * Opens a TLS connection to a member. Sends nothing before it has checked the certificate of the other side. It
 * compares the fingerprint, because the certificate contains the name of the cluster, not of a host.
 * @param timeout milliseconds until it must be connected
 */
export async function connectPinned(
  host: string,
  port: number,
  pinned: PinnedCertificates,
  timeout: number,
): Promise<TLSSocket> {
  const { key, certificate } = pinned.client;
  // Without `ca`, Node would load all public authorities, although only the fingerprint counts.
  const secureContext = contexts.get(pinned.client) ?? createSecureContext({ key, cert: certificate, ca: [] });
  contexts.set(pinned.client, secureContext);
  const socket = connectSecurely({ host, port, secureContext, rejectUnauthorized: false });
  socket.setNoDelay(true);
  await connected(socket, 'secureConnect', timeout);
  const peer = socket.getPeerX509Certificate();
  if (peer === undefined || fingerprint(peer) !== pinned.fingerprint) {
    socket.destroy();
    throw new Error(`${host}:${port} does not show the certificate of the cluster`);
  }
  return socket;
}

function connected(socket: Socket, event: 'connect' | 'secureConnect', timeout: number): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => socket.destroy(new Error(`no connection within ${timeout} ms`)), timeout);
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
 * @param timeout milliseconds
 * @returns the response
 * @throws LabError if the daemon refuses or does not respond
 */
export async function unixctl(path: string, method: string, args: readonly string[], timeout = 5000): Promise<string> {
  const response = await callSocket(path, method, args, timeout);
  return typeof response === 'string' ? response : JSON.stringify(response);
}

/** One JSON-RPC call on a connection of its own. `timeout` in milliseconds. */
export async function callSocket(path: string, method: string, params: readonly Json[], timeout = 5000): Promise<Json> {
  const session = new JsonRpcSession(path, toTextStream(await connectUnix(path, timeout)), nodeTimers);
  try {
    return await session.call(method, params, timeout);
  } finally {
    session.close();
  }
}
