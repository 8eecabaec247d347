import { randomUUID } from 'node:crypto';
import type { Hardware, StoredNode } from './stored-node.ts';

/** The parts of `POST /containers/create` that matter for a machine (`docker/nodes.ts` sends it). */
export interface NodeBody {
  readonly Image: string;
  readonly Hostname?: string;
  readonly Env?: readonly string[];
  readonly Labels?: Readonly<Record<string, string>>;
  readonly HostConfig?: {
    /** In bytes. */
    readonly Memory?: number;
    /** `NAME:ADDRESS` */
    readonly ExtraHosts?: readonly string[] | null;
    readonly Mounts?: readonly { readonly Source: string; readonly Target: string }[];
  };
  readonly NetworkingConfig?: {
    readonly EndpointsConfig?: Readonly<Record<string, { readonly IPAMConfig?: { readonly IPv4Address?: string } }>>;
  };
}

/** What a container image says about its first program (OCI image configuration). */
export interface ImageConfig {
  readonly Env?: readonly string[] | null;
  readonly Entrypoint?: readonly string[] | null;
  readonly Cmd?: readonly string[] | null;
  readonly User?: string;
  readonly WorkingDir?: string;
  readonly Labels?: Readonly<Record<string, string>> | null;
}

/** Default of containers without a limit. */
const defaultMemory = 256 * 1024 * 1024;

/** A new node without network cards. @param of the image, or the saved node that it continues */
export function newNode(
  name: string,
  body: NodeBody,
  of:
    | { readonly config: ImageConfig; readonly hardware: Hardware }
    | { readonly saved: StoredNode; readonly labels: StoredNode['labels'] },
): StoredNode {
  const own = body.Env ?? [];
  const memoryMiB = Math.round((body.HostConfig?.Memory || defaultMemory) / (1024 * 1024));
  const rest = {
    version: 1,
    id: randomUUID(),
    name,
    hostname: body.Hostname ?? name,
    hosts: body.HostConfig?.ExtraHosts ?? [],
    created: new Date().toISOString(),
    image: body.Image,
    volumes: (body.HostConfig?.Mounts ?? []).map(({ Source, Target }) => ({ name: Source, path: Target })),
    interfaces: [],
    cut: [],
    started: null,
    finished: null,
    exitCode: null,
  } as const;
  if ('saved' in of) {
    const { environment, directory, command, hardware, memoryMiB: same } = of.saved;
    return {
      ...rest,
      environment,
      directory,
      command,
      hardware,
      memoryMiB: same,
      labels: { ...of.labels, ...body.Labels },
    };
  }
  const { config, hardware } = of;
  return {
    ...rest,
    environment: [...(config.Env ?? []), ...own],
    directory: config.WorkingDir || '/',
    command: [...asUser(config.User), ...(config.Entrypoint ?? []), ...(config.Cmd ?? [])],
    memoryMiB,
    labels: body.Labels ?? {},
    hardware,
  };
}

/** Words before a command that run it as the user of the image (setpriv(1)). */
const asUser = (user = ''): readonly string[] =>
  user === '' ? [] : ['/usr/bin/setpriv', '--reuid', user, '--regid', user, '--init-groups'];
