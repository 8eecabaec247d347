import { statSync } from 'node:fs';
import { LabError } from '../../../shared/errors.ts';
import type { DockerAddress } from '../docker/address.ts';
import { DockerApi } from '../docker/api.ts';
import { getResponseTimeoutMs, readEngineFacts, type EngineFacts } from '../docker/health.ts';
import { PreflightStore } from '../docker/preflight/store.ts';
import type { HostEnvironment } from '../../lib/host.ts';
import { getStateFolder } from '../../lib/user-folders.ts';
import type { EngineCandidate } from './sockets.ts';
import { findRemoteDockerSocket, openSshTunnel } from './ssh-tunnel.ts';

/**
 * The result of a probe to which an engine has responded. A probe tests one *candidate*: an address at which an engine
 * might listen.
 */
export interface EngineProbeSuccess extends EngineFacts {
  /** The address of the engine, or of the local end of the SSH tunnel to it. */
  readonly address: DockerAddress;
  readonly preflightStore: PreflightStore;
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

/** How long a candidate may take to respond if an earlier one has responded already. */
const furtherEngineTimeoutMs = 6000;

/**
 * Probes candidates concurrently, and returns their results in the same order. Once one has responded, the later ones
 * get no time to wake up, because a socket that hangs would delay every command.
 */
export async function probeEngines(
  candidates: readonly EngineCandidate[],
  host: HostEnvironment,
): Promise<readonly { candidate: EngineCandidate; result: EngineProbeSuccess | EngineProbeFailure }[]> {
  const aborts = candidates.map(() => new AbortController());
  const timers: NodeJS.Timeout[] = [];
  const probing = candidates.map(async (candidate, index) => {
    const result = await probeEngine(candidate, host, aborts[index]?.signal);
    const abortLaterProbes = () => aborts.slice(index + 1).forEach((abort) => abort.abort());
    if (!isFailure(result)) timers.push(setTimeout(abortLaterProbes, furtherEngineTimeoutMs));
    return { candidate, result };
  });
  return Promise.all(probing).finally(() => timers.forEach(clearTimeout));
}

/**
 * Queries the engine at a candidate address, and returns its facts or the reason why it cannot be used. A socket or TCP
 * address is queried directly, and an SSH address through a tunnel. Takes at most 30 s.
 * @param signal ends the wait for a direct connection early
 */
export async function probeEngine(
  candidate: EngineCandidate,
  host: HostEnvironment,
  signal?: AbortSignal,
): Promise<EngineProbeSuccess | EngineProbeFailure> {
  const { endpoint } = candidate;
  if (host.platform !== 'win32' && 'socketPath' in endpoint && isSocketMissing(endpoint.socketPath))
    return buildMissingSocketFailure(candidate);
  if (!('ssh' in endpoint))
    return queryEngine(candidate, host, endpoint, /* closeTunnel */ () => Promise.resolve(), signal);
  const { ssh } = endpoint;
  if (host.platform === 'win32')
    return {
      ...candidate,
      outcome: 'silent',
      reason: 'SSH to an engine is not supported on Windows. Use tcp:// with TLS',
    };
  try {
    const tunnel = await openSshTunnel(ssh, host.env);
    const result = await queryEngine(candidate, host, { socketPath: tunnel.socketPath }, () => tunnel.close());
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
  host: HostEnvironment,
  address: DockerAddress,
  closeTunnel: () => Promise<void>,
  signal?: AbortSignal,
): Promise<EngineProbeSuccess | EngineProbeFailure> {
  const api = new DockerApi(address);
  const preflightStore = new PreflightStore(getStateFolder(host));
  try {
    return {
      ...(await readEngineFacts(api, {
        triedAddresses: [`${candidate.displayAddress}: responds`],
        isLocal: isLocalCandidate(candidate),
        preflightStore,
        ...(signal && { signal }),
      })),
      address,
      preflightStore,
      close: closeTunnel,
    };
  } catch (error) {
    await closeTunnel();
    if (!(error instanceof LabError)) throw error;
    if (error.code === 'engine/denied') return { ...candidate, outcome: 'denied', reason: 'permission denied' };
    const code = (error.cause as NodeJS.ErrnoException | undefined)?.code;
    if (code === 'ENOENT' || code === 'ENOTDIR') return buildMissingSocketFailure(candidate);
    const timeoutMs = signal?.aborted ? furtherEngineTimeoutMs : getResponseTimeoutMs(isLocalCandidate(candidate));
    return { ...candidate, outcome: 'silent', reason: describeFailure(code, error, timeoutMs) };
  } finally {
    api.close();
  }
}

/** Checks whether a candidate is on this machine, which is the case if it has a socket path. */
export const isLocalCandidate = ({ endpoint }: Pick<EngineCandidate, 'endpoint'>): boolean => 'socketPath' in endpoint;

function describeFailure(code: string | undefined, error: LabError, timeoutMs: number): string {
  if (code === 'ECONNREFUSED') return 'connection refused';
  // Other errors have their own text, e.g. if TLS rejects the engine's certificate.
  return code === undefined || code === 'ABORT_ERR'
    ? `no response within ${timeoutMs / 1000} s`
    : (error.detail ?? code);
}
