import { LabError } from '../../../shared/errors.ts';
import { SharedWork } from '../../lib/shared-work.ts';
import type { EngineImages, ImageSource } from '../engine.ts';
import type { FoundImage } from '../found-resources.ts';
import { assertArchitectureSupported } from './architecture.ts';
import type { IncusApi } from './api.ts';
import { getContainerImageFiles, packImage, type ImageProperties, type ImageUpload } from './image-files.ts';
import { getDiskVersion, withVirtualMachineImage } from './machine-image.ts';
import { nullIfNotFound, listRecords } from './records.ts';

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
  /** For a virtual machine image, the result of `getDiskVersion` when it was built; otherwise null. */
  readonly diskVersion: string | null;
}

/**
 * Returns the Incus alias of an image tag. Aliases contain no colons, because `incus` would take the part before one
 * for the name of a remote.
 */
export const getImageAlias = (tag: string, isVirtualMachine = false): string =>
  tag.replaceAll(/[/:]/g, '-') + (isVirtualMachine ? '-vm' : '');

/**
 * Checks whether an image stays in the local container engine. Base images and the sidecar image do, since no node
 * starts from them.
 */
const isLocalOnly = (tag: string) => /^(quorate\/(base|net)|debian):/.test(tag);

/**
 * The node images of an Incus project. They are built by this computer's container engine, and uploaded to the cluster
 * once. In the cluster, an image is found by its alias, which is derived from its tag. A tag can have two images there:
 * one for containers, and a *disk*, which is a bootable image for virtual machines.
 */
export class ClusterImages {
  /** A cache of the images found in the cluster, by alias. */
  readonly #cache = new Map<string, ClusterImage>();
  readonly #diskBuilds = new SharedWork<void>();

  /**
   * @param localImages the images of this computer's container engine. Its methods fail if the computer has no such
   *   engine
   */
  constructor(
    private readonly api: IncusApi,
    private readonly localImages: EngineImages,
  ) {}

