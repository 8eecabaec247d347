import { LabError } from '../../../shared/errors.ts';
import type { EngineHealth } from '../../../shared/model/engine.ts';
import { createDockerEngine } from '../docker/docker.ts';
import { getDockerCliCommand, readProxyBuildArguments } from './contexts.ts';
import { explainDiscoveryFailure } from './explain-failure.ts';
import { hasProgram, thisHost, type HostEnvironment } from '../../lib/host.ts';
import type { DetectedEngine, EngineTarget } from '../target.ts';
import { hasUsedPodman, startPodmanService } from './podman-service.ts';
import {
  isLocalCandidate,
  probeEngine,
  probeEngines,
  type EngineProbeSuccess,
  type EngineProbeFailure,
} from './probe.ts';
import {
  addressVariables,
  findEngineCandidates,
  findTargetCandidates,
  listSetVariables,
  type EngineCandidate,
  type EngineCandidateList,
} from './sockets.ts';

/**
 * Discovers the default container engine. Probes all candidates (addresses at which an engine might listen)
 * concurrently, and uses the first in list order that responds in time. If none responds and Podman is installed
 * (Linux), starts its API service as a child process, unless the user has chosen a specific engine or set
 * `QUORATE_ENGINE=docker`. Does not throw if there is no engine.
 */
export async function detectEngine(host: HostEnvironment = thisHost()): Promise<DetectedEngine> {
  const candidates = await findEngineCandidates(host);
  const canStartPodman = !candidates.isExplicit && host.env['QUORATE_ENGINE'] !== 'docker';
  return probeCandidates(host, candidates, canStartPodman);
}

/** Creates the target for a container engine: `docker`, `podman`, or the name of a Docker context. */
export function createContainerTarget(
  host: HostEnvironment,
  name: string,
): EngineTarget & { connect(): Promise<DetectedEngine> } {
  const canStartPodman = name === 'podman';
  const connect = async () => probeCandidates(host, await findTargetCandidates(host, name), canStartPodman);
  return {
    name,
    title: getTargetTitle(name),
    connect,
    isOverridden: listSetVariables(host, addressVariables).length > 0,
    ...(name === 'podman' ? { checkHealth: () => checkPodmanHealth(host) } : {}),
  };
}

/**
 * Checks Podman's health. Does not start its service if the user has never run Podman, since that would initialise its
 * storage.
 */
async function checkPodmanHealth(host: HostEnvironment): Promise<EngineHealth> {
  const candidates = await findTargetCandidates(host, 'podman');
  const isInstalledButUnused =
    host.platform === 'linux' && (await hasProgram(host, 'podman')) && !(await hasUsedPodman(host));
  const { health, close } = await probeCandidates(host, candidates, /* canStartPodman */ !isInstalledButUnused);
  await close();
  if (!isInstalledButUnused || health.state === 'ready') return health;
  const message =
    'Podman is installed, but you have not used it yet. To set it up and check it: `QUORATE_ENGINE=podman quorate doctor`';
  return { ...health, state: 'stopped', engine: 'podman', message, fix: '' };
}

function getTargetTitle(targetName: string): string {
  const titles: Readonly<Record<string, string>> = { docker: 'Docker', podman: 'Podman' };
  return titles[targetName] ?? `Docker context ${targetName}`;
}

/**
 * Probes all candidates, and returns the first of these results that applies:
 * 1. The first engine that responds, with any further engines in `otherEngines`. Candidates with the same `identity`
 *    count as one engine.
 * 2. Podman, if its service may be started and then responds.
 * 3. No engine, with a health report that explains the failures.
 */
