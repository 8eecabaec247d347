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
  /** `EngineTarget.name`. Those of desktop programs are the names of the contexts that they create. */
  readonly place: string;
}

/** What to try, in order, and settings that cannot be used, one line each. */
export interface Candidates {
  readonly candidates: readonly Candidate[];
  readonly refused: readonly string[];
  /** The user chose one engine, so no other may replace it. */
  readonly named: boolean;
}

const formats = 'must be unix://PATH, npipe://PATH, tcp://HOST:PORT or ssh://USER@HOST';

/**
 * Addresses to try, best first: DOCKER_HOST, CONTAINER_HOST, Docker's current context, then the usual sockets. If
 * DOCKER_HOST or CONTAINER_HOST is set, nothing else is tried. QUORATE_ENGINE=docker|podman limits the search to one
 * engine.
 */
export async function findSockets(host: Host): Promise<Candidates> {
  const wanted = host.env['QUORATE_ENGINE'] ?? '';
  if (wanted !== '' && wanted !== 'docker' && wanted !== 'podman') {
    return { candidates: [], refused: [`QUORATE_ENGINE=${wanted}: must be docker or podman`], named: true };
  }
  for (const kind of ['docker', 'podman'] as const) {
    const found = wanted === '' || kind === wanted ? await fromVariable(host, kind) : null;
    if (found !== null) return only(found);
  }
  const name = wanted === 'podman' ? null : await currentContext(host);
  const context = name === null ? null : await fromContext(host, name);
  const refused = typeof context === 'string' ? [context] : [];
  const all = [...(context === null || typeof context === 'string' ? [] : [context]), ...defaultSockets(host)];
  const candidates = all.filter(
    ({ text, kind }, index) =>
      (wanted === '' || kind === wanted) && all.findIndex((one) => one.text === text) === index,
  );
  return { candidates, refused, named: false };
}

/** Whether the user has said which engine to use, with a variable or with Docker's current context. */
export async function hasChosenEngine(host: Host): Promise<boolean> {
  const isSet = (name: string) => (host.env[name] ?? '') !== '';
  return ['DOCKER_HOST', 'CONTAINER_HOST', 'QUORATE_ENGINE'].some(isSet) || (await currentContext(host)) !== null;
}

/**
 * The addresses of one place: `docker` and `podman` are the first of their kind that respond, everything else is a
 * Docker context.
 */
export async function socketsAt(host: Host, place: string): Promise<Candidates> {
  if (place !== 'docker' && place !== 'podman') return only(await fromContext(host, place));
  const found = await fromVariable(host, place);
  if (found !== null) return only(found);
  return { candidates: defaultSockets(host).filter(({ kind }) => kind === place), refused: [], named: true };
}

/** @param found a candidate, or why there is none */
function only(found: Candidate | string): Candidates {
  if (typeof found === 'string') return { candidates: [], refused: [found], named: true };
  return { candidates: [found], refused: [], named: true };
}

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
  place: Pick<Candidate, 'kind' | 'place'>,
  options: EndpointOptions,
): Promise<Candidate | string> {
  const endpoint = await readEndpoint(url, options);
  if (endpoint === null) return `${source} ${withoutPassword(url)}: ${formats}`;
  const text = 'socketPath' in endpoint ? endpoint.socketPath : withoutPassword(url);
  return { endpoint, text, ...place };
}

const defaultSockets = (host: Host): readonly Candidate[] =>
  knownSockets(host).map(({ kind, place, path }) => ({ endpoint: { socketPath: path }, text: path, kind, place }));
