import { LabError } from '../../../shared/errors.ts';
import { SharedWork } from '../../lib/shared-work.ts';
import type { EngineImages, ImageSource } from '../engine.ts';
import type { FoundImage } from '../found-resources.ts';
import { assertArchitectureSupported } from './architecture.ts';
import type { IncusApi } from './api.ts';
import { getContainerImageFiles, packImage, type ImageProperties, type ImageUpload } from './image-files.ts';
import { getDiskVersion, withMachineImage } from './machine-image.ts';
import { ignoreMissing, listRecords } from './records.ts';

/** How long uploading an image to the cluster may take. Most images have 200 to 400 MB. */
const uploadTimeoutMs = 1_200_000;

/** Part of `Image` of Incus (shared/api/image.go). */
interface ImageResponse {
  readonly fingerprint: string;
  /** In bytes. */
  readonly size: number;
  readonly properties: Readonly<Record<string, string>> | null;
}

/** A node image in an Incus cluster. */
export interface ClusterImage extends ImageProperties {
  readonly fingerprint: string;
  /** In bytes. */
  readonly size: number;
  /** For a virtual machine image, the `getDiskVersion` with which it was built; otherwise null. */
  readonly disk: string | null;
}

/**
 * Returns the Incus alias of an image tag. Aliases contain no colons, because `incus` would take the part before one
 * for the name of a remote.
 */
export const getImageAlias = (tag: string, isMachine = false): string =>
  tag.replaceAll(/[/:]/g, '-') + (isMachine ? '-vm' : '');

/**
 * Checks whether an image stays in the local container engine. Base images and the sidecar image do, since no node
 * starts from them.
 */
const isLocalOnly = (tag: string) => /^(quorate\/(base|net)|debian):/.test(tag);

/**
 * The node images of an Incus project. They are built by this computer's container engine (`containers`), and uploaded
 * to the cluster once. In the cluster, an image is found by its alias, which is derived from its tag. A tag can have
 * two images there: one for containers, and a bootable disk for virtual machines (`isMachine`).
 */
export class ClusterImages {
  /** A cache of the images found in the cluster, by alias. */
  readonly #cache = new Map<string, ClusterImage>();
  readonly #diskBuilds = new SharedWork<void>();

  /** @param containers the engine that builds images. Its calls fail while there is none */
  constructor(
    private readonly api: IncusApi,
    private readonly containers: EngineImages,
  ) {}

