import { LabError } from '../../../shared/errors.ts';
import type { EngineHealth } from '../../../shared/model/engine.ts';
import { createDockerEngine } from '../docker/docker.ts';
import { dockerCommand, proxyArguments } from './contexts.ts';
import { explainFailure } from './explain-failure.ts';
import { hasProgram, thisHost, type Host } from '../../lib/host.ts';
import type { Detected, EngineTarget } from '../target.ts';
import { hasUsedPodman, startPodmanService } from './podman-service.ts';
import { isLocal, probe, type Answer, type Failure } from './probe.ts';
import { findSockets, socketsAt, type Candidate, type Candidates } from './sockets.ts';

/**
 * Searches for an engine. All sockets of `findSockets` are tried at once, and the first in their order that responds
 * within 6 s is used. If none does and Podman is installed (Linux), its service is started as a child of this process.
 * Does not throw if there is no engine.
 */
export async function detectEngine(host: Host = thisHost()): Promise<Detected> {
  const found = await findSockets(host);
  return search(host, found, !found.named && host.env['QUORATE_ENGINE'] !== 'docker');
}

/** A target that is a container engine: `docker`, `podman`, or the name of a Docker context. */
export function containerTarget(host: Host, name: string): EngineTarget & { connect(): Promise<Detected> } {
  const connect = async () => search(host, await socketsAt(host, name), name === 'podman');
  return { name, title: titleOf(name), connect, ...(name === 'podman' ? { look: () => lookAtPodman(host) } : {}) };
}

/** Only looking must not set up Podman for somebody who merely has it installed. */
async function lookAtPodman(host: Host): Promise<EngineHealth> {
  const sockets = await socketsAt(host, 'podman');
  const isUnused = host.platform === 'linux' && (await hasProgram(host, 'podman')) && !(await hasUsedPodman(host));
  const { health, close } = await search(host, sockets, !isUnused);
  await close();
  if (!isUnused || health.state === 'ready') return health;
  const message =
    'Podman is installed, but you have not used it yet. To set it up and check it: `QUORATE_ENGINE=podman quorate doctor`';
  return { ...health, state: 'stopped', engine: 'podman', message, fix: '' };
}

function titleOf(place: string): string {
  const titles: Readonly<Record<string, string>> = { docker: 'Docker', podman: 'Podman' };
  return titles[place] ?? `Docker context ${place}`;
}

async function search(host: Host, { candidates, refused }: Candidates, canStartPodman: boolean): Promise<Detected> {
  const failures: Failure[] = [];
  const answers = await Promise.all(
    candidates.map(async (candidate) => ({ candidate, answer: await probe(candidate, host) })),
  );
  const engines = new Map<string, Detected>();
  for (const { candidate, answer } of answers) {
    if ('outcome' in answer) failures.push(answer);
    else if (engines.has(answer.identity)) await answer.close();
    else engines.set(answer.identity, await found(host, candidate, answer, [...refused, ...describe(failures)]));
  }
  const [first, ...others] = engines.values();
  if (first !== undefined) return others.length === 0 ? first : { ...first, others };
  if (canStartPodman && host.platform === 'linux' && (await hasProgram(host, 'podman'))) {
    const started = await startPodman(host, [...refused, ...describe(failures)]);
    if (!('outcome' in started)) return started;
    failures.push(started);
  }
  return { health: await explainFailure(host, failures, refused), engine: null, close: () => Promise.resolve() };
}

/** The error for a call that needs an engine while there is none. */
export function notReady(health: EngineHealth): LabError {
  return new LabError(health.state === 'denied' ? 'engine/denied' : 'engine/unreachable', health.message, {
    ...(health.fix === '' ? {} : { fix: `\`${health.fix}\`` }),
    ...(health.tried.length === 0 ? {} : { detail: health.tried.join('\n') }),
  });
}

async function found(
  host: Host,
  candidate: Candidate,
  { health, lacks, identity, apiVersion, address, ...connection }: Answer,
  tried: readonly string[],
): Promise<Detected> {
  // Podman can be behind a Docker socket (package podman-docker), so the engine itself is asked which one it is.
  const kind = health.engine === 'podman' ? 'podman' : 'docker';
  const cli = kind === 'podman' ? kind : await dockerCommand(host, candidate.text, candidate.place);
  const engine = createDockerEngine({
    address,
    text: candidate.text,
    kind,
    cli,
    isLocal: isLocal(candidate),
    service: { version: apiVersion },
    lacks,
    buildArguments: () => proxyArguments(host, candidate.text),
  });
  const close = () => {
    engine.close();
    return connection.close();
  };
  const name = candidate.place === 'docker' ? kind : candidate.place;
  return {
    engine,
    health: { ...health, tried: [...tried, ...health.tried] },
    close,
    target: { name, title: titleOf(name) },
    identity,
    again: () => search(host, { candidates: [candidate], refused: [], named: true }, false),
  };
}

async function startPodman(host: Host, tried: readonly string[]): Promise<Detected | Failure> {
  const own = { kind: 'podman', place: 'podman', text: 'podman system service' } as const;
  try {
    const service = await startPodmanService(host.env);
    const candidate = { ...own, endpoint: { socketPath: service.socketPath } };
    let answer = await probe(candidate, host);
    // On a busy machine, a service that has just started can miss the first deadline.
    if ('outcome' in answer && answer.outcome === 'silent') answer = await probe(candidate, host);
    if ('outcome' in answer) {
      await service.close();
      return answer;
    }
    const detected = await found(host, candidate, answer, tried);
    const again = async () => search(host, await socketsAt(host, 'podman'), true);
    return { ...detected, again, close: () => detected.close().then(() => service.close()) };
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    const reason = [error.message, error.detail].filter(Boolean).join(' ');
    return { ...own, outcome: 'silent', reason };
  }
}

function describe(failures: readonly Failure[]): readonly string[] {
  return failures.map(({ text, reason }) => `${text}: ${reason}`);
}
