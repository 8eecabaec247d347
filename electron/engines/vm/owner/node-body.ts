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
 * @param source the image's configuration, or the saved node that is being restored
 */
export function buildStoredNode(
  name: string,
  body: NodeBody,
  source:
    | { readonly config: ImageConfig; readonly hardware: MachineHardware }
    | { readonly saved: StoredNode; readonly labels: StoredNode['labels'] },
): StoredNode {
  const nodeEnvironment = body.Env ?? [];
  const memoryMiB = Math.round((body.HostConfig?.Memory || defaultMemoryBytes) / (1024 * 1024));
  const common = {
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
  // A restored node keeps its saved program, hardware and memory size, which its saved memory depends on.
  if ('saved' in source) {
    const { environment, directory, command, hardware, memoryMiB: savedMemoryMiB } = source.saved;
    return {
      ...common,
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
    ...common,
    environment: [...(config.Env ?? []), ...nodeEnvironment],
    directory: config.WorkingDir || '/',
    command: [...asUser(config.User), ...(config.Entrypoint ?? []), ...(config.Cmd ?? [])],
    memoryMiB,
    labels: body.Labels ?? {},
    hardware,
  };
}

/** Returns the command prefix that runs a command as the image's user (setpriv(1)). */
const asUser = (user = ''): readonly string[] =>
  user === '' ? [] : ['/usr/bin/setpriv', '--reuid', user, '--regid', user, '--init-groups'];
