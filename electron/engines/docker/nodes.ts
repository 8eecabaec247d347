import type { ContainerCreateOptions } from 'dockerode';
import type { NodeSpec } from '../specs.ts';
import type { DockerApi } from './api.ts';
import {
  buildUlimit,
  buildMemlockUlimits,
  needsExplicitRootUser,
  buildCapabilityConfig,
  buildNetworkSysctls,
} from './needs.ts';
import { connectContainer, retryWhileAmbiguous } from './networks.ts';
import { removeUntilGone } from './remove-container.ts';
import { createSharedVolume, releaseSharedVolume } from './shared-volume.ts';
import { restoreNodeVolumes, removeUnusedDisk } from './snapshots.ts';
import { createNodeVolumes, removeVolume, listNodeVolumes } from './volumes.ts';
import { labelKeys } from '../labels.ts';
import { getSavedImageTag } from '../snapshot-names.ts';
import { LabError } from '../../../shared/errors.ts';

/**
 * Builds the body of `POST /containers/create` for a node. The node gets only the capabilities that it needs, no new
 * privileges, and an init process that reaps zombies. Its memory (without swap), processes, open files and log size are
 * limited, where 0 means unlimited.
 * `/run` is a tmpfs, so that start scripts never find a stale pid file.
 */
export function buildContainerBody(spec: NodeSpec, engineKind: 'docker' | 'podman'): ContainerCreateOptions {
  const firstNetwork = spec.networks[0];
  const memoryBytes = spec.memoryMiB * 1024 * 1024;
  const addresses = Object.fromEntries(spec.networks.map(({ name, address }) => [name, address]));
  const mounts = [...(spec.volumes ?? []), ...(spec.sharedVolume === undefined ? [] : [spec.sharedVolume])];
  return {
    Image:
      spec.snapshot === undefined ? spec.image : getSavedImageTag({ lab: spec.lab, name: spec.snapshot }, spec.node),
    ...(needsExplicitRootUser(spec.needs, engineKind) ? { User: 'root' } : {}),
    Hostname: spec.hostname ?? spec.node,
    Env: Object.entries(spec.environment).map(([name, value]) => `${name}=${value}`),
    Labels: {
      [labelKeys.lab]: spec.lab,
      [labelKeys.node]: spec.node,
      [labelKeys.addresses]: JSON.stringify(addresses),
      ...(spec.volumes === undefined
        ? {}
        : { [labelKeys.volumes]: JSON.stringify(spec.volumes.map(({ name }) => name)) }),
      ...(spec.sharedVolume === undefined ? {} : { [labelKeys.sharedVolume]: spec.sharedVolume.name }),
      ...spec.labels,
    },
    HostConfig: {
      NetworkMode: firstNetwork?.name ?? 'none',
      ...buildCapabilityConfig(spec.needs, engineKind),
      Sysctls: buildNetworkSysctls(spec, engineKind),
      Init: true,
      ...(spec.hosts === undefined
        ? {}
        : { ExtraHosts: Object.entries(spec.hosts).map(([name, address]) => `${name}:${address}`) }),
      PidsLimit: spec.pids,
      Memory: memoryBytes,
      MemorySwap: memoryBytes,
      Ulimits: [
        buildUlimit('nofile'),
        ...(engineKind === 'podman' ? [buildUlimit('nproc')] : []),
        ...buildMemlockUlimits(spec.needs),
      ],
      ...(mounts.length === 0
        ? {}
        : { Mounts: mounts.map(({ name, path }) => ({ Type: 'volume', Source: name, Target: path })) }),
      Tmpfs: { '/run': 'rw,nosuid,nodev,noexec,mode=755,size=64m' },
      RestartPolicy: { Name: 'no' },
      LogConfig: { Type: 'json-file', Config: { 'max-size': '5m' } },
    },
    NetworkingConfig: {
      EndpointsConfig:
        firstNetwork === undefined
          ? {}
          : { [firstNetwork.name]: { IPAMConfig: { IPv4Address: firstNetwork.address } } },
    },
  };
}

