import type { ContainerCreateOptions } from 'dockerode';
import { LabError } from '../../../../shared/errors.ts';
import { formatShellLine } from '../../../../shared/text/shell-line.ts';
import { labelKeys } from '../../labels.ts';
import type { SidecarSpec } from '../../specs.ts';
import type { DockerApi } from '../api.ts';
import { removeHelperContainer } from '../attached-container.ts';
import { buildUlimit, buildCapabilityConfig, buildCapabilityArgs } from '../needs.ts';

/** A sidecar (a helper container in a node's network namespace) as the engine lists it. */
export interface ListedSidecar {
  readonly id: string;
  readonly name: string;
  readonly lab: string;
  /** Short name of its node. */
  readonly node: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly hasStarted: boolean;
}

/** A sidecar specification with its container name and network mode. */
export interface NamedSidecar extends SidecarSpec {
  readonly name: string;
  /**
   * Whether the sidecar gets its own network namespace, with only `lo`, instead of joining the node's. This is for
   * sidecars that only hold the link faults of a stopped node, or need no network.
   */
  readonly isIsolated?: boolean;
  /**
   * Whether the sidecar joins the node's network namespace by the namespace's path, rather than by naming the
   * container. Podman refuses to start a container that depends on a paused container.
   */
  readonly joinsNamespaceByPath?: boolean;
}

/** Lists the sidecars of one lab or all labs, in any state. */
export async function listSidecars(api: DockerApi, lab?: string): Promise<readonly ListedSidecar[]> {
  const filters = { label: [lab === undefined ? labelKeys.sidecarLab : `${labelKeys.sidecarLab}=${lab}`] };
  const containers = await api.withClient({ purpose: 'list sidecars' }, (docker) =>
    docker.listContainers({ all: true, filters }),
  );
  return containers.map(({ Id: id, Names: [name = ''], Labels: labels, State: state }) => ({
    id,
    name: name.replace(/^\//, ''),
    lab: labels[labelKeys.sidecarLab] ?? '',
    node: labels[labelKeys.node] ?? '',
    labels,
    hasStarted: state !== 'created',
  }));
}

const buildSidecarLabels = ({ node, purpose, labels }: SidecarSpec) => ({
  [labelKeys.sidecar]: purpose,
  [labelKeys.sidecarLab]: node.lab,
  [labelKeys.node]: node.node,
  ...labels,
});

/**
 * Creates a sidecar container, and returns its id. The container removes itself on exit, and does not log its output.
 */
export async function createSidecar(
  api: DockerApi,
  engineKind: 'docker' | 'podman',
  spec: NamedSidecar,
): Promise<string> {
  const createOptions: ContainerCreateOptions = {
    name: spec.name,
    Image: spec.image,
    Cmd: [...spec.command],
    Labels: buildSidecarLabels(spec),
    OpenStdin: true,
    StdinOnce: true,
    AttachStdin: true,
    HostConfig: {
      NetworkMode: await getNetworkMode(api, spec),
      ...buildCapabilityConfig(spec.needs, engineKind),
      Init: true,
      AutoRemove: true,
      Ulimits: [buildUlimit('nofile'), ...(engineKind === 'podman' ? [buildUlimit('nproc')] : [])],
      LogConfig: { Type: 'none', Config: {} },
    },
  };
  // This call cannot be cancelled, because the engine would create the container anyway, and nobody would remove it.
  const container = await api.withClient({ purpose: `create ${spec.name}`, timeout: 60_000 }, (docker) =>
    docker.createContainer(createOptions),
  );
  return container.id;
}

/**
 * Returns the sidecar's network mode: no network, the node's container, or the path of the node's network namespace.
 */
async function getNetworkMode(
  api: DockerApi,
  { node, isIsolated, joinsNamespaceByPath }: NamedSidecar,
): Promise<string> {
  if (isIsolated === true) return 'none';
  if (joinsNamespaceByPath !== true) return `container:${node.id}`;
  const inspected = await api.withClient({ purpose: 'inspect the node' }, (docker) =>
    docker.getContainer(node.id).inspect(),
  );
  return `ns:${inspected.NetworkSettings.SandboxKey}`;
}

/** Formats the shell command that creates a sidecar and, unless it is isolated, starts it. */
export function formatSidecarCommand(cli: string, spec: NamedSidecar): string {
  const { node, isIsolated = false, joinsNamespaceByPath = false } = spec;
  const namespaceByPath = `ns:"$(${cli} ${formatShellLine(['inspect', '--format', '{{.NetworkSettings.SandboxKey}}', node.name])})"`;
  const network = joinsNamespaceByPath
    ? namespaceByPath
    : formatShellLine([isIsolated ? 'none' : `container:${node.name}`]);
  const leadingArgs = formatShellLine([
    ...(isIsolated ? ['create'] : ['run', '--detach']),
    '--rm',
    '--init',
    '--name',
    spec.name,
  ]);
  const trailingArgs = formatShellLine([
    ...buildCapabilityArgs(spec.needs, cli),
    ...Object.entries(buildSidecarLabels(spec)).flatMap(([key, value]) => ['--label', `${key}=${value}`]),
    spec.image,
    ...spec.command,
  ]);
  return `${cli} ${leadingArgs} --network ${network} ${trailingArgs}`;
}

/** How long a sidecar has to clean up after SIGTERM. */
export const sidecarGraceSeconds = 2;

/** Stops a sidecar gracefully, then removes it with {@link removeHelperContainer}. */
export async function stopSidecar(api: DockerApi, id: string): Promise<void> {
  try {
    await api.withClient({ purpose: 'stop a sidecar', acceptedStatuses: [304, 404], timeout: 60_000 }, (docker) =>
      docker.getContainer(id).stop({ t: sidecarGraceSeconds }),
    );
  } catch (error) {
    // Podman refuses to stop a container that is paused or already exiting. Removal works in any state.
    if (!(error instanceof LabError) || error.code === 'engine/unreachable') throw error;
  }
  await removeHelperContainer(api, id);
}
