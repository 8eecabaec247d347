import { createHash } from 'node:crypto';
import type { ImageInfo } from 'dockerode';
import pLimit from 'p-limit';
import type { DockerApi } from './api.ts';
import { listImagesWithRetry, listQuorateTags } from './images.ts';

type Api = Pick<DockerApi, 'withClient'>;

/** An entry of `GET /images/{name}/history`. */
interface HistoryEntry {
  /** In seconds since 1970. */
  readonly Created: number;
  readonly CreatedBy: string;
  readonly Size: number;
}

/** One step of an image's history. Two images share the step's layer if they have the same key. */
interface Layer {
  readonly key: string;
  readonly createdSeconds: number;
  readonly unpackedBytes: number;
}

interface LayeredImage {
  /** Empty if the image is not Quorate's. */
  readonly tags: readonly string[];
  readonly totalBytes: number;
  /** The oldest layer first. */
  readonly layers: readonly Layer[];
}

/** Leaves the engine free for other requests while the histories of hundreds of images are read. */
const maxConcurrentRequests = 3;

/** The layers of each image id, which never change. */
const layerCaches = new WeakMap<Api, Map<string, readonly Layer[]>>();

/**
 * Implements `EngineImages.measure` for Docker and Podman. The engines' own disk usage report is of no use here: it
 * cannot say what a set of images shares, and Docker 20.10 scans all containers and volumes for it.
 */
export async function measureImages(
  api: Api,
  removalGroups: readonly (readonly string[])[],
): Promise<ReadonlyMap<string, number>> {
  const listed = await listImagesWithRetry(api);
  const isOurs = (image: ImageInfo) => listQuorateTags(image).length > 0;
  const ownImages = await readLayeredImages(api, listed.filter(isOurs));
  // Any other image can keep a layer of a removed one. It cannot share a layer that is newer than itself.
  const oldestLayerSeconds = Math.min(...ownImages.map(({ layers }) => layers[0]?.createdSeconds ?? Infinity));
  const canKeepLayers = (image: ImageInfo) => !isOurs(image) && image.Created >= oldestLayerSeconds;
  const otherImages =
    removalGroups.flat().length === 0 ? [] : await readLayeredImages(api, listed.filter(canKeepLayers));

  const bytesByLayer = measureLayers(ownImages);
  const bytesByTag = new Map<string, number>();
  const takeUncountedBytes = ({ layers }: LayeredImage) => {
    const bytes = sum(layers.map(({ key }) => bytesByLayer.get(key) ?? 0));
    for (const { key } of layers) bytesByLayer.delete(key);
    return Math.round(bytes);
  };
  const countTags = (isSelected: (tag: string) => boolean) => {
    for (const image of sortParentsFirst(ownImages))
      for (const tag of image.tags.filter(isSelected)) bytesByTag.set(tag, takeUncountedBytes(image));
  };
  // Each layer counts for the image that keeps it longest.
  countTags((tag) => !removalGroups.flat().includes(tag));
  for (const image of otherImages) takeUncountedBytes(image);
  for (const group of removalGroups.toReversed()) countTags((tag) => group.includes(tag));
  return bytesByTag;
}

/** How long the classic builder holds its layers in the containerd image store (seen with Docker 28.5). */
const buildLeaseMs = 8 * 3_600_000;

/**
 * Checks whether containerd can still hold layers of these images for the build that made them. Only a prune would end
 * that early, and it would also end the leases of the user's running builds and pulls.
 */
export async function hasLeasedLayers(api: Api, tags: readonly string[]): Promise<boolean> {
  const info: unknown = await api.withClient({ purpose: 'read its image store' }, (docker) => docker.info());
  const { DriverStatus: driverStatus } = info as { readonly DriverStatus?: readonly (readonly string[])[] | null };
  if (!(driverStatus ?? []).flat().includes('io.containerd.snapshotter.v1')) return false;
  return (await listImagesWithRetry(api)).some(
    (image) =>
      Date.now() - image.Created * 1000 < buildLeaseMs && listQuorateTags(image).some((tag) => tags.includes(tag)),
  );
}

/**
 * Returns the disk space of each layer. The history has only unpacked sizes, but Docker's containerd image store also
 * keeps each layer compressed, which only the size of the whole image includes (seen with Docker 28). So what an image
 * adds to the layers that are already known is divided among its new layers, in proportion to their unpacked sizes.
 */
function measureLayers(images: readonly LayeredImage[]): Map<string, number> {
  const bytesByLayer = new Map<string, number>();
  for (const { layers, totalBytes } of sortParentsFirst(images)) {
    const newLayers = layers.filter(({ key }) => !bytesByLayer.has(key));
    const addedBytes = Math.max(0, totalBytes - sum(layers.map(({ key }) => bytesByLayer.get(key) ?? 0)));
    const unpackedTotal = sum(newLayers.map(({ unpackedBytes }) => unpackedBytes));
    for (const { key, unpackedBytes } of newLayers)
      bytesByLayer.set(key, addedBytes * (unpackedTotal === 0 ? 1 / newLayers.length : unpackedBytes / unpackedTotal));
  }
  return bytesByLayer;
}

async function readLayeredImages(api: Api, images: readonly ImageInfo[]): Promise<readonly LayeredImage[]> {
  const cache = layerCaches.get(api) ?? new Map<string, readonly Layer[]>();
  layerCaches.set(api, cache);
  const limitConcurrency = pLimit(maxConcurrentRequests);
  const readImage = async (image: ImageInfo): Promise<LayeredImage> => {
    const layers = cache.get(image.Id) ?? (await limitConcurrency(() => readLayers(api, image.Id)));
    if (layers.length > 0) cache.set(image.Id, layers);
    return { tags: listQuorateTags(image), totalBytes: image.Size, layers };
  };
  return Promise.all(images.map(readImage));
}

/** Reads the layers of an image. Returns none if it has been removed since it was listed. */
async function readLayers(api: Api, id: string): Promise<readonly Layer[]> {
  const history: unknown = await api.withClient({ purpose: 'measure an image', acceptedStatuses: [404] }, (docker) =>
    docker.getImage(id).history(),
  );
  if (!Array.isArray(history)) return [];
  // The history has no layer ids, so a layer is identified by all steps that have led to it.
  const hash = createHash('sha256');
  return (history as readonly HistoryEntry[]).toReversed().map(({ Created: created, CreatedBy: step, Size: size }) => ({
    key: hash
      .update(JSON.stringify([created, step, size]))
      .copy()
      .digest('base64'),
    createdSeconds: created,
    unpackedBytes: size,
  }));
}

const sortParentsFirst = (images: readonly LayeredImage[]) =>
  images.toSorted((a, b) => a.layers.length - b.layers.length);

const sum = (numbers: readonly number[]) => numbers.reduce((total, number) => total + number, 0);
