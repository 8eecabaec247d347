import { join } from 'node:path';
import { getCurrentDockerContext, readDockerContexts } from './contexts.ts';
import { readEndpoint, stripUrlPassword, type EngineEndpoint, type EndpointOptions } from './endpoint.ts';
import type { HostEnvironment } from '../../lib/host.ts';
import { listKnownSockets } from './known-sockets.ts';

/** An address at which an engine might listen. */
export interface EngineCandidate {
  readonly endpoint: EngineEndpoint;
  /** The endpoint as messages show it: the path of a socket, or e.g. `ssh://me@example.com`. */
  readonly displayAddress: string;
  readonly kind: 'docker' | 'podman';
  /**
   * The name of the engine target. For a program such as Docker Desktop, it is the name of the Docker context that the
   * program creates.
   */
  readonly targetName: string;
  /** Set if a variable or a Docker context has named the address. */
  readonly isChosen?: true;
}

/** The addresses to probe in order, and a message for each setting that cannot be used. */
export interface EngineCandidateList {
  readonly candidates: readonly EngineCandidate[];
  readonly settingErrors: readonly string[];
  /** Whether the user chose a specific engine, in which case no other may be used instead. */
  readonly isExplicit: boolean;
}

/** A candidate, or a message that says why the setting that names it cannot be used. */
type CandidateOrError = EngineCandidate | string;

/** The environment variables that name the address of the one engine to use. */
export const addressVariables = ['DOCKER_HOST', 'CONTAINER_HOST'] as const;

/** Returns those of the environment variables that are set and not empty. */
export const listSetVariables = ({ env }: HostEnvironment, names: readonly string[]): readonly string[] =>
  names.filter((name) => (env[name] ?? '') !== '');

const formatHint = 'must be unix://PATH, npipe://PATH, tcp://HOST:PORT or ssh://USER@HOST';

/**
 * Lists the addresses at which to look for a container engine, in order of preference: DOCKER_HOST, CONTAINER_HOST,
 * Docker's current context, then the default sockets. If DOCKER_HOST or CONTAINER_HOST is set, nothing else is tried.
 * QUORATE_ENGINE=docker|podman limits the search to one engine.
 */
export async function findEngineCandidates(host: HostEnvironment): Promise<EngineCandidateList> {
  const requestedKind = host.env['QUORATE_ENGINE'] ?? '';
  if (requestedKind !== '' && requestedKind !== 'docker' && requestedKind !== 'podman') {
    return {
      candidates: [],
      settingErrors: [`QUORATE_ENGINE=${requestedKind}: must be docker or podman`],
      isExplicit: true,
    };
  }
  const isAllowedKind = (kind: EngineCandidate['kind']) => requestedKind === '' || kind === requestedKind;
  for (const kind of ['docker', 'podman'] as const) {
    const candidateOrError = isAllowedKind(kind) ? await readCandidateFromVariable(host, kind) : null;
    if (candidateOrError !== null) return toSingleCandidate(candidateOrError);
  }
  const contextName = requestedKind === 'podman' ? null : await getCurrentDockerContext(host);
  const contextOrError = contextName === null ? null : await readCandidateFromContext(host, contextName);
  const isError = typeof contextOrError === 'string';
  const settingErrors = isError ? [contextOrError] : [];
  const contextCandidates = contextOrError === null || isError ? [] : [contextOrError];
  const withDuplicates = [...contextCandidates, ...listDefaultCandidates(host)];
  const candidates = withDuplicates.filter(({ displayAddress, kind }, index) => {
    const isFirstOccurrence = withDuplicates.findIndex((other) => other.displayAddress === displayAddress) === index;
    return isAllowedKind(kind) && isFirstOccurrence;
  });
  return { candidates, settingErrors, isExplicit: false };
}

/** Checks whether the user has selected an engine, with an environment variable or Docker's current context. */
export async function hasChosenEngine(host: HostEnvironment): Promise<boolean> {
  const hasVariable = listSetVariables(host, [...addressVariables, 'QUORATE_ENGINE']).length > 0;
  return hasVariable || (await getCurrentDockerContext(host)) !== null;
}

/**
 * Lists the addresses of one engine target. For `docker` and `podman` these are the address in their environment
 * variable, or else the default sockets of that kind. Any other name is a Docker context.
 */
export async function findTargetCandidates(host: HostEnvironment, targetName: string): Promise<EngineCandidateList> {
  if (targetName !== 'docker' && targetName !== 'podman')
    return toSingleCandidate(await readCandidateFromContext(host, targetName));
  const candidateOrError = await readCandidateFromVariable(host, targetName);
  if (candidateOrError !== null) return toSingleCandidate(candidateOrError);
  return {
    candidates: listDefaultCandidates(host).filter(({ kind }) => kind === targetName),
    settingErrors: [],
    isExplicit: true,
  };
}

/** Wraps the one address that the user chose, or the error of that setting. */
function toSingleCandidate(candidateOrError: CandidateOrError): EngineCandidateList {
  if (typeof candidateOrError === 'string')
    return { candidates: [], settingErrors: [candidateOrError], isExplicit: true };
  return { candidates: [candidateOrError], settingErrors: [], isExplicit: true };
}

/** Reads DOCKER_HOST or CONTAINER_HOST. Returns null if the variable is unset. */
async function readCandidateFromVariable(
  host: HostEnvironment,
  kind: EngineCandidate['kind'],
): Promise<CandidateOrError | null> {
  const { env } = host;
  const name = kind === 'docker' ? 'DOCKER_HOST' : 'CONTAINER_HOST';
  const url = env[name] ?? '';
  if (url === '') return null;
  const usesTls =
    kind === 'docker' && [env['DOCKER_TLS_VERIFY'], env['DOCKER_TLS']].some((value) => (value ?? '') !== '');
  const certificateFolder = usesTls ? (env['DOCKER_CERT_PATH'] ?? join(host.home, '.docker')) : undefined;
  const skipVerify = usesTls && (env['DOCKER_TLS_VERIFY'] ?? '') === '';
  const sshKey = kind === 'podman' ? env['CONTAINER_SSHKEY'] : undefined;
  return readCandidateFromUrl(
    url,
    name,
    { kind, targetName: kind },
    { certificateFolder, skipVerify, sshKeyPath: sshKey },
  );
}

/** Reads the address of a Docker context. */
async function readCandidateFromContext(host: HostEnvironment, name: string): Promise<CandidateOrError> {
  const context = (await readDockerContexts(host)).find((other) => other.name === name);
  if (context?.url === undefined) return `Docker context ${name}: has no endpoint`;
  return readCandidateFromUrl(context.url, `Docker context ${name}`, { kind: 'docker', targetName: name }, context);
}

/** Converts a URL into a candidate. @param settingName where the URL came from, for the error message */
async function readCandidateFromUrl(
  url: string,
  settingName: string,
  target: Pick<EngineCandidate, 'kind' | 'targetName'>,
  options: EndpointOptions,
): Promise<CandidateOrError> {
  const endpoint = await readEndpoint(url, options);
  if (endpoint === null) return `${settingName} ${stripUrlPassword(url)}: ${formatHint}`;
  const text = 'socketPath' in endpoint ? endpoint.socketPath : stripUrlPassword(url);
  return { endpoint, displayAddress: text, ...target, isChosen: true };
}

const listDefaultCandidates = (host: HostEnvironment): readonly EngineCandidate[] =>
  listKnownSockets(host).map(({ kind, targetName, path }) => ({
    endpoint: { socketPath: path },
    displayAddress: path,
    kind,
    targetName,
  }));
