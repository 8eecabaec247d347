import type { ContainerCreateOptions } from 'dockerode';
import type { NodeSpec } from '../specs.ts';
import type { DockerApi } from './api.ts';
import { limit, lockLimits, namesRoot, needsConfig, networkSettings } from './needs.ts';
import { connect, retryWhileAmbiguous } from './networks.ts';
import { fillVolumes, removeUnusedDisk } from './snapshots.ts';
import { makeVolumes, removeVolume, volumesOf } from './volumes.ts';
import { label } from '../labels.ts';
import { savedImage } from '../snapshot-names.ts';
import { LabError } from '../../../shared/errors.ts';

/**
 * The body of `POST /containers/create` for a node: only the capabilities it needs, no new privileges, an init process
 * that reaps zombies, and limits on memory (without swap), processes, open files and log size. Start scripts trust
 * stale pid files, so `/run` is empty at each start. A limit of 0 is none.
 */
export function nodeBody(spec: NodeSpec, kind: 'docker' | 'podman'): ContainerCreateOptions {
  const first = spec.networks[0];
  const memory = spec.memoryMiB * 1024 * 1024;
  const addresses = Object.fromEntries(spec.networks.map(({ name, address }) => [name, address]));
  return {
    Image: spec.snapshot === undefined ? spec.image : savedImage({ lab: spec.lab, name: spec.snapshot }, spec.node),
    ...(namesRoot(spec.needs, kind) ? { User: 'root' } : {}),
    Hostname: spec.hostname ?? spec.node,
    Env: Object.entries(spec.environment).map(([name, value]) => `${name}=${value}`),
    Labels: {
      [label.lab]: spec.lab,
      [label.node]: spec.node,
      [label.addresses]: JSON.stringify(addresses),
      ...(spec.volumes === undefined ? {} : { [label.volumes]: JSON.stringify(spec.volumes.map(({ name }) => name)) }),
      ...spec.labels,
    },
    HostConfig: {
      NetworkMode: first?.name ?? 'none',
      ...needsConfig(spec.needs, kind),
      Sysctls: networkSettings(spec, kind),
      Init: true,
      ...(spec.hosts === undefined
        ? {}
        : { ExtraHosts: Object.entries(spec.hosts).map(([name, address]) => `${name}:${address}`) }),
      PidsLimit: spec.pids,
      Memory: memory,
      MemorySwap: memory,
      Ulimits: [limit('nofile'), ...(kind === 'podman' ? [limit('nproc')] : []), ...lockLimits(spec.needs)],
      ...(spec.volumes === undefined
        ? {}
        : { Mounts: spec.volumes.map(({ name, path }) => ({ Type: 'volume', Source: name, Target: path })) }),
      Tmpfs: { '/run': 'rw,nosuid,nodev,noexec,mode=755,size=64m' },
      RestartPolicy: { Name: 'no' },
      LogConfig: { Type: 'json-file', Config: { 'max-size': '5m' } },
    },
    NetworkingConfig: {
      EndpointsConfig: first === undefined ? {} : { [first.name]: { IPAMConfig: { IPv4Address: first.address } } },
    },
  };
}

/**
 * Creates a node with all its networks, without starting it. Podman names the interfaces in the given order. Docker
 * ignores that order and names them at each start: external networks before internal ones, then by name (libnetwork
 * sandbox.go `epHeap.Less`). So programs in a node find their interfaces by subnet.
 * @throws LabError 'engine/conflict' | 'image/unavailable'
 */
export async function createNode(
  api: DockerApi,
  kind: 'docker' | 'podman',
  spec: NodeSpec,
  signal: AbortSignal,
): Promise<string> {
  const { made, labels } = await makeVolumes(api, spec);
  let id: string | undefined;
  try {
    if (spec.snapshot !== undefined) await fillVolumes(api, spec, signal);
    const body = nodeBody({ ...spec, labels: { ...spec.labels, ...labels } }, kind);
    ({ id } = await api.ask({ what: `create the node ${spec.name}`, timeout: 60_000, signal }, (docker) =>
      docker.createContainer({ ...body, name: spec.name }),
    ));
    // One at a time: API 1.41 accepts one network at creation, and Podman names several in random order.
    for (const network of spec.networks.slice(1)) await connect(api, id, network.name, network.address);
    return id;
  } catch (error) {
    if (id !== undefined) await removeNode(api, id, { keepVolumes: true });
    // Fails if a cancelled call created the node anyway. The volumes are then removed together with it.
    await removeVolumes(api, made).catch(() => undefined);
    throw error;
  }
}

/** Succeeds if the node is already running. */
export async function start(api: DockerApi, id: string): Promise<void> {
  await retryWhileAmbiguous(() =>
    api.ask({ what: 'start the node', accept: [304] }, (docker) => docker.getContainer(id).start()),
  );
}