async function probeCandidates(
  host: HostEnvironment,
  { candidates, settingErrors }: EngineCandidateList,
  canStartPodman: boolean,
): Promise<DetectedEngine> {
  const failures: EngineProbeFailure[] = [];
  const results = await probeEngines(candidates, host);
  const enginesByIdentity = new Map<string, DetectedEngine>();
  for (const { candidate, result } of results) {
    if (isProbeFailure(result)) failures.push(result);
    else if (enginesByIdentity.has(result.identity)) await result.close();
    else
      enginesByIdentity.set(
        result.identity,
        await createDetectedEngine(host, candidate, result, [...settingErrors, ...describeFailures(failures)]),
      );
  }
  const [first, ...others] = enginesByIdentity.values();
  if (first !== undefined) return others.length === 0 ? first : { ...first, otherEngines: others };
  if (canStartPodman && host.platform === 'linux' && (await hasProgram(host, 'podman'))) {
    const podmanResult = await startPodman(host, [...settingErrors, ...describeFailures(failures)]);
    if (!isProbeFailure(podmanResult)) return podmanResult;
    failures.push(podmanResult);
  }
  return {
    health: await explainDiscoveryFailure(host, failures, settingErrors),
    engine: null,
    close: () => Promise.resolve(),
  };
}

/** Creates the error for a call that needs an engine while none is ready. */
export function createNotReadyError(health: EngineHealth): LabError {
  return new LabError(health.state === 'denied' ? 'engine/denied' : 'engine/unreachable', health.message, {
    ...(health.fix === '' ? {} : { fix: `\`${health.fix}\`` }),
    ...(health.tried.length === 0 ? {} : { detail: health.tried.join('\n') }),
  });
}

/**
 * Creates the engine client for a candidate that responded.
 * @param earlierFailures one line for each setting or candidate that failed before this one
 */
async function createDetectedEngine(
  host: HostEnvironment,
  candidate: EngineCandidate,
  { address, preflightStore, close: closeConnection, ...facts }: EngineProbeSuccess,
  earlierFailures: readonly string[],
): Promise<DetectedEngine> {
  const { health, identity, apiVersion } = facts;
  // Podman can be behind a Docker socket (package podman-docker), so the kind is taken from the engine's own response.
  const kind = health.engine === 'podman' ? 'podman' : 'docker';
  const cli =
    kind === 'podman' ? 'podman' : await getDockerCliCommand(host, candidate.displayAddress, candidate.targetName);
  const engine = createDockerEngine({
    address,
    addressText: candidate.displayAddress,
    kind,
    cli,
    isLocal: isLocalCandidate(candidate),
    service: { version: apiVersion },
    facts,
    preflightStore,
    readBuildArguments: () => readProxyBuildArguments(host, candidate.displayAddress),
  });
  const close = () => {
    engine.close();
    return closeConnection();
  };
  // The target `docker` is renamed to `podman` if that is what responded.
  const name = candidate.targetName === 'docker' ? kind : candidate.targetName;
  return {
    engine,
    health: { ...health, tried: [...earlierFailures, ...health.tried] },
    close,
    target: { name, title: getTargetTitle(name) },
    identity,
    redetect: () =>
      probeCandidates(
        host,
        { candidates: [candidate], settingErrors: [], isExplicit: true },
        /* canStartPodman */ false,
      ),
  };
}

/** Starts Podman's API service as a child process and connects to it. */
async function startPodman(
  host: HostEnvironment,
  earlierFailures: readonly string[],
): Promise<DetectedEngine | EngineProbeFailure> {
  const childService = { kind: 'podman', targetName: 'podman', displayAddress: 'podman system service' } as const;
  try {
    const service = await startPodmanService(host.env);
    const candidate = { ...childService, endpoint: { socketPath: service.socketPath } };
    const result = await probeEngine(candidate, host);
    if (isProbeFailure(result)) {
      await service.close();
      return result;
    }
    const detected = await createDetectedEngine(host, candidate, result, earlierFailures);
    const redetect = async () =>
      probeCandidates(host, await findTargetCandidates(host, 'podman'), /* canStartPodman */ true);
    return { ...detected, redetect, close: () => detected.close().then(() => service.close()) };
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    const reason = [error.message, error.detail].filter(Boolean).join(' ');
    return { ...childService, outcome: 'silent', reason };
  }
}

function isProbeFailure(
  result: EngineProbeSuccess | DetectedEngine | EngineProbeFailure,
): result is EngineProbeFailure {
  return 'outcome' in result;
}

function describeFailures(failures: readonly EngineProbeFailure[]): readonly string[] {
  return failures.map(({ displayAddress, reason }) => `${displayAddress}: ${reason}`);
}
