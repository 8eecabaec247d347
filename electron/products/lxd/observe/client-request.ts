import { X509Certificate } from 'node:crypto';
import { connect, createSecureContext, type SecureContext, type TLSSocket } from 'node:tls';
import { LabError, type ErrorReason } from '../../../../shared/errors.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';
import { readNodeFile } from '../../../engines/nodes/read-file.ts';
import type { ClientAttempt } from '../../../core/observers/client-probe.ts';
import { requestOverConnection, type DaemonRequest } from './daemon-request.ts';
import type { LxdSources } from './sources.ts';
import { stripSocketPath } from '../../../engines/nodes/byte-stream.ts';
import { unverifiedTlsOptions } from '../../../lib/unverified-tls.ts';

/**
 * The request that tests whether a write works without changing anything. The daemon runs `DELETE FROM warnings` for
 * this UUID in a transaction on the leader, which takes the write lock. No warning has the UUID, so the transaction is
 * rolled back (`warningDelete` of LXD 5.0 and Incus 6.0). Creating a profile that exists would only read.
 */
const testWriteRequest = { method: 'DELETE', path: '/1.0/warnings/00000000-0000-0000-0000-000000000000' } as const;

/**
 * A request takes up to this many times as long as the TLS handshake, because each step of a transaction is a round
 * trip to the leader.
 */
const roundTrips = 10;

/**
 * Tries a write over HTTPS as a remote `lxc` does. It authenticates with the server certificate of the client's node,
 * which the cluster trusts as that of a member.
 * @throws LabError 'source/unreadable' with the daemon's error, 'source/silent' if the daemon is not reached
 */
export const tryLxdWrite = (attempt: Route, sources: LxdSources): Promise<void> =>
  send(attempt, sources, testWriteRequest);

/**
 * Like {@link tryLxdWrite}, but with a request that the daemon serves without its database, so it only tests
 * reachability.
 */
export const tryToReachDaemon = (attempt: Route, sources: LxdSources): Promise<void> =>
  send(attempt, sources, { path: '/' });

/** The path of a request: the sockets of the client's node, the member's URL, and the timeout in milliseconds. */
type Route = Pick<ClientAttempt, 'sockets' | 'address' | 'timeout'>;

/** Reads the certificates of the client's node, connects from that node to the member, and sends one request. */
async function send(attempt: Route, sources: LxdSources, request: Omit<DaemonRequest, 'timeoutMs'>): Promise<void> {
  const { sockets, timeout: timeoutMs } = attempt;
  const read = async (path: string) => {
    const content = await readNodeFile(sockets, `file:${path}`, timeoutMs);
    if (content === null) throw new LabError('source/silent', `${path} does not exist`);
    return content;
  };
  const [cert, key, cluster] = await Promise.all([
    read(sources.certificate),
    read(sources.key),
    read(sources.clusterCertificate),
  ]);
  const startedAt = performance.now();
  const socket = await connectTls(attempt, { cert, key, cluster });
  try {
    const handshakeMs = performance.now() - startedAt;
    const timeoutSeconds = Math.round((timeoutMs + roundTrips * handshakeMs) / 1000);
    await requestOverConnection(() => socket, { ...request, timeoutMs: timeoutSeconds * 1000 });
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    // "Not found" is the expected result of the test write.
    if (error.detail === '404') return;
    // Use a fixed text, because the timeout varies and each different text would be reported as a change.
    if (error.reason === 'no-response') throw new LabError('source/silent', 'The request got no response');
    throw error;
  } finally {
    socket.destroy();
  }
}

type CertificateFiles = Readonly<Record<'cert' | 'key' | 'cluster', Buffer>>;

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
function getCredentials(sockets: Route['sockets'], { cert, key, cluster }: CertificateFiles): TlsCredentials {
  const cacheKey = [cert, key, cluster].join('\0');
  const cached = credentialsCache.get(sockets);
  if (cached?.cacheKey === cacheKey) return cached;
  const credentials = {
    cacheKey,
    clusterCertificate: new X509Certificate(cluster).raw,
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
  const path = `peer:tcp:${address.replace('https://', '')} ${Math.ceil(timeoutMs / 1000)}`;
  const tcpStream = sockets.stream(path);
  return new Promise((resolve, reject) => {
    const fail = (error: unknown, reason?: ErrorReason) => {
      stopTimer();
      tcpStream.destroy();
      const text = error instanceof Error ? error.message : String(error);
      reject(error instanceof LabError ? stripSocketPath(error) : new LabError('source/silent', text, { reason }));
    };
    const stopTimer = nodeTimers.after(timeoutMs, () => fail('Connection timed out', 'no-response'));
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
 * if the setting names no single IPv4 address.
 * @param setting `core.https_address`, e.g. `172.28.32.11:8443`, `:8444`, `[::]` or a host name
 * @param clusterAddress the member's cluster address, e.g. `172.28.31.11:8443`
 * @returns null if neither has an IPv4 address
 */
export function getClientUrl(setting: string | null, clusterAddress: string): string | null {
  const [, host = '', port = '8443'] = /^(.*?)(?::(\d+))?$/.exec(setting ?? clusterAddress) ?? [];
  const isWildcard = ['', '0.0.0.0', '[::]'].includes(host);
  const isIpv4 = /^[\d.]+$/.test(host);
  let address = clusterAddress;
  // A wildcard listens on the host of the cluster address too, but with its own port.
  if (isWildcard) address = clusterAddress.replace(/\d+$/, port);
  else if (isIpv4) address = `${host}:${port}`;
  return /^[\d.]+:\d+$/.test(address) ? `https://${address}` : null;
}