/**
 * Creates a node without starting it: first its volumes (filled from the snapshot, if any), then its container, then
 * its other networks. On failure, the container and the newly created volumes are removed.
 *
 * Programs in a node must find their interfaces by subnet, because the engines name interfaces differently. Podman
 * names them in the given order. Docker names them at each start: external networks before internal ones, then by name
 * (libnetwork sandbox.go `epHeap.Less`).
 * @throws LabError 'engine/conflict' | 'image/unavailable'
 */
export async function createNode(
  api: DockerApi,
  engineKind: 'docker' | 'podman',
  spec: NodeSpec,
  signal: AbortSignal,
): Promise<string> {
  const { createdNames: createdVolumes, inheritedLabels } = await createNodeVolumes(api, spec);
  let id: string | undefined;
  try {
    if (spec.sharedVolume !== undefined) await createSharedVolume(api, spec.lab, spec.sharedVolume.name);
    if (spec.snapshot !== undefined && spec.takesOver !== true) await restoreNodeVolumes(api, spec, signal);
    const body = buildContainerBody({ ...spec, labels: { ...spec.labels, ...inheritedLabels } }, engineKind);
    ({ id } = await api.withClient({ purpose: `create the node ${spec.name}`, timeout: 60_000, signal }, (docker) =>
      docker.createContainer({ ...body, name: spec.name }),
    ));
    // Connect the networks one at a time: API 1.41 accepts one network at creation, and Podman would name several
    // interfaces in random order.
    for (const network of spec.networks.slice(1)) await connectContainer(api, id, network.name, network.address);
    return id;
  } catch (error) {
    if (id !== undefined) await removeNode(api, id, { keepVolumes: true });
    // If a cancelled request has created the container anyway, its volumes cannot be removed now. They are removed
    // later, together with that container.
    await removeVolumes(api, createdVolumes).catch(() => undefined);
    throw error;
  }
}

/** Starts a node's container. Succeeds if it is already running, which the engine reports with the status 304. */
export async function startDockerNode(api: DockerApi, id: string): Promise<void> {
  await retryWhileAmbiguous(() =>
    api.withClient({ purpose: 'start the node', acceptedStatuses: [304], timeout: 60_000 }, (docker) =>
      docker.getContainer(id).start(),
    ),
  );
}

/** Stops a node with SIGTERM, then SIGKILL after the grace period. Succeeds if it is not running. */
export async function stopDockerNode(api: DockerApi, id: string, graceSeconds: number): Promise<void> {
  await unpauseAndRetryIfPaused(api, id, () =>
    api.withClient(
      { purpose: 'stop the node', acceptedStatuses: [304], timeout: graceSeconds * 1000 + 30_000 },
      (docker) => docker.getContainer(id).stop({ t: graceSeconds }),
    ),
  );
}

/** Kills a node, by default with SIGKILL. Succeeds if it is not running. */
export async function killDockerNode(api: DockerApi, id: string, signal = 'SIGKILL'): Promise<void> {
  try {
    await unpauseAndRetryIfPaused(api, id, () =>
      api.withClient({ purpose: 'kill the node' }, (docker) => docker.getContainer(id).kill({ signal })),
    );
  } catch (error) {
    if (!(error instanceof LabError && error.code === 'node/not-running')) throw error;
  }
}

/**
 * The errors with which runc fails to freeze a container, for cgroup v1 (libcontainer/cgroups/fs/freezer.go) and v2
 * (fs2/freezer.go).
 */
const freezeFailurePattern = /unable to freeze|waiting for the cgroup to freeze/i;
const maxPauseAttempts = 10;

/**
 * Pauses a node. Succeeds if it is already paused.
 * If a node starts processes faster than runc can freeze them, runc fails and expects its caller to retry
 * (opencontainers/runc#4388). On a busy machine, that can take several attempts.
 * @throws LabError 'node/not-running'
 */
export async function pauseDockerNode(api: DockerApi, id: string): Promise<void> {
  const requestPause = () => api.withClient({ purpose: 'pause the node' }, (docker) => docker.getContainer(id).pause());
  const pauseWithRetries = async (retriesLeft: number): Promise<unknown> => {
    try {
      return await requestPause();
    } catch (error) {
      const isFreezeFailure =
        error instanceof LabError && freezeFailurePattern.test(`${error.message} ${error.detail ?? ''}`);
      if (retriesLeft === 0 || !isFreezeFailure) throw error;
      return pauseWithRetries(retriesLeft - 1);
    }
  };
  await ensureState(api, id, 'paused', () => pauseWithRetries(maxPauseAttempts - 1));
}

