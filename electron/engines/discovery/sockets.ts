import { join } from 'node:path';
import { currentContext, readContexts } from './contexts.ts';
import { readEndpoint, withoutPassword, type Endpoint, type EndpointOptions } from './endpoint.ts';
import type { Host } from '../../lib/host.ts';
import { knownSockets } from './known-sockets.ts';

/** An address at which an engine might listen. */
export interface Candidate {
  readonly endpoint: Endpoint;
  /** The endpoint for messages: the path of a socket, or e.g. `ssh://me@far`. */
  readonly text: string;
  readonly kind: 'docker' | 'podman';
  /** The `EngineTarget.name`. For desktop programs, this is the name of the Docker context that they create. */
  readonly place: string;
}

/** The addresses to probe, in order, and in `refused` one message for each setting that cannot be used. */
export interface Candidates {
  readonly candidates: readonly Candidate[];
  readonly refused: readonly string[];
  /** Whether the user chose a specific engine, in which case no other may be used instead. */
  readonly named: boolean;
}

const formatHint = 'must be unix://PATH, npipe://PATH, tcp://HOST:PORT or ssh://USER@HOST';

/**
 * Lists the addresses at which to look for a container engine, in order of preference: DOCKER_HOST, CONTAINER_HOST,
 * Docker's current context, then the default sockets. If DOCKER_HOST or CONTAINER_HOST is set, nothing else is tried.
 * QUORATE_ENGINE=docker|podman limits the search to one engine.
 */
export async function findSockets(host: Host): Promise<Candidates> {
  const requestedKind = host.env['QUORATE_ENGINE'] ?? '';
  if (requestedKind !== '' && requestedKind !== 'docker' && requestedKind !== 'podman') {
    return { candidates: [], refused: [`QUORATE_ENGINE=${requestedKind}: must be docker or podman`], named: true };
  }
  for (const kind of ['docker', 'podman'] as const) {
    const found = requestedKind === '' || kind === requestedKind ? await fromVariable(host, kind) : null;
    if (found !== null) return toSingleCandidate(found);
  }
  const name = requestedKind === 'podman' ? null : await currentContext(host);
  const context = name === null ? null : await fromContext(host, name);
  const refused = typeof context === 'string' ? [context] : [];
  const withDuplicates = [
    ...(context === null || typeof context === 'string' ? [] : [context]),
    ...defaultSockets(host),
  ];
  const candidates = withDuplicates.filter(
    ({ text, kind }, index) =>
      (requestedKind === '' || kind === requestedKind) &&
      withDuplicates.findIndex((one) => one.text === text) === index,
  );
  return { candidates, refused, named: false };
}

/** Checks whether the user has selected an engine, with an environment variable or Docker's current context. */
export async function hasChosenEngine(host: Host): Promise<boolean> {
  const isSet = (name: string) => (host.env[name] ?? '') !== '';
  return ['DOCKER_HOST', 'CONTAINER_HOST', 'QUORATE_ENGINE'].some(isSet) || (await currentContext(host)) !== null;
}

/**
 * Lists the addresses of one engine target. For `docker` and `podman` these are the address in their environment
 * variable, or else the default sockets of that kind. Any other name is a Docker context.
 */
export async function socketsAt(host: Host, targetName: string): Promise<Candidates> {
  if (targetName !== 'docker' && targetName !== 'podman') return toSingleCandidate(await fromContext(host, targetName));
  const found = await fromVariable(host, targetName);
  if (found !== null) return toSingleCandidate(found);
  return { candidates: defaultSockets(host).filter(({ kind }) => kind === targetName), refused: [], named: true };
}

/**
 * Wraps the one address that the user chose.
 * @param found a candidate, or the message that says why the setting is unusable
 */
function toSingleCandidate(found: Candidate | string): Candidates {
  if (typeof found === 'string') return { candidates: [], refused: [found], named: true };
  return { candidates: [found], refused: [], named: true };
}

/** Reads DOCKER_HOST or CONTAINER_HOST. Returns null if it is unset, and a message if it is invalid. */
async function fromVariable(host: Host, kind: Candidate['kind']): Promise<Candidate | string | null> {
  const { env } = host;
  const name = kind === 'docker' ? 'DOCKER_HOST' : 'CONTAINER_HOST';
  const url = env[name] ?? '';
  if (url === '') return null;
  const usesTls =
    kind === 'docker' && [env['DOCKER_TLS_VERIFY'], env['DOCKER_TLS']].some((value) => (value ?? '') !== '');
  const certificates = usesTls ? (env['DOCKER_CERT_PATH'] ?? join(host.home, '.docker')) : undefined;
  const skipVerify = usesTls && (env['DOCKER_TLS_VERIFY'] ?? '') === '';
  const sshKey = kind === 'podman' ? env['CONTAINER_SSHKEY'] : undefined;
  return fromUrl(url, name, { kind, place: kind }, { certificates, skipVerify, sshKey });
}

async function fromContext(host: Host, name: string): Promise<Candidate | string> {
  const context = (await readContexts(host)).find((one) => one.name === name);
  if (context?.url === undefined) return `Docker context ${name}: has no endpoint`;
  return fromUrl(context.url, `Docker context ${name}`, { kind: 'docker', place: name }, context);
}

async function fromUrl(
  url: string,
  source: string,
  target: Pick<Candidate, 'kind' | 'place'>,
  options: EndpointOptions,
): Promise<Candidate | string> {
  const endpoint = await readEndpoint(url, options);
  if (endpoint === null) return `${source} ${withoutPassword(url)}: ${formatHint}`;
  const text = 'socketPath' in endpoint ? endpoint.socketPath : withoutPassword(url);
  return { endpoint, text, ...target };
}

const defaultSockets = (host: Host): readonly Candidate[] =>
  knownSockets(host).map(({ kind, place, path }) => ({ endpoint: { socketPath: path }, text: path, kind, place }));
