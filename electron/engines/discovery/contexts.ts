import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { compareNames } from '../../../shared/text/name-order.ts';
import type { HostEnvironment } from '../../lib/host.ts';
import type { EndpointOptions } from './endpoint.ts';

/** A Docker CLI context: a named endpoint of an engine. */
export interface DockerContext extends EndpointOptions {
  readonly name: string;
  /** E.g. `unix:///run/user/1000/docker.sock` or `ssh://me@far`; undefined if the context has no Docker endpoint. */
  readonly url: string | undefined;
}

/**
 * Returns the name of Docker's current context: DOCKER_CONTEXT, else `currentContext` in config.json. Returns null for
 * `default`, which has no stored entry.
 */
export async function getCurrentDockerContext(host: HostEnvironment): Promise<string | null> {
  const config = await readJson(join(getConfigFolder(host), 'config.json'));
  const name = host.env['DOCKER_CONTEXT'] ?? getString(config, 'currentContext') ?? '';
  return name === '' || name === 'default' ? null : name;
}

/**
 * Reads all Docker contexts except `default`, sorted by name. Each is stored in `contexts/meta/<sha256 of its name>/`.
 */
export async function readDockerContexts(host: HostEnvironment): Promise<readonly DockerContext[]> {
  const metadataFolder = join(getConfigFolder(host), 'contexts', 'meta');
  const ids = await readdir(metadataFolder).catch(() => []);
  const contexts = await Promise.all(ids.map((id) => readContext(getConfigFolder(host), id)));
  return contexts.filter((context) => context !== null).toSorted((a, b) => compareNames(a.name, b.name));
}

/** Reads one context from Docker's configuration folder. Returns null if its metadata has no name. */
async function readContext(configFolder: string, id: string): Promise<DockerContext | null> {
  const meta = await readJson(join(configFolder, 'contexts', 'meta', id, 'meta.json'));
  const name = getString(meta, 'Name');
  if (name === undefined) return null;
  const endpoint = getField(getField(meta, 'Endpoints'), 'docker');
  const certificateFolder = join(configFolder, 'contexts', 'tls', id, 'docker');
  const certificateFiles = await readdir(certificateFolder).catch(() => []);
  return {
    name,
    url: getString(endpoint, 'Host'),
    ...(certificateFiles.length === 0 ? {} : { certificateFolder }),
    skipVerify: getField(endpoint, 'SkipTLSVerify') === true,
  };
}

/**
 * Reads the proxy settings in Docker's config.json and returns them as image build arguments: `HTTP_PROXY` and
 * `http_proxy` for `httpProxy`, and so on.
 * @param address the address of the engine, which can have its own proxy settings
 */
export async function readProxyBuildArguments(
  host: HostEnvironment,
  address: string,
): Promise<Readonly<Record<string, string>>> {
  const proxiesByEngine = getField(await readJson(join(getConfigFolder(host), 'config.json')), 'proxies');
  const proxies =
    getField(proxiesByEngine, address.startsWith('/') ? `unix://${address}` : address) ??
    getField(proxiesByEngine, 'default');
  const entries = Object.entries(variableByProxyKey).flatMap(([key, name]) => {
    const value = getString(proxies, key) ?? '';
    return value === '' ? [] : [[name, value] as const, [name.toLowerCase(), value] as const];
  });
  return Object.fromEntries(entries);
}

const variableByProxyKey = {
  httpProxy: 'HTTP_PROXY',
  httpsProxy: 'HTTPS_PROXY',
  ftpProxy: 'FTP_PROXY',
  noProxy: 'NO_PROXY',
  allProxy: 'ALL_PROXY',
};

/**
 * Returns the `docker` command, with any `--context` or `--host` option, with which a user reaches an engine. Plain
 * `docker` uses DOCKER_HOST or the current context.
 * @param address the path of the engine's socket, or its URL
 * @param targetName the name of the engine target, which may be that of a Docker context
 */
export async function getDockerCliCommand(host: HostEnvironment, address: string, targetName: string): Promise<string> {
  const contexts = await readDockerContexts(host);
  const currentContextName = await getCurrentDockerContext(host);
  const defaultUrl = host.env['DOCKER_HOST'] || contexts.find(({ name }) => name === currentContextName)?.url;
  const url = address.startsWith('/') ? `unix://${address}` : address;
  const isDefaultEngine = url === (defaultUrl ?? 'unix:///var/run/docker.sock');
  if (isDefaultEngine || host.platform === 'win32') return 'docker';
  return contexts.some(({ name }) => name === targetName) ? `docker --context ${targetName}` : `docker --host ${url}`;
}

/** Returns the configuration folder of the Docker CLI. */
function getConfigFolder(host: HostEnvironment): string {
  return host.env['DOCKER_CONFIG'] ?? join(host.home, '.docker');
}

async function readJson(path: string): Promise<unknown> {
  try {
    return JSON.parse(await readFile(path, 'utf8'));
  } catch {
    // A missing or malformed file counts as no settings.
    return null;
  }
}

function getField(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>)[name] : undefined;
}

function getString(value: unknown, name: string): string | undefined {
  const fieldValue = getField(value, name);
  return typeof fieldValue === 'string' ? fieldValue : undefined;
}
