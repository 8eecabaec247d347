import { X509Certificate } from 'node:crypto';
import { connect, createSecureContext, type SecureContext, type TLSSocket } from 'node:tls';
import { LabError, type ErrorReason } from '../../../../shared/errors.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';
import { readFile } from '../../../engines/nodes/read-file.ts';
import type { Attempt } from '../../../core/observers/client-probe.ts';
import { askOver, type Question } from './ask-daemon.ts';
import type { LxdSources } from './sources.ts';
import { withoutPath } from '../../../engines/nodes/byte-stream.ts';
import { unverified } from '../../../lib/unverified.ts';

/**
 * The daemon runs `DELETE FROM warnings` for this UUID in a transaction on the leader, which takes the write lock. No
 * warning has it, so the transaction is rolled back (`warningDelete` of LXD 5.0 and Incus 6.0). Creating a profile that
 * exists would only read.
 */
const write = { method: 'DELETE', path: '/1.0/warnings/00000000-0000-0000-0000-000000000000' } as const;

/**
 * A request takes up to this many times as long as the TLS handshake, because each step of a transaction is a round
 * trip to the leader.
 */
const roundTrips = 10;

/**
 * Tries a write over HTTPS as a remote `lxc` does, with the certificate of the client's node, which the cluster trusts
 * as that of a member.
 * @throws LabError 'source/unreadable' with the daemon's error, 'source/silent' if it is not reached
 */
export const tryWrite = (attempt: Way, sources: LxdSources): Promise<void> => send(attempt, sources, write);

/** The same with a request that the daemon answers without its database. */
export const tryToReach = (attempt: Way, sources: LxdSources): Promise<void> => send(attempt, sources, { path: '/' });

type Way = Pick<Attempt, 'sockets' | 'address' | 'timeout'>;

async function send(attempt: Way, sources: LxdSources, request: Omit<Question, 'timeout'>): Promise<void> {
  const { sockets, timeout } = attempt;
  const read = async (path: string) => {
    const content = await readFile(sockets, `file:${path}`, timeout);
    if (content === null) throw new LabError('source/silent', `${path} does not exist`);
    return content;
  };
  const [cert, key, cluster] = await Promise.all([
    read(sources.certificate),
    read(sources.key),
    read(sources.clusterCertificate),
  ]);
  const startedAt = performance.now();
  const socket = await shakeHands(attempt, { cert, key, cluster });
  try {
    const seconds = Math.round((timeout + roundTrips * (performance.now() - startedAt)) / 1000);
    await askOver(() => socket, { ...request, timeout: seconds * 1000 });
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    if (error.detail === '404') return;
    // The limit varies, and a changed text would be news each time.
    if (error.reason === 'no-response') throw new LabError('source/silent', 'The request got no response');
    throw error;
  } finally {
    socket.destroy();
  }
}

type Files = Readonly<Record<'cert' | 'key' | 'cluster', Buffer>>;

interface Login {
  readonly text: string;
  readonly secureContext: SecureContext;
  /** The cluster's certificate. */
  readonly known: Buffer;
}

const logins = new WeakMap<Way['sockets'], Login>();

/** Parsing takes half as long as a handshake, so it is only repeated when the files of a node have changed. */
function loginOf(sockets: Way['sockets'], { cert, key, cluster }: Files): Login {
  const text = [cert, key, cluster].join('\0');
  const last = logins.get(sockets);
  if (last?.text === text) return last;
  const login = {
    text,
    known: new X509Certificate(cluster).raw,
    secureContext: createSecureContext({ cert, key, ...unverified }),
  };
  logins.set(sockets, login);
  return login;
}

/** Like `lxc`, it accepts exactly the certificate that it knows for the cluster. */
function shakeHands({ sockets, address, timeout }: Way, files: Files): Promise<TLSSocket> {
  const path = `peer:tcp:${address.replace('https://', '')} ${Math.ceil(timeout / 1000)}`;
  const carrier = sockets.stream(path);
  return new Promise((resolve, reject) => {
    const fail = (error: unknown, reason?: ErrorReason) => {
      stopTimer();
      carrier.destroy();
      const text = error instanceof Error ? error.message : String(error);
      reject(error instanceof LabError ? withoutPath(error) : new LabError('source/silent', text, { reason }));
    };
    const stopTimer = nodeTimers.after(timeout, () => fail('Connection timed out', 'no-response'));
    carrier.on('error', fail);
    try {
      const { known, secureContext } = loginOf(sockets, files);
      const socket = connect({ socket: carrier, secureContext, ...unverified }, () => {
        stopTimer();
        if (socket.getPeerX509Certificate()?.raw.equals(known) === true) resolve(socket);
        else fail("The server's certificate is not that of the cluster", 'other-certificate');
      });
      socket.on('error', fail).on('close', () => carrier.destroy());
    } catch (error) {
      // The files are not a certificate and its key.
      fail(error);
    }
  });
}

/**
 * Where clients reach a member. It serves them at its cluster address too, which is used if the setting names no single
 * IPv4 address.
 * @param setting `core.https_address`, e.g. `172.28.32.11:8443`, `:8444`, `[::]` or a host name
 * @param own its cluster address, e.g. `172.28.31.11:8443`
 * @returns null if neither has an IPv4 address
 */
export function clientUrl(setting: string | null, own: string): string | null {
  const [, host = '', port = '8443'] = /^(.*?)(?::(\d+))?$/.exec(setting ?? own) ?? [];
  const isAny = ['', '0.0.0.0', '[::]'].includes(host);
  const address = isAny ? own.replace(/\d+$/, port) : /^[\d.]+$/.test(host) ? `${host}:${port}` : own;
  return /^[\d.]+:\d+$/.test(address) ? `https://${address}` : null;
}
