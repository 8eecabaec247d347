import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { compareNames } from '../../../shared/text/name-order.ts';
import type { Host } from '../../lib/host.ts';

/** A context of Docker's command line: a name for an engine. */
export interface DockerContext {
  readonly name: string;
  /** E.g. `unix:///run/user/1000/docker.sock` or `ssh://me@far`; undefined if it has none for Docker. */
  readonly url: string | undefined;
  /** Folder with its certificates; undefined if it has none. */
  readonly certificates?: string | undefined;
  readonly skipVerify: boolean;
}

/**
 * Docker's current context: DOCKER_CONTEXT, else `currentContext` of config.json. Null for `default`, which has no
 * entry of its own.
 */
export async function currentContext(host: Host): Promise<string | null> {
  const config = await readJson(join(folderOf(host), 'config.json'));
  const name = host.env['DOCKER_CONTEXT'] ?? text(config, 'currentContext') ?? '';
  return name === '' || name === 'default' ? null : name;
}

/** All contexts except `default`, by name. Each has a folder `contexts/meta/<sha256 of its name>/`. */
export async function readContexts(host: Host): Promise<readonly DockerContext[]> {
  const folder = join(folderOf(host), 'contexts', 'meta');
  const ids = await readdir(folder).catch(() => []);
  const contexts = await Promise.all(ids.map((id) => readContext(folderOf(host), id)));
  return contexts.filter((context) => context !== null).toSorted((a, b) => compareNames(a.name, b.name));
}

async function readContext(folder: string, id: string): Promise<DockerContext | null> {
  const meta = await readJson(join(folder, 'contexts', 'meta', id, 'meta.json'));
  const name = text(meta, 'Name');
  if (name === undefined) return null;
  const endpoint = field(field(meta, 'Endpoints'), 'docker');
  const certificates = join(folder, 'contexts', 'tls', id, 'docker');
  const files = await readdir(certificates).catch(() => []);
  return {
    name,
    url: text(endpoint, 'Host'),
    ...(files.length === 0 ? {} : { certificates }),
    skipVerify: field(endpoint, 'SkipTLSVerify') === true,
  };
}

/**
 * The proxies for image builds in Docker's config.json, as build arguments: `HTTP_PROXY` and `http_proxy` for
 * `httpProxy`, and so on.
 * @param address of the engine, which can have its own proxies
 */
export async function proxyArguments(host: Host, address: string): Promise<Readonly<Record<string, string>>> {
  const all = field(await readJson(join(folderOf(host), 'config.json')), 'proxies');
  const proxies = field(all, address.startsWith('/') ? `unix://${address}` : address) ?? field(all, 'default');
  const found = Object.entries(proxyNames).flatMap(([key, name]) => {
    const value = text(proxies, key) ?? '';
    return value === '' ? [] : [[name, value] as const, [name.toLowerCase(), value] as const];
  });
  return Object.fromEntries(found);
}

const proxyNames = {
  httpProxy: 'HTTP_PROXY',
  httpsProxy: 'HTTPS_PROXY',
  ftpProxy: 'FTP_PROXY',
  noProxy: 'NO_PROXY',
  allProxy: 'ALL_PROXY',
};

/**
 * The command with which a user reaches an engine of Docker: `docker` alone uses DOCKER_HOST or the current context.
 * @param address path of the engine's socket, or its URL
 */
export async function dockerCommand(host: Host, address: string, place: string): Promise<string> {
  const contexts = await readContexts(host);
  const current = await currentContext(host);
  const usual = host.env['DOCKER_HOST'] || contexts.find(({ name }) => name === current)?.url;
  const url = address.startsWith('/') ? `unix://${address}` : address;
  if (url === (usual ?? 'unix:///var/run/docker.sock') || host.platform === 'win32') return 'docker';
  return contexts.some(({ name }) => name === place) ? `docker --context ${place}` : `docker --host ${url}`;
}

/** The folder of Docker's command line. */
function folderOf(host: Host): string {
  return host.env['DOCKER_CONFIG'] ?? join(host.home, '.docker');
}

async function readJson(path: string): Promise<unknown> {
  try {
    return JSON.parse(await readFile(path, 'utf8'));
  } catch {
    // No such file, or not JSON: nothing is set.
    return null;
  }
}

function field(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>)[name] : undefined;
}

function text(value: unknown, name: string): string | undefined {
  const found = field(value, name);
  return typeof found === 'string' ? found : undefined;
}