  async has(tag: string): Promise<boolean> {
    return isLocalOnly(tag) ? this.containers.has(tag) : (await this.#fetchByAlias(getImageAlias(tag))) !== null;
  }

  /** Returns an image that the cluster has. @throws LabError 'image/unavailable' */
  async find(tag: string, isMachine = false): Promise<ClusterImage> {
    const alias = getImageAlias(tag, isMachine);
    const image = this.#cache.get(alias) ?? (await this.#fetchByAlias(alias));
    if (image !== null) return image;
    throw new LabError('image/unavailable', `The cluster does not have the image ${tag}.`);
  }

  pull(tag: string, onLine: (line: string) => void, signal: AbortSignal): Promise<void> {
    return this.containers.pull(tag, onLine, signal);
  }

  import(source: ImageSource, signal: AbortSignal): Promise<void> {
    return this.containers.import(source, signal);
  }

  /** Builds an image in the container engine unless it exists there, and uploads it unless it is local only. */
  async build(source: ImageSource, onLine: (line: string) => void, signal: AbortSignal): Promise<void> {
    const { tag } = source;
    if (!(await this.containers.has(tag))) await this.containers.build(source, onLine, signal);
    const files = await getContainerImageFiles(this.containers, tag);
    await assertArchitectureSupported(this.api, tag, files.architecture);
    if (isLocalOnly(tag)) return;
    onLine(`Copy ${tag} to the cluster`);
    await this.#upload(getImageAlias(tag), await packImage(tag, files, signal), signal);
  }

  /**
   * Builds a virtual machine image from a local container image and uploads it, unless the cluster has a current one.
   */
  prepareDisk(tag: string, onLine: (line: string) => void, signal: AbortSignal): Promise<void> {
    const alias = getImageAlias(tag, /* isMachine */ true);
    const buildDisk = async (reportLine: (line: string) => void, buildSignal: AbortSignal) => {
      const isDiskCurrent = (await this.#fetchByAlias(alias))?.disk === (await getDiskVersion());
      if (isDiskCurrent) return;
      await assertArchitectureSupported(
        this.api,
        tag,
        (await getContainerImageFiles(this.containers, tag)).architecture,
      );
      await this.#remove(alias);
      const upload = (image: ImageUpload) => {
        reportLine(`Copy the disk of ${tag} to the cluster`);
        return this.#upload(alias, image, buildSignal);
      };
      await withMachineImage({ containers: this.containers, tag }, upload, reportLine, buildSignal);
    };
    return this.#diskBuilds.join(tag, buildDisk, onLine, signal);
  }

  /** Lists the images with the nodes and saved nodes that use them, including nodes on unresponsive hosts. */
  async list(): Promise<readonly FoundImage[]> {
    const call = { method: 'GET', path: '/images', query: { recursion: 1 }, purpose: 'list images' } as const;
    const [images, records] = await Promise.all([this.api.json<readonly ImageResponse[]>(call), listRecords(this.api)]);
    return [...new Set(images.flatMap((image) => readImage(image)?.tag ?? []))]
      .toSorted((a, b) => a.localeCompare(b, 'en'))
      .map((tag) => {
        // Records are the Incus profiles that hold Quorate's metadata. The kind `saved` is a node in a snapshot.
        const recordsUsingImage = records.filter(
          ({ kind, facts }) => (kind === 'node' || kind === 'saved') && facts['image'] === tag,
        );
        return { tag, usedBy: recordsUsingImage.map(({ name }) => name).toSorted() };
      });
  }

  /**
   * Removes both the container and the virtual machine image of a tag.
   * @throws LabError 'engine/conflict' while a node uses it
   */
  async remove(tag: string): Promise<void> {
    const users = (await this.list()).find((image) => image.tag === tag)?.usedBy ?? [];
    if (users.length > 0) throw new LabError('engine/conflict', `The image ${tag} is used by ${users.join(', ')}.`);
    for (const isMachine of [false, true]) await this.#remove(getImageAlias(tag, isMachine));
  }

  /** Uploads an image, and then creates the alias that points to it. */
  async #upload(alias: string, upload: ImageUpload, signal: AbortSignal): Promise<void> {
    const requestPurpose = `copy the image ${alias}`;
    try {
      // An upload stream cannot be replayed on failover, so first make a request that finds a responsive server.
      await this.#fetchByAlias(alias);
      const request = {
        method: 'POST',
        path: '/images',
        timeout: uploadTimeoutMs,
        upload,
        purpose: requestPurpose,
        signal,
      } as const;
      const { metadata } = await this.api.operation(request);
      const body = { name: alias, target: String(metadata?.['fingerprint']) };
      await this.api.json({ method: 'POST', path: '/images/aliases', body, purpose: requestPurpose, signal });
    } finally {
      await upload.close();
    }
  }

  async #remove(alias: string): Promise<void> {
    const image = await this.#fetchByAlias(alias);
    this.#cache.delete(alias);
    if (image === null) return;
    const requestPurpose = `remove the image ${alias}`;
    await ignoreMissing(
      this.api.operation({ method: 'DELETE', path: `/images/${image.fingerprint}`, purpose: requestPurpose }),
    );
  }

  async #fetchByAlias(name: string): Promise<ClusterImage | null> {
    const requestPurpose = `look for the image ${name}`;
    const path = `/images/aliases/${encodeURIComponent(name)}`;
    const alias = await ignoreMissing(
      this.api.json<{ readonly target: string }>({ method: 'GET', path, purpose: requestPurpose }),
    );
    if (alias === null) return null;
    const response = await this.api.json<ImageResponse>({
      method: 'GET',
      path: `/images/${alias.target}`,
      purpose: requestPurpose,
    });
    const image = readImage(response);
    if (image !== null) this.#cache.set(name, image);
    return image;
  }
}

/** Converts an image response. Returns null for an image that Quorate did not upload. */
function readImage({ fingerprint, size, properties }: ImageResponse): ClusterImage | null {
  const tag = properties?.['quorate.tag'];
  if (tag === undefined) return null;
  const environment = JSON.parse(properties?.['quorate.environment'] ?? '{}') as ImageProperties['environment'];
  return { fingerprint, size, tag, environment, disk: properties?.['quorate.disk'] ?? null };
}
