import { statSync } from 'node:fs';
import { LabError } from '../../../shared/errors.ts';
import type { DockerAddress } from '../docker/address.ts';
import { DockerApi } from '../docker/api.ts';
import { readEngine, type EngineFacts } from '../docker/health.ts';
import type { Host } from '../../lib/host.ts';
import type { Candidate } from './sockets.ts';
import { askForSocket, openTunnel } from './ssh-tunnel.ts';

/** An engine that responded. */
export interface Answer extends EngineFacts {
  /** The engine's own, or that of the tunnel to it. */
  readonly address: DockerAddress;
  /** Closes the tunnel, if there is one. */
  close(): Promise<void>;
}

/** A candidate that did not lead to an engine. */
export interface Failure extends Pick<Candidate, 'text' | 'kind'> {
  /** `none`: no such file. `denied`: no permission. `silent`: something is there, but nothing responds. */
  readonly outcome: 'none' | 'denied' | 'silent';
  /** For a message, e.g. `no such file`. */
  readonly reason: string;
  readonly fix?: string;
}

/** The engine at an address, or why it cannot be used. Takes at most 12 s, and through SSH 10 s more to log in. */
export async function probe(candidate: Candidate, host: Host): Promise<Answer | Failure> {
  const { endpoint } = candidate;
  if (host.platform !== 'win32' && 'socketPath' in endpoint && isMissing(endpoint.socketPath)) return none(candidate);
  if (!('ssh' in endpoint)) return ask(candidate, endpoint, () => Promise.resolve());
  const { ssh } = endpoint;
  if (host.platform === 'win32')
    return {
      ...candidate,
      outcome: 'silent',
      reason: 'SSH to an engine is not supported on Windows. Use tcp:// with TLS',
    };
  try {
    const tunnel = await openTunnel(ssh, host.env);
    const answer = await ask(candidate, { socketPath: tunnel.socketPath }, () => tunnel.close());
    if (!('outcome' in answer) || ssh.socketPath !== undefined) return answer;
    const socketPath = await askForSocket(ssh, host.env);
    return socketPath === null
      ? answer
      : await probe({ ...candidate, endpoint: { ssh: { ...ssh, socketPath } } }, host);
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    const reason = [error.message, error.detail].filter(Boolean).join(' ');
    return { ...candidate, outcome: 'silent', reason, ...(error.fix === undefined ? {} : { fix: error.fix }) };
  }
}

const none = (candidate: Candidate): Failure => ({ ...candidate, outcome: 'none', reason: 'no such file' });

/** Most known sockets are, and a request to each would delay every command. */
function isMissing(path: string): boolean {
  try {
    return statSync(path, { throwIfNoEntry: false }) === undefined;
  } catch {
    // The request reports why.
    return false;
  }
}

async function ask(
  candidate: Candidate,
  address: DockerAddress,
  close: () => Promise<void>,
): Promise<Answer | Failure> {
  const api = new DockerApi(address);
  try {
    return {
      ...(await readEngine(api, { tried: [`${candidate.text}: responds`], isLocal: isLocal(candidate) })),
      address,
      close,
    };
  } catch (error) {
    await close();
    if (!(error instanceof LabError)) throw error;
    if (error.code === 'engine/denied') return { ...candidate, outcome: 'denied', reason: 'permission denied' };
    const code = (error.cause as NodeJS.ErrnoException | undefined)?.code;
    if (code === 'ENOENT' || code === 'ENOTDIR') return none(candidate);
    return { ...candidate, outcome: 'silent', reason: reasonOf(code, error) };
  } finally {
    api.close();
  }
}

/** False for an engine on another machine. Those on this machine have a socket. */
export const isLocal = ({ endpoint }: Pick<Candidate, 'endpoint'>): boolean => 'socketPath' in endpoint;

function reasonOf(code: string | undefined, error: LabError): string {
  if (code === 'ECONNREFUSED') return 'connection refused';
  // E.g. of TLS: the certificate of the engine is not accepted.
  return code === undefined || code === 'ABORT_ERR' ? 'no response within 6 s' : (error.detail ?? code);
}
