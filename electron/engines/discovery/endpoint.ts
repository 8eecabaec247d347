import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { DockerAddress, DockerTls } from '../docker/address.ts';

/** Where an engine listens: on a local socket, on a TCP port, or behind SSH. */
export type EngineEndpoint = DockerAddress | { readonly ssh: SshTarget };

/**
 * An engine on a machine that is reached with the `ssh` program. The user's SSH configuration supplies any missing
 * fields.
 */
export interface SshTarget {
  readonly host: string;
  readonly user?: string;
  readonly port?: number;
  /** The engine's Unix socket on the remote machine; by default Docker's standard one. */
  readonly socketPath?: string;
  /** The path of the file with the private key. */
  readonly keyPath?: string;
}

/** Connection settings that are not part of an endpoint's URL. */
export interface EndpointOptions {
  /** The folder with `ca.pem`, `cert.pem` and `key.pem`, if there is one. */
  readonly certificateFolder?: string | undefined;
  readonly skipVerify?: boolean;
  readonly sshKeyPath?: string | undefined;
}

/**
 * Parses the value of DOCKER_HOST, CONTAINER_HOST or a Docker context, e.g. `unix:///var/run/docker.sock`,
 * `tcp://far:2376` or `ssh://me@far`, and loads its TLS certificates. Returns null for any other format.
 */
export async function readEndpoint(url: string, options: EndpointOptions = {}): Promise<EngineEndpoint | null> {
  const socketPath = /^(?:unix|npipe):\/\/(.+)$/.exec(url)?.[1];
  if (socketPath !== undefined) return { socketPath };
  // With the scheme `http`, the URL parser would drop an explicit port 80.
  const tcpUrl = url.replace(/^https?:/, 'tcp:');
  if (!URL.canParse(tcpUrl)) return null;
  const parsed = new URL(tcpUrl);
  if (parsed.hostname === '') return null;
  // Strip the brackets of an IPv6 address.
  const host = parsed.hostname.replace(/^\[|\]$/g, '');
  const explicitPort = parsed.port === '' ? {} : { port: Number(parsed.port) };
  if (/^(tcp|https?):/.test(url)) {
    const usesTls = url.startsWith('https:') || options.certificateFolder !== undefined || options.skipVerify === true;
    const defaultPort = usesTls ? 2376 : 2375;
    return { host, port: defaultPort, ...explicitPort, ...(usesTls ? { tls: await readTls(options) } : {}) };
  }
  if (parsed.protocol !== 'ssh:') return null;
  return {
    ssh: {
      host,
      ...explicitPort,
      ...(parsed.username === '' ? {} : { user: decodeURIComponent(parsed.username) }),
      ...(parsed.pathname === '' || parsed.pathname === '/' ? {} : { socketPath: parsed.pathname }),
      ...(options.sshKeyPath === undefined ? {} : { keyPath: options.sshKeyPath }),
    },
  };
}

/** Removes the password from a URL, so that it can be shown in messages. */
export const stripUrlPassword = (url: string): string => url.replace(/\/\/([^@/:]*):[^@/]*@/, '//$1@');

/** Loads those of `ca.pem`, `cert.pem` and `key.pem` that exist in the certificate folder. */
async function readTls({ certificateFolder, skipVerify }: EndpointOptions): Promise<DockerTls> {
  const readPemFile = async (name: keyof DockerTls) => {
    if (certificateFolder === undefined) return {};
    const text = await readFile(join(certificateFolder, `${name}.pem`), 'utf8').catch(() => null);
    return text === null ? {} : { [name]: text };
  };
  const pemFields = await Promise.all([readPemFile('ca'), readPemFile('cert'), readPemFile('key')]);
  return { ...Object.assign({}, ...pemFields), ...(skipVerify === true ? { skipVerify } : {}) } as DockerTls;
}
