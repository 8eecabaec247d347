import { randomUUID } from 'node:crypto';
import type { MachineHardware, StoredNode } from './stored-node.ts';

/**
 * The parts of the body of `POST /containers/create` that matter for a virtual machine (`docker/nodes.ts` sends it).
 */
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

/** The fields of an OCI image configuration that describe the main program. */
export interface ImageConfig {
  readonly Env?: readonly string[] | null;
  readonly Entrypoint?: readonly string[] | null;
  readonly Cmd?: readonly string[] | null;
  readonly User?: string;
  readonly WorkingDir?: string;
  readonly Labels?: Readonly<Record<string, string>> | null;
}

/** The memory of a node that is created without a limit. */
const defaultMemoryBytes = 256 * 1024 * 1024;

/**
 * Builds the stored description of a new node, without network interfaces.
 * @param source the image's configuration or, for a node that is restored from a snapshot, its saved description
 */
export function buildStoredNode(
  name: string,
  body: NodeBody,
  source:
    | { readonly config: ImageConfig; readonly hardware: MachineHardware }
    | { readonly savedNode: StoredNode; readonly labels: StoredNode['labels'] },
): StoredNode {
  const nodeEnvironment = body.Env ?? [];
  const memoryMiB = Math.round((body.HostConfig?.Memory || defaultMemoryBytes) / (1024 * 1024));
  const commonFields = {
    version: 1,
    id: randomUUID(),
    name,
    hostname: body.Hostname ?? name,
    hosts: body.HostConfig?.ExtraHosts ?? [],
    created: new Date().toISOString(),
    image: body.Image,
    volumes: (body.HostConfig?.Mounts ?? []).map(({ Source, Target }) => ({ name: Source, path: Target })),
    interfaces: [],
    // The networks from which the node is disconnected.
    cut: [],
    started: null,
    finished: null,
    exitCode: null,
  } as const;
  // A restored node keeps its saved program, hardware and memory size, because its saved memory state only works with
  // those.
  if ('savedNode' in source) {
    const { environment, directory, command, hardware, memoryMiB: savedMemoryMiB } = source.savedNode;
    return {
      ...commonFields,
      environment,
      directory,
      command,
      hardware,
      memoryMiB: savedMemoryMiB,
      labels: { ...source.labels, ...body.Labels },
    };
  }
  const { config, hardware } = source;
  return {
    ...commonFields,
    environment: [...(config.Env ?? []), ...nodeEnvironment],
    directory: config.WorkingDir || '/',
    command: [...buildUserPrefix(config.User), ...(config.Entrypoint ?? []), ...(config.Cmd ?? [])],
    memoryMiB,
    labels: body.Labels ?? {},
    hardware,
  };
}

/**
 * Returns the command prefix that runs a command as `user`, with setpriv(1). An image that names no user needs no
 * prefix.
 */
const buildUserPrefix = (user = ''): readonly string[] =>
  user === '' ? [] : ['/usr/bin/setpriv', '--reuid', user, '--regid', user, '--init-groups'];
