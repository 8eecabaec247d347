import { X509Certificate } from 'node:crypto';
import { connect, createSecureContext, type SecureContext, type TLSSocket } from 'node:tls';
import { LabError, type ErrorReason } from '../../../../shared/errors.ts';
import { readNodeFile } from '../../../engines/nodes/read-file.ts';
import type { ClientAttempt } from '../../../core/observers/client-probe.ts';
import { requestOverConnection, type DaemonRequest } from './daemon-request.ts';
import type { LxdSources } from './sources.ts';
import { stripSocketPath } from '../../../engines/nodes/byte-stream.ts';
import { unverifiedTlsOptions } from '../../../lib/unverified-tls.ts';

/**
 * A request that tests whether writes work, but changes nothing. It deletes a warning that does not exist. For that,
 * the daemon takes the write lock in a transaction on the leader, and then rolls back (`warningDelete` of LXD 5.0 and
 * Incus 6.0).
 */
const testWriteRequest = { method: 'DELETE', path: '/1.0/warnings/00000000-0000-0000-0000-000000000000' } as const;

/**
 * A request takes up to this many times as long as the TLS handshake, because each step of a transaction is a round
 * trip to the leader.
 */
const maxRoundTrips = 10;

const noResponseText = 'The request got no response';

/** Whether a test write has reached its member, and failed because that member could not use the database. */
export const isTransactionFailure = (text: string): boolean =>
  text === noResponseText || text.includes('Failed to begin transaction');

/**
 * Tries a write over HTTPS as a remote `lxc` does. The client runs on a member's node, so it authenticates with that
 * member's server certificate, which the cluster trusts.
 * @throws LabError 'source/unreadable' with the daemon's error, 'source/silent' if the daemon is not reached
 */
export const tryLxdWrite = (route: Route, sources: LxdSources): Promise<void> =>
  sendFromNode(route, sources, testWriteRequest);

/**
 * Like {@link tryLxdWrite}, but with a request that the daemon serves without its database, so it only tests
 * reachability.
 */
export const tryToReachDaemon = (route: Route, sources: LxdSources): Promise<void> =>
  sendFromNode(route, sources, { path: '/' });

/**
 * How a request travels: the sockets of the client's node, the URL of the target member, and the timeout in
 * milliseconds.
 */
type Route = Pick<ClientAttempt, 'sockets' | 'address' | 'timeout'>;

/** Reads the certificates of the client's node, connects from that node to the member, and sends one request. */
async function sendFromNode(
  route: Route,
  sources: LxdSources,
  request: Omit<DaemonRequest, 'timeoutMs'>,
): Promise<void> {
  const { sockets, timeout: timeoutMs } = route;
  const readRequiredFile = async (path: string) => {
    const content = await readNodeFile(sockets, `file:${path}`, timeoutMs);
    if (content === null) throw new LabError('source/silent', `${path} does not exist`);
    return content;
  };
  const [cert, key, clusterCert] = await Promise.all([
    readRequiredFile(sources.serverCertificatePath),
    readRequiredFile(sources.serverKeyPath),
    readRequiredFile(sources.clusterCertificatePath),
  ]);
  const startedAt = performance.now();
  const socket = await connectTls(route, { cert, key, clusterCert });
  try {
    const handshakeMs = performance.now() - startedAt;
    const timeoutSeconds = Math.round((timeoutMs + maxRoundTrips * handshakeMs) / 1000);
    await requestOverConnection(() => socket, sockets.timers, { ...request, timeoutMs: timeoutSeconds * 1000 });
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    // "Not found" is the expected result of the test write.
    if (error.detail === '404') return;
    // Use a fixed text. The original names the timeout, which varies, so each failure would be reported as a change.
    if (error.reason === 'no-response') throw new LabError('source/silent', noResponseText);
    throw error;
  } finally {
    socket.destroy();
  }
}

