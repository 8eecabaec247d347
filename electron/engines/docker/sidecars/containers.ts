import type { ContainerCreateOptions } from 'dockerode';
import { LabError } from '../../../../shared/errors.ts';
import { shellLine } from '../../../../shared/text/shell-line.ts';
import { label } from '../../labels.ts';
import type { SidecarSpec } from '../../specs.ts';
import type { DockerApi } from '../api.ts';
import { limit, needsConfig, needsWords } from '../needs.ts';

/** A sidecar as the engine lists it. */
export interface ListedSidecar {
  readonly id: string;
  readonly name: string;
  readonly lab: string;
  /** Short name of its node. */
  readonly node: string;
  readonly labels: Readonly<Record<string, string>>;
}

/** A sidecar with its full name. */
export interface NamedSidecar extends SidecarSpec {
  readonly name: string;
  /** It has a network of its own, without any device but `lo`. */
  readonly isApart?: boolean;
  /** Podman starts no container that depends on a paused one, so the network is named by its path. */
  readonly joinsByPath?: boolean;
}

/** The sidecars of one lab or of all, in any state. */
export async function listSidecars(api: DockerApi, lab?: string): Promise<readonly ListedSidecar[]> {
  const filters = { label: [lab === undefined ? label.sidecarOf : `${label.sidecarOf}=${lab}`] };
  const listed = await api.ask({ what: 'list sidecars' }, (docker) => docker.listContainers({ all: true, filters }));
  return listed.map(({ Id: id, Names: [name = ''], Labels: labels }) => ({
    id,
    name: name.replace(/^\//, ''),
    lab: labels[label.sidecarOf] ?? '',
    node: labels[label.node] ?? '',
    labels,
  }));
}

const labelsOf = ({ node, purpose, labels }: SidecarSpec) => ({
  [label.sidecar]: purpose,
  [label.sidecarOf]: node.lab,
  [label.node]: node.node,
  ...labels,
});

/** Creates a sidecar that removes itself when it ends, and whose output is in no log. Returns its id. */
export async function createSidecar(api: DockerApi, kind: 'docker' | 'podman', spec: NamedSidecar): Promise<string> {
  const body: ContainerCreateOptions = {
    name: spec.name,
    Image: spec.image,
    Cmd: [...spec.command],
    Labels: labelsOf(spec),
    OpenStdin: true,
    StdinOnce: true,
    AttachStdin: true,
    HostConfig: {
      NetworkMode: await networkMode(api, spec),
      ...needsConfig(spec.needs, kind),
      Init: true,
      AutoRemove: true,
      Ulimits: [limit('nofile'), ...(kind === 'podman' ? [limit('nproc')] : [])],
      LogConfig: { Type: 'none', Config: {} },
    },
  };
  // Not cancelled: the engine would create it all the same, and nobody would remove it.
  const made = await api.ask({ what: `create ${spec.name}`, timeout: 60_000 }, (docker) =>
    docker.createContainer(body),
  );
  return made.id;
}

async function networkMode(api: DockerApi, { node, isApart, joinsByPath }: NamedSidecar): Promise<string> {
  if (isApart === true) return 'none';
  if (joinsByPath !== true) return `container:${node.id}`;
  const answer = await api.ask({ what: 'inspect the node' }, (docker) => docker.getContainer(node.id).inspect());
  return `ns:${answer.NetworkSettings.SandboxKey}`;
}

/** What a user would type to create a sidecar, and unless it is apart to start it. */
export function sidecarLine(cli: string, spec: NamedSidecar): string {
  const { node, isApart = false, joinsByPath = false } = spec;
  const path = `ns:"$(${cli} ${shellLine(['inspect', '--format', '{{.NetworkSettings.SandboxKey}}', node.name])})"`;
  const network = joinsByPath ? path : shellLine([isApart ? 'none' : `container:${node.name}`]);
  const start = shellLine([...(isApart ? ['create'] : ['run', '--detach']), '--rm', '--init', '--name', spec.name]);
  const rest = shellLine([
    ...needsWords(spec.needs, cli),
    ...Object.entries(labelsOf(spec)).flatMap(([key, value]) => ['--label', `${key}=${value}`]),
    spec.image,
    ...spec.command,
  ]);
  return `${cli} ${start} --network ${network} ${rest}`;
}

/** Kills and removes a sidecar. Resolves when it is gone, also if it was removing itself. @param id or its name */
export async function removeSidecar(api: DockerApi, id: string): Promise<void> {
  const options = { what: 'remove a sidecar', accept: [404], timeout: 60_000 };
  try {
    await api.ask(options, (docker) => docker.getContainer(id).remove({ force: true }));
  } catch (error) {
    if (!(error instanceof LabError) || (error.code !== 'engine/conflict' && error.code !== 'node/not-running'))
      throw error;
    await api.ask(options, (docker) => docker.getContainer(id).wait({ condition: 'removed' }));
  }
}

/** Seconds that a sidecar has to tidy up after SIGTERM. */
export const sidecarGrace = 2;

/** Lets a sidecar end in order, then as {@link removeSidecar}. */
export async function endSidecar(api: DockerApi, id: string): Promise<void> {
  try {
    await api.ask({ what: 'stop a sidecar', accept: [304, 404] }, (docker) =>
      docker.getContainer(id).stop({ t: sidecarGrace }),
    );
  } catch (error) {
    // Podman refuses to stop one that is paused or already ending. Removing it works in any state.
    if (!(error instanceof LabError) || error.code === 'engine/unreachable') throw error;
  }
  await removeSidecar(api, id);
}
