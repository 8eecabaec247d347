import type { ImageInfo, VolumeInspectInfo } from 'dockerode';
import { LabError } from '../../../shared/errors.ts';
import type { DockerApi } from './api.ts';
import { copyVolume } from './copy-volume.ts';
import { listImagesWithRetry } from './images.ts';
import { removeStagingContainers } from './staging-container.ts';
import { measureVolumeSizes } from './volume-sizes.ts';
import { createVolume, removeVolume, listLabVolumes } from './volumes.ts';
import type { FoundSnapshot, SnapshotId, SnapshotOperation } from '../found-resources.ts';
import type { NodeSpec } from '../specs.ts';
import { buildSnapshotLabels, labelKeys } from '../labels.ts';
import {
  getRecordVolumeName,
  getSavedImageTag,
  getSavedVolumeName,
  getInterimRecordVolumeName,
  getSnapshotMarkerName,
} from '../snapshot-names.ts';

/**
 * Snapshots on Docker and Podman. A snapshot consists of these parts, which are found by their labels:
 * - An empty volume whose label holds the record: Quorate's description of the snapshot, which this file does not
 *   parse.
 * - For each node, a copy of each of its volumes.
 * - For each node, a saved disk: an image committed from its container. The image is created last, so a node is
 *   completely saved if its image exists.
 *
 * While a snapshot is being taken or restored, the lab also has an empty marker volume that names this operation.
 */

/**
 * Begins a snapshot by creating the volume that holds its record.
 * @throws LabError 'engine/conflict' if the lab already has a snapshot with that name
 */
export async function beginSnapshot(api: DockerApi, snapshot: SnapshotId, record: string): Promise<void> {
  const existing = await listSnapshots(api, snapshot.lab);
  if (existing.some(({ name }) => name === snapshot.name))
    throw new LabError('engine/conflict', `${snapshot.lab} already has a snapshot named ${snapshot.name}.`);
  await createRecordVolume(api, getRecordVolumeName(snapshot), snapshot, record);
}

/**
 * Replaces a snapshot's record. The labels of a volume cannot be changed, so the volume is created again. Another one
 * has the record meanwhile, so that an interruption leaves the snapshot with the old record or the new one.
 */
export async function replaceSnapshotRecord(api: DockerApi, snapshot: SnapshotId, record: string): Promise<void> {
  const { volumes } = await listSnapshotParts(api, snapshot.lab, /* withImages */ false);
  const [usual, interim] = [getRecordVolumeName(snapshot), getInterimRecordVolumeName(snapshot)];
  if (!volumes.some(({ Name: name }) => name === interim)) await createRecordVolume(api, interim, snapshot, record);
  await removeVolume(api, usual);
  await createRecordVolume(api, usual, snapshot, record);
  await removeVolume(api, interim);
}

const createRecordVolume = (api: DockerApi, name: string, snapshot: SnapshotId, record: string): Promise<void> =>
  createVolume(api, name, { ...buildSnapshotLabels(snapshot), [labelKeys.snapshotRecord]: record });

/**
 * Lists the snapshots of one lab or all labs, by grouping their labelled volumes and images.
 * @param options `measuresVolumes` adds the copied volumes to the size of each node, which is slow. `skipsSavedNodes`
 *   lists no images, so that `savedNodes` is empty
 */
export async function listSnapshots(
  api: DockerApi,
  lab?: string,
  {
    measuresVolumes = false,
    skipsSavedNodes = false,
  }: { readonly measuresVolumes?: boolean; readonly skipsSavedNodes?: boolean } = {},
): Promise<readonly FoundSnapshot[]> {
  const { volumes, images } = await listSnapshotParts(api, lab, /* withImages */ !skipsSavedNodes);
  const bytesByVolume =
    measuresVolumes && volumes.some(isVolumeCopy) ? await measureVolumeSizes(api) : new Map<string, number>();
  const descriptions = listDistinctSnapshots([...volumes, ...images]).map(async (snapshot): Promise<FoundSnapshot> => {
    const snapshotVolumes = volumes.filter((volume) => belongsToSnapshot(volume, snapshot));
    const savedNodes = images
      .filter((image) => belongsToSnapshot(image, snapshot))
      .map((image) => measureSavedNode(api, image, snapshotVolumes, bytesByVolume));
    const record = findRecord(snapshotVolumes);
    const operation = findOperationInProgress(snapshotVolumes, snapshot.lab);
    return { ...snapshot, record, savedNodes: await Promise.all(savedNodes), operationInProgress: operation };
  });
  return Promise.all(descriptions);
}

/** Whether a volume is the copy of a node's volume, rather than the record or the marker. */
const isVolumeCopy = ({ Labels: labels }: VolumeInspectInfo) => labels?.[labelKeys.originalVolume] !== undefined;