/** SIGTERM, then SIGKILL after the grace period. Succeeds if the node is not running. */
export async function stop(api: DockerApi, id: string, graceSeconds: number): Promise<void> {
  await evenIfPaused(api, id, () =>
    api.ask({ what: 'stop the node', accept: [304], timeout: graceSeconds * 1000 + 30_000 }, (docker) =>
      docker.getContainer(id).stop({ t: graceSeconds }),
    ),
  );
}

/** SIGKILL. Succeeds if the node is not running. */
export async function kill(api: DockerApi, id: string): Promise<void> {
  try {
    await evenIfPaused(api, id, () =>
      api.ask({ what: 'kill the node' }, (docker) => docker.getContainer(id).kill({ signal: 'SIGKILL' })),
    );
  } catch (error) {
    if (!(error instanceof LabError && error.code === 'node/not-running')) throw error;
  }
}

/** Messages of runc with cgroup v1 (libcontainer/cgroups/fs/freezer.go) and v2 (fs2/freezer.go). */
const cannotFreeze = /unable to freeze|waiting for the cgroup to freeze/i;

/**
 * Succeeds if the node is already paused. If a node starts processes faster than runc can freeze them, runc gives up
 * and expects its caller to retry (opencontainers/runc#4388), so this tries ten times. A busy machine can need more
 * than three.
 * @throws LabError 'node/not-running'
 */
export async function pause(api: DockerApi, id: string): Promise<void> {
  const ask = () => api.ask({ what: 'pause the node' }, (docker) => docker.getContainer(id).pause());
  const again = async (left: number): Promise<unknown> => {
    try {
      return await ask();
    } catch (error) {
      const gaveUp = error instanceof LabError && cannotFreeze.test(`${error.message} ${error.detail ?? ''}`);
      if (left === 0 || !gaveUp) throw error;
      return again(left - 1);
    }
  };
  await toState(api, id, 'paused', () => again(9));
}

/** Succeeds if the node is already running. @throws LabError 'node/not-running' */
export async function unpause(api: DockerApi, id: string): Promise<void> {
  await toState(api, id, 'running', () =>
    api.ask({ what: 'resume the node' }, (docker) => docker.getContainer(id).unpause()),
  );
}

/** Removes the node, running or not, and by default its volumes. Resolves when everything is gone. */
export async function removeNode(
  api: DockerApi,
  id: string,
  { keepVolumes = false }: { readonly keepVolumes?: boolean } = {},
): Promise<void> {
  const names = keepVolumes ? [] : await volumesOf(api, id);
  const restored = await restoredDisk(api, id);
  await removeContainer(api, id);
  await removeVolumes(api, names);
  if (restored !== null) await removeUnusedDisk(api, restored);
}

/** Id of the saved disk that a restored node runs on; null for other nodes. */
async function restoredDisk(api: DockerApi, id: string): Promise<string | null> {
  const answer = await api.ask({ what: 'inspect the node', accept: [404] }, (docker) =>
    docker.getContainer(id).inspect(),
  );
  return answer.Config?.Labels?.[label.snapshot] === undefined ? null : (answer.Image ?? null);
}

async function removeVolumes(api: DockerApi, names: readonly string[]): Promise<void> {
  for (const name of names) await removeVolume(api, name);
}

async function removeContainer(api: DockerApi, id: string): Promise<void> {
  try {
    await evenIfPaused(api, id, () =>
      api.ask({ what: 'remove the node', accept: [404], timeout: 60_000 }, (docker) =>
        docker.getContainer(id).remove({ force: true, v: true }),
      ),
    );
  } catch (error) {
    if (!(error instanceof LabError && error.code === 'engine/conflict')) throw error;
    // Another process is removing it: wait until that is done.
    await api.ask({ what: 'wait for the removal of the node', accept: [404], timeout: 60_000 }, (docker) =>
      docker.getContainer(id).wait({ condition: 'removed' }),
    );
  }
}

async function engineState(api: DockerApi, id: string): Promise<string> {
  const answer = await api.ask({ what: 'inspect the node' }, (docker) => docker.getContainer(id).inspect());
  return answer.State.Status;
}

/** Runs `act`. Succeeds if it fails and the node is in the wanted state anyway. */
async function toState(api: DockerApi, id: string, wanted: string, act: () => Promise<unknown>): Promise<void> {
  try {
    await act();
  } catch (error) {
    const state = await engineState(api, id);
    if (state === wanted) return;
    if (state === 'running' || state === 'paused' || !(error instanceof LabError)) throw error;
    throw new LabError('node/not-running', `The node is not running (${state}).`, { cause: error });
  }
}

/** Podman refuses to stop a paused node, so it is resumed first. Docker stops it. */
async function evenIfPaused(api: DockerApi, id: string, act: () => Promise<unknown>): Promise<void> {
  try {
    await act();
  } catch (error) {
    if (!(error instanceof LabError) || error.code === 'cancelled') throw error;
    if (!/paused/i.test(error.detail ?? '')) throw error;
    await unpause(api, id);
    await act();
  }
}
