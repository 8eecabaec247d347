import { statSync } from 'node:fs';
import { LabError } from '../../../shared/errors.ts';
import type { DockerAddress } from '../docker/address.ts';
import { DockerApi } from '../docker/api.ts';
import { readEngineFacts, type EngineFacts } from '../docker/health.ts';
import type { HostEnvironment } from '../../lib/host.ts';
import type { EngineCandidate } from './sockets.ts';
import { findRemoteDockerSocket, openSshTunnel } from './ssh-tunnel.ts';

/**
 * The result of a probe to which an engine has responded. A probe tests one *candidate*: an address at which an engine
 * might listen.
 */
export interface EngineProbeSuccess extends EngineFacts {
  /** The address of the engine, or of the local end of the SSH tunnel to it. */
  readonly address: DockerAddress;
  /** Closes the tunnel, if there is one. */
  close(): Promise<void>;
}

/** The result of a probe that has found no usable engine. */
export interface EngineProbeFailure extends Pick<EngineCandidate, 'displayAddress' | 'kind' | 'isChosen'> {
  /** `none`: no such file. `denied`: no permission. `silent`: unresponsive, or any other failure. */
  readonly outcome: 'none' | 'denied' | 'silent';
  /** The reason as shown in messages, e.g. `no such file`. */
  readonly reason: string;
  readonly fix?: string;
}

/**
 * Queries the engine at a candidate address, and returns its facts or the reason why it cannot be used. A socket or TCP
 * address is queried directly, and an SSH address through a tunnel. Takes at most 12 s, plus 10 s to log in when the
 * engine is behind SSH.
 */
export async function probeEngine(
  candidate: EngineCandidate,
  host: HostEnvironment,
): Promise<EngineProbeSuccess | EngineProbeFailure> {
  const { endpoint } = candidate;
  if (host.platform !== 'win32' && 'socketPath' in endpoint && isSocketMissing(endpoint.socketPath))
    return buildMissingSocketFailure(candidate);
  if (!('ssh' in endpoint)) return queryEngine(candidate, endpoint, /* closeTunnel */ () => Promise.resolve());
  const { ssh } = endpoint;
  if (host.platform === 'win32')
    return {
      ...candidate,
      outcome: 'silent',
      reason: 'SSH to an engine is not supported on Windows. Use tcp:// with TLS',
    };
  try {
    const tunnel = await openSshTunnel(ssh, host.env);
    const result = await queryEngine(candidate, { socketPath: tunnel.socketPath }, () => tunnel.close());
    const hasResponded = !isFailure(result);
    const isSocketExplicit = ssh.socketPath !== undefined;
    if (hasResponded || isSocketExplicit) return result;
    // Nothing responds on Docker's standard socket, so find out which one the remote CLI uses and try that.
    const socketPath = await findRemoteDockerSocket(ssh, host.env);
    return socketPath === null
      ? result
      : await probeEngine({ ...candidate, endpoint: { ssh: { ...ssh, socketPath } } }, host);
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    const reason = [error.message, error.detail].filter(Boolean).join(' ');
    return { ...candidate, outcome: 'silent', reason, ...(error.fix === undefined ? {} : { fix: error.fix }) };
  }
}

const isFailure = (result: EngineProbeSuccess | EngineProbeFailure): boolean => 'outcome' in result;

const buildMissingSocketFailure = (candidate: EngineCandidate): EngineProbeFailure => ({
  ...candidate,
  outcome: 'none',
  reason: 'no such file',
});

/**
 * Checks whether a socket file is absent. Most default sockets are, and sending a request to each would slow down every
 * command.
 */
function isSocketMissing(path: string): boolean {
  try {
    return statSync(path, { throwIfNoEntry: false }) === undefined;
  } catch {
    // Leave other errors to the request, which reports them.
    return false;
  }
}

/**
 * Reads the engine's version and other facts. On failure, it closes the tunnel and classifies the error. On success,
 * the caller must close the tunnel.
 */
async function queryEngine(
  candidate: EngineCandidate,
  address: DockerAddress,
  closeTunnel: () => Promise<void>,
): Promise<EngineProbeSuccess | EngineProbeFailure> {
  const api = new DockerApi(address);
  try {
    return {
      ...(await readEngineFacts(api, {
        triedAddresses: [`${candidate.displayAddress}: responds`],
        isLocal: isLocalCandidate(candidate),
      })),
      address,
      close: closeTunnel,
    };
  } catch (error) {
    await closeTunnel();
    if (!(error instanceof LabError)) throw error;
    if (error.code === 'engine/denied') return { ...candidate, outcome: 'denied', reason: 'permission denied' };
    const code = (error.cause as NodeJS.ErrnoException | undefined)?.code;
    if (code === 'ENOENT' || code === 'ENOTDIR') return buildMissingSocketFailure(candidate);
    return { ...candidate, outcome: 'silent', reason: describeFailure(code, error) };
  } finally {
    api.close();
  }
}

/** Checks whether a candidate is on this machine, which is the case if it has a socket path. */
export const isLocalCandidate = ({ endpoint }: Pick<EngineCandidate, 'endpoint'>): boolean => 'socketPath' in endpoint;

function describeFailure(code: string | undefined, error: LabError): string {
  if (code === 'ECONNREFUSED') return 'connection refused';
  // Other errors have their own text, e.g. if TLS rejects the engine's certificate.
  return code === undefined || code === 'ABORT_ERR' ? 'no response within 6 s' : (error.detail ?? code);
}