/** Returns the node whose disk an image holds, with the size of that disk and of the node's measured volume copies. */
async function measureSavedNode(
  api: DockerApi,
  image: ImageInfo,
  snapshotVolumes: readonly VolumeInspectInfo[],
  bytesByVolume: ReadonlyMap<string, number>,
): Promise<FoundSnapshot['savedNodes'][number]> {
  const node = getSavedNodeName(image) ?? '';
  const nodeVolumeCopies = snapshotVolumes.filter(
    (volume) => isVolumeCopy(volume) && volume.Labels?.[labelKeys.node] === node,
  );
  const volumeBytes = nodeVolumeCopies.reduce((sum, { Name: name }) => sum + (bytesByVolume.get(name) ?? 0), 0);
  const hasUnmeasuredVolumes = nodeVolumeCopies.some(({ Name: name }) => !bytesByVolume.has(name));
  return {
    node,
    bytes: volumeBytes + (await getTopLayerBytes(api, image.Id)),
    ...(hasUnmeasuredVolumes ? { hasUnmeasuredVolumes } : {}),
  };
}

function findRecord(snapshotVolumes: readonly VolumeInspectInfo[]): string | null {
  const records = snapshotVolumes.map(({ Labels: labels }) => labels?.[labelKeys.snapshotRecord]);
  return records.find((record) => record !== undefined) ?? null;
}

/** Returns the operation that the lab's marker volume names, or null if that marker is not among these volumes. */
function findOperationInProgress(snapshotVolumes: readonly VolumeInspectInfo[], lab: string): SnapshotOperation | null {
  const markerVolume = snapshotVolumes.find(({ Name: name }) => name === getSnapshotMarkerName(lab));
  const operation = markerVolume?.Labels?.[labelKeys.snapshotOperation];
  return operation === 'take' || operation === 'restore' ? operation : null;
}

/**
 * Removes a snapshot. The volume with the record goes last, so that an interrupted removal can be repeated. An image
 * that a node still uses is only untagged. `removeUnusedDisk` removes that image when its last node is gone.
 */
export async function removeSnapshot(
  api: DockerApi,
  engineKind: 'docker' | 'podman',
  snapshot: SnapshotId,
): Promise<void> {
  await removeStagingContainers(api, snapshot);
  const { volumes: allVolumes, images } = await listSnapshotParts(api, snapshot.lab);
  for (const image of images.filter((candidate) => belongsToSnapshot(candidate, snapshot))) {
    await untagImage(api, engineKind, getSavedImageTag(snapshot, getSavedNodeName(image) ?? ''), image.Id);
    await removeUnusedDisk(api, image.Id);
    // The parent image may be the disk of a removed snapshot, which could not be deleted while this image was based on
    // it.
    if (image.ParentId) await removeUnusedDisk(api, image.ParentId);
  }
  const volumes = allVolumes.filter((volume) => belongsToSnapshot(volume, snapshot));
  const hasRecord = (volume: VolumeInspectInfo) => Number(findRecord([volume]) !== null);
  for (const { Name: name } of volumes.toSorted((a, b) => hasRecord(a) - hasRecord(b))) await removeVolume(api, name);
}

/**
 * Lists the volumes and tagged images that belong to the snapshots of one lab or all labs. Filters by a single label,
 * since Podman finds nothing with two.
 */
async function listSnapshotParts(
  api: DockerApi,
  lab?: string,
  withImages = true,
): Promise<{ readonly volumes: readonly VolumeInspectInfo[]; readonly images: readonly ImageInfo[] }> {
  const filters = { label: [lab === undefined ? labelKeys.snapshotLab : `${labelKeys.snapshotLab}=${lab}`] };
  const [{ Volumes: snapshotVolumes }, images] = await Promise.all([
    api.withClient({ purpose: 'list snapshots' }, (docker) => docker.listVolumes({ filters })),
    withImages ? listImagesWithRetry(api, filters) : [],
  ]);
  return { volumes: snapshotVolumes ?? [], images: images.filter((image) => getSavedNodeName(image) !== null) };
}

const readSnapshotId = ({ Labels: labels }: Pick<VolumeInspectInfo, 'Labels'>): SnapshotId => ({
  lab: labels?.[labelKeys.snapshotLab] ?? '',
  name: labels?.[labelKeys.snapshot] ?? '',
});

function listDistinctSnapshots(parts: readonly Pick<VolumeInspectInfo, 'Labels'>[]): readonly SnapshotId[] {
  const snapshotsByKey = new Map(parts.map((part) => [JSON.stringify(readSnapshotId(part)), readSnapshotId(part)]));
  return [...snapshotsByKey.values()];
}

function belongsToSnapshot(part: Pick<VolumeInspectInfo, 'Labels'>, { lab, name }: SnapshotId): boolean {
  const owner = readSnapshotId(part);
  return owner.lab === lab && owner.name === name;
}