  async exists(tag: string): Promise<boolean> {
    return isLocalOnly(tag) ? this.localImages.exists(tag) : (await this.#fetchByAlias(getImageAlias(tag))) !== null;
  }

  /** Returns an image that the cluster has. @throws LabError 'image/unavailable' */
  async find(tag: string, isVirtualMachine = false): Promise<ClusterImage> {
    const alias = getImageAlias(tag, isVirtualMachine);
    const image = this.#cache.get(alias) ?? (await this.#fetchByAlias(alias));
    if (image !== null) return image;
    throw new LabError('image/unavailable', `The cluster does not have the image ${tag}.`);
  }

  pull(tag: string, onLine: (line: string) => void, signal: AbortSignal): Promise<void> {
    return this.localImages.pull(tag, onLine, signal);
  }

  import(source: ImageSource, signal: AbortSignal): Promise<void> {
    return this.localImages.import(source, signal);
  }

  /** Builds an image in the container engine unless it exists there, and uploads it unless it is local only. */
  async build(source: ImageSource, onLine: (line: string) => void, signal: AbortSignal): Promise<void> {
    const { tag } = source;
    if (!(await this.localImages.exists(tag))) await this.localImages.build(source, onLine, signal);
    const files = await getContainerImageFiles(this.localImages, tag);
    await assertArchitectureSupported(this.api, tag, files.architecture);
    if (isLocalOnly(tag)) return;
    onLine(`Copy ${tag} to the cluster`);
    await this.#upload(getImageAlias(tag), await packImage(tag, files, signal), signal);
  }

  /** Builds a disk from a local container image and uploads it, unless the cluster has an up-to-date one. */
  prepareDisk(tag: string, onLine: (line: string) => void, signal: AbortSignal): Promise<void> {
    const alias = getImageAlias(tag, /* isVirtualMachine */ true);
    const buildDisk = async (reportLine: (line: string) => void, buildSignal: AbortSignal) => {
      const isDiskCurrent = (await this.#fetchByAlias(alias))?.diskVersion === (await getDiskVersion());
      if (isDiskCurrent) return;
      await assertArchitectureSupported(
        this.api,
        tag,
        (await getContainerImageFiles(this.localImages, tag)).architecture,
      );
      await this.#removeByAlias(alias);
      const upload = (image: ImageUpload) => {
        reportLine(`Copy the disk of ${tag} to the cluster`);
        return this.#upload(alias, image, buildSignal);
      };
      await withVirtualMachineImage({ localImages: this.localImages, tag }, upload, reportLine, buildSignal);
    };
    return this.#diskBuilds.join(tag, buildDisk, onLine, signal);
  }

  /**
   * Lists the images, each with the nodes that use it. This includes nodes in snapshots, and nodes on unresponsive
   * hosts.
   */
  async list(): Promise<readonly FoundImage[]> {
    const [images, records] = await Promise.all([this.#fetchAll(), listRecords(this.api)]);
    return [...new Set(images.map(({ tag }) => tag))]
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
   * Returns the size of the image files of each tag. Incus does not report the further copies that the cluster's
   * members and storage pools make.
   */
  async measure(): Promise<ReadonlyMap<string, number>> {
    const bytesByTag = new Map<string, number>();
    for (const { tag, size } of await this.#fetchAll()) bytesByTag.set(tag, (bytesByTag.get(tag) ?? 0) + size);
    return bytesByTag;
  }

  /**
   * Removes both the container and the virtual machine image of a tag.
   * @throws LabError 'engine/conflict' while a node uses it
   */
  async remove(tag: string): Promise<void> {
    if (isLocalOnly(tag)) return this.localImages.remove(tag);
    const users = (await this.list()).find((image) => image.tag === tag)?.usedBy ?? [];
    if (users.length > 0) throw new LabError('engine/conflict', `The image ${tag} is used by ${users.join(', ')}.`);
    for (const isVirtualMachine of [false, true]) await this.#removeByAlias(getImageAlias(tag, isVirtualMachine));
  }

  /** Uploads an image, and then creates the alias that points to it. */
  async #upload(alias: string, upload: ImageUpload, signal: AbortSignal): Promise<void> {
    const requestPurpose = `copy the image ${alias}`;
    try {
      // An upload is not repeated once it has begun, and a kept connection may lead to a server that is gone. So first
      // make a request that finds a responsive server.
      await this.#fetchByAlias(alias);
      const request = {
        method: 'POST',
        path: '/images',
        timeout: uploadTimeoutMs,
        upload,
        purpose: requestPurpose,
        signal,
      } as const;
      const { metadata } = await this.api.runOperation(request);
      const body = { name: alias, target: String(metadata?.['fingerprint']) };
      await this.api.requestJson({ method: 'POST', path: '/images/aliases', body, purpose: requestPurpose, signal });
    } finally {
      await upload.close();
    }
  }

  async #removeByAlias(alias: string): Promise<void> {
    const image = await this.#fetchByAlias(alias);
    this.#cache.delete(alias);
    if (image === null) return;
    const requestPurpose = `remove the image ${alias}`;
    await nullIfNotFound(
      this.api.runOperation({ method: 'DELETE', path: `/images/${image.fingerprint}`, purpose: requestPurpose }),
    );
  }

  async #fetchAll(): Promise<readonly ClusterImage[]> {
    const call = { method: 'GET', path: '/images', query: { recursion: 1 }, purpose: 'list images' } as const;
    return (await this.api.requestJson<readonly ImageResponse[]>(call)).flatMap((image) => readImage(image) ?? []);
  }

  async #fetchByAlias(name: string): Promise<ClusterImage | null> {
    const requestPurpose = `look for the image ${name}`;
    const path = `/images/aliases/${encodeURIComponent(name)}`;
    const aliasResponse = await nullIfNotFound(
      this.api.requestJson<{ readonly target: string }>({ method: 'GET', path, purpose: requestPurpose }),
    );
    if (aliasResponse === null) return null;
    const response = await this.api.requestJson<ImageResponse>({
      method: 'GET',
      path: `/images/${aliasResponse.target}`,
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
  return { fingerprint, size, tag, environment, diskVersion: properties?.['quorate.disk'] ?? null };
}