/** Resumes a paused node. Succeeds if it is already running. @throws LabError 'node/not-running' */
export async function unpauseDockerNode(api: DockerApi, id: string): Promise<void> {
  await ensureState(api, id, 'running', () =>
    api.withClient({ purpose: 'resume the node' }, (docker) => docker.getContainer(id).unpause()),
  );
}

/** Removes the node, running or not, and by default its volumes. Resolves when everything is gone. */
export async function removeNode(
  api: DockerApi,
  id: string,
  { keepVolumes = false }: { readonly keepVolumes?: boolean } = {},
): Promise<void> {
  const volumeNames = keepVolumes ? [] : await listNodeVolumes(api, id);
  const { restoredImageId, sharedVolume } = await findUsedObjects(api, id);
  await removeContainer(api, id);
  await removeVolumes(api, volumeNames);
  if (sharedVolume !== null) await releaseSharedVolume(api, sharedVolume);
  if (restoredImageId !== null) await removeUnusedDisk(api, restoredImageId);
}

/**
 * Finds what a node uses but may share with others: the id of the snapshot image that a restored node runs on, and the
 * name of its shared volume. Each is null if the node has none.
 */
async function findUsedObjects(
  api: DockerApi,
  id: string,
): Promise<{ readonly restoredImageId: string | null; readonly sharedVolume: string | null }> {
  const container = await api.withClient({ purpose: 'inspect the node', acceptedStatuses: [404] }, (docker) =>
    docker.getContainer(id).inspect(),
  );
  const labels = container.Config?.Labels ?? {};
  return {
    restoredImageId: labels[labelKeys.snapshot] === undefined ? null : (container.Image ?? null),
    sharedVolume: labels[labelKeys.sharedVolume] ?? null,
  };
}

async function removeVolumes(api: DockerApi, names: readonly string[]): Promise<void> {
  for (const name of names) await removeVolume(api, name);
}

async function removeContainer(api: DockerApi, id: string, isRetry = false): Promise<void> {
  const remove = () =>
    api.withClient({ purpose: 'remove the node', acceptedStatuses: [404], timeout: 60_000 }, (docker) =>
      // `v` also removes the container's anonymous volumes.
      docker.getContainer(id).remove({ force: true, v: true }),
    );
  try {
    await removeUntilGone(api, id, () => unpauseAndRetryIfPaused(api, id, remove));
  } catch (error) {
    // Docker leaves a dead container if another client, such as an open app, has mounted it to read a file meanwhile.
    const isDead = error instanceof LabError && error.detail?.includes('failed to remove root filesystem') === true;
    if (isRetry || !isDead) throw error;
    await removeContainer(api, id, true);
  }
}

async function getContainerStatus(api: DockerApi, id: string): Promise<string> {
  const container = await api.withClient({ purpose: 'inspect the node' }, (docker) =>
    docker.getContainer(id).inspect(),
  );
  return container.State.Status;
}

/**
 * Runs `sendRequest`, and ignores its failure if the node is in the desired state anyway. If the node is neither
 * running nor paused, the failure becomes 'node/not-running'.
 */
async function ensureState(
  api: DockerApi,
  id: string,
  desiredState: string,
  sendRequest: () => Promise<unknown>,
): Promise<void> {
  try {
    await sendRequest();
  } catch (error) {
    const state = await getContainerStatus(api, id);
    if (state === desiredState) return;
    if (state === 'running' || state === 'paused' || !(error instanceof LabError)) throw error;
    throw new LabError('node/not-running', `The node is not running (${state}).`, { cause: error });
  }
}

/**
 * Runs `sendRequest`. If the engine refuses because the node is paused, resumes the node and retries. Podman, unlike
 * Docker, refuses to stop a paused container.
 */
async function unpauseAndRetryIfPaused(api: DockerApi, id: string, sendRequest: () => Promise<unknown>): Promise<void> {
  try {
    await sendRequest();
  } catch (error) {
    if (!(error instanceof LabError) || error.code === 'cancelled') throw error;
    if (!/paused/i.test(error.detail ?? '')) throw error;
    await unpauseDockerNode(api, id);
    await sendRequest();
  }
}