/** Creates the volume that marks a lab as being saved or restored or, if `operation` is null, removes it. */
export async function markSnapshotOperation(
  api: DockerApi,
  snapshot: SnapshotId,
  operation: SnapshotOperation | null,
): Promise<void> {
  // A process that was killed after its last commit has left its staging containers beside a complete snapshot.
  if (operation === null) await removeStagingContainers(api, snapshot);
  const markerName = getSnapshotMarkerName(snapshot.lab);
  if ((await listLabVolumes(api, snapshot.lab)).includes(markerName)) await removeVolume(api, markerName);
  if (operation === null) return;
  await createVolume(api, markerName, {
    ...buildSnapshotLabels(snapshot),
    [labelKeys.lab]: snapshot.lab,
    [labelKeys.snapshotOperation]: operation,
  });
}

/**
 * Copies the saved data into the new volumes of a node.
 * @throws LabError 'engine/not-found' if the snapshot does not have this node
 */
export async function restoreNodeVolumes(
  api: DockerApi,
  { lab, node, volumes: nodeVolumes = [], snapshot: name = '' }: NodeSpec,
  signal: AbortSignal,
): Promise<void> {
  if (nodeVolumes.length === 0) return;
  const snapshot = { lab, name };
  const { Config: config } = await api.withClient({ purpose: 'inspect a saved disk', signal }, (docker) =>
    docker.getImage(getSavedImageTag(snapshot, node)).inspect(),
  );
  // Each volume is copied in a helper container. That container runs the original node image: from the saved disk, it
  // would inherit the labels of a node.
  const originalImage = config.Labels?.[labelKeys.originalImage] ?? '';
  const copies = nodeVolumes.map((volume) => ({
    helperImage: originalImage,
    sourceVolume: getSavedVolumeName(volume.name, snapshot),
    targetVolume: volume.name,
    snapshot,
  }));
  await Promise.all(copies.map((copy) => copyVolume(api, copy, signal)));
}

/** On Docker, the repository to which a saved disk is retagged if its snapshot is removed while nodes still use it. */
const inUseRepository = 'quorate-snapshot/in-use';

/** Removes the image of a saved disk if it belongs to no snapshot and no node uses it. */
export async function removeUnusedDisk(api: DockerApi, imageId: string): Promise<void> {
  const image = await api.withClient({ purpose: 'inspect a saved disk', acceptedStatuses: [404] }, (docker) =>
    docker.getImage(imageId).inspect(),
  );
  const tags = image.RepoTags ?? [];
  const isGone = image.Id === undefined;
  const hasOtherTag = tags.some((tag) => !tag.startsWith(`${inUseRepository}:`));
  if (isGone || hasOtherTag) return;
  // An image without a tag is removed by its id.
  const [name = imageId] = tags;
  // The status 409 means that a node runs on the image, or that a later snapshot is based on it.
  await api.withClient({ purpose: 'remove a saved disk', acceptedStatuses: [404, 409] }, (docker) =>
    docker.getImage(name).remove(),
  );
}

/**
 * Untags an image, even while a node uses it. A forced removal would not do: Podman would also remove the node, and
 * Docker 20.10 would remove the image of a stopped node, which then could not be saved again.
 */
async function untagImage(api: DockerApi, engineKind: 'docker' | 'podman', tag: string, id: string): Promise<void> {
  const purpose = `remove ${tag}`;
  if (engineKind === 'podman') {
    await api.json({
      method: 'POST',
      path: `/v4.0.0/libpod/images/${encodeURIComponent(tag)}/untag`,
      purpose,
      acceptedStatuses: [404],
    });
    return;
  }
  const removeTag = () =>
    api.withClient({ purpose, acceptedStatuses: [404] }, (docker) => docker.getImage(tag).remove());
  try {
    await removeTag();
  } catch (error) {
    if (!(error instanceof LabError) || error.code !== 'engine/conflict') throw error;
    // Docker refuses to remove the last tag of an image that is in use, so add another tag first.
    await api.withClient({ purpose }, (docker) =>
      docker.getImage(id).tag({ repo: inUseRepository, tag: id.slice(-12) }),
    );
    await removeTag();
  }
}

/**
 * Returns the name of the node whose disk an image holds, from a tag like `quorate-snapshot/LAB/NODE:SNAPSHOT`, which
 * Podman prefixes with a registry. Returns null if the image has no such tag.
 */
function getSavedNodeName({ RepoTags: tags }: ImageInfo): string | null {
  const nodeNames = (tags ?? []).map((tag) => /(?:^|\/)quorate-snapshot\/[^/]+\/([^/:]+):/.exec(tag)?.[1]);
  return nodeNames.find((node) => node !== undefined) ?? null;
}

/** Returns the size of an image's top layer, which holds what the node changed on its disk. */
async function getTopLayerBytes(api: DockerApi, id: string): Promise<number> {
  const layers: readonly { readonly Size: number }[] = await api.withClient(
    { purpose: 'measure a saved disk' },
    (docker) => docker.getImage(id).history(),
  );
  return layers[0]?.Size ?? 0;
}