type CertificateFiles = Readonly<Record<'cert' | 'key' | 'clusterCert', Buffer>>;

interface TlsCredentials {
  readonly cacheKey: string;
  readonly secureContext: SecureContext;
  /** The cluster's certificate in DER format, which the server must present. */
  readonly clusterCertificate: Buffer;
}

const credentialsCache = new WeakMap<Route['sockets'], TlsCredentials>();

/**
 * Returns the parsed TLS credentials of a node. They are cached until its files change, because parsing takes half as
 * long as a handshake.
 */
function getCredentials(sockets: Route['sockets'], { cert, key, clusterCert }: CertificateFiles): TlsCredentials {
  const cacheKey = [cert, key, clusterCert].join('\0');
  const cached = credentialsCache.get(sockets);
  if (cached?.cacheKey === cacheKey) return cached;
  const credentials = {
    cacheKey,
    clusterCertificate: new X509Certificate(clusterCert).raw,
    secureContext: createSecureContext({ cert, key, ...unverifiedTlsOptions }),
  };
  credentialsCache.set(sockets, credentials);
  return credentials;
}

/**
 * Opens a TLS connection to a member. Like `lxc`, it accepts only the exact certificate that it knows for the cluster.
 */
function connectTls({ sockets, address, timeout: timeoutMs }: Route, files: CertificateFiles): Promise<TLSSocket> {
  // This socket path makes the node open a TCP connection: `peer:tcp:HOST:PORT TIMEOUT_IN_SECONDS`.
  const socketPath = `peer:tcp:${address.replace('https://', '')} ${Math.ceil(timeoutMs / 1000)}`;
  const tcpStream = sockets.stream(socketPath);
  return new Promise((resolve, reject) => {
    const fail = (error: unknown, reason?: ErrorReason) => {
      stopTimer();
      tcpStream.destroy();
      const text = error instanceof Error ? error.message : String(error);
      reject(error instanceof LabError ? stripSocketPath(error) : new LabError('source/silent', text, { reason }));
    };
    const stopTimer = sockets.timers.after(timeoutMs, () => fail('Connection timed out', 'no-response'));
    tcpStream.on('error', fail);
    try {
      const { clusterCertificate, secureContext } = getCredentials(sockets, files);
      const socket = connect({ socket: tcpStream, secureContext, ...unverifiedTlsOptions }, () => {
        stopTimer();
        if (socket.getPeerX509Certificate()?.raw.equals(clusterCertificate) === true) resolve(socket);
        else fail("The server's certificate is not that of the cluster", 'other-certificate');
      });
      socket.on('error', fail).on('close', () => tcpStream.destroy());
    } catch (error) {
      // The files are not a valid certificate with its key.
      fail(error);
    }
  });
}

/**
 * Returns the URL at which clients reach a member. A member also serves clients at its cluster address, which is used
 * if `httpsAddress` names no single IPv4 address that other nodes can reach.
 * @param httpsAddress the setting `core.https_address`, e.g. `172.28.32.11:8443`, `:8444`, `[::]` or a host name
 * @param clusterAddress the member's cluster address, e.g. `172.28.31.11:8443`
 * @returns null if neither has an IPv4 address
 */
export function getClientUrl(httpsAddress: string | null, clusterAddress: string): string | null {
  const [, host = '', port = '8443'] = /^(.*?)(?::(\d+))?$/.exec(httpsAddress ?? clusterAddress) ?? [];
  const isWildcard = ['', '0.0.0.0', '[::]'].includes(host);
  const isRemoteIpv4 = /^(?!127\.)[\d.]+$/.test(host);
  let address = clusterAddress;
  // A wildcard listens on the host of the cluster address too, but with its own port.
  if (isWildcard) address = clusterAddress.replace(/\d+$/, port);
  else if (isRemoteIpv4) address = `${host}:${port}`;
  return /^[\d.]+:\d+$/.test(address) ? `https://${address}` : null;
}
