import { LabError } from '../../../shared/errors.ts';
import { SharedWork } from '../../lib/shared-work.ts';
import type { EngineImages, ImageSource } from '../engine.ts';
import type { FoundImage } from '../found.ts';
import { refuseForeign } from './architecture.ts';
import type { IncusApi } from './api.ts';
import { filesOf, packImage, type ImageProperties, type Upload } from './image-files.ts';
import { diskVersion, withMachineImage } from './machine-image.ts';
import { ignoreMissing, listRecords } from './records.ts';

/** Milliseconds to copy an image to the cluster. Most have 200 to 400 MB. */
const copyTimeout = 1_200_000;

/** Part of `Image` of Incus (shared/api/image.go). */
interface ImageAnswer {
  readonly fingerprint: string;
  /** In bytes. */
  readonly size: number;
  readonly properties: Readonly<Record<string, string>> | null;
}

/** A node image in the cluster. */
export interface ClusterImage extends ImageProperties {
  readonly fingerprint: string;
  /** In bytes. */
  readonly size: number;
  /** `diskVersion` of an image for virtual machines. */
  readonly disk: string | null;
}

/** Aliases have no colons: `incus` would take what is before one for a server. */
export const aliasOf = (tag: string, isMachine = false): string =>
  tag.replaceAll(/[/:]/g, '-') + (isMachine ? '-vm' : '');

/** No node starts from a base image or from that of sidecars, so they stay in the container engine. */
const staysHere = (tag: string) => /^(quorate\/(base|net)|debian):/.test(tag);

/**
 * The node images of a project. They are built by the container engine of this computer, and copied to the cluster
 * once.
 */
export class ClusterImages {
  /** By alias. */
  readonly #known = new Map<string, ClusterImage>();
  readonly #disks = new SharedWork<void>();

  /** @param containers the engine that builds images. Its calls fail while there is none */
  constructor(
    private readonly api: IncusApi,
    private readonly containers: EngineImages,
  ) {}

  async has(tag: string): Promise<boolean> {
    return staysHere(tag) ? this.containers.has(tag) : (await this.#ask(aliasOf(tag))) !== null;
  }

  /** @throws LabError 'image/unavailable' */
  async find(tag: string, isMachine = false): Promise<ClusterImage> {
    const alias = aliasOf(tag, isMachine);
    const found = this.#known.get(alias) ?? (await this.#ask(alias));
    if (found !== null) return found;
    throw new LabError('image/unavailable', `The cluster does not have the image ${tag}.`);
  }

  pull(tag: string, onLine: (line: string) => void, signal: AbortSignal): Promise<void> {
    return this.containers.pull(tag, onLine, signal);
  }

  import(source: ImageSource, signal: AbortSignal): Promise<void> {
    return this.containers.import(source, signal);
  }

  async build(source: ImageSource, onLine: (line: string) => void, signal: AbortSignal): Promise<void> {
    const { tag } = source;
    if (!(await this.containers.has(tag))) await this.containers.build(source, onLine, signal);
    const files = await filesOf(this.containers, tag);
    await refuseForeign(this.api, tag, files.architecture);
    if (staysHere(tag)) return;
    onLine(`Copy ${tag} to the cluster`);
    await this.#upload(aliasOf(tag), await packImage(tag, files, signal), signal);
  }

  /** Makes an image for virtual machines of one that the container engine has, unless the cluster has it. */
  prepareDisk(tag: string, onLine: (line: string) => void, signal: AbortSignal): Promise<void> {
    const alias = aliasOf(tag, true);
    const make = async (say: (line: string) => void, abort: AbortSignal) => {
      if ((await this.#ask(alias))?.disk === (await diskVersion())) return;
      await refuseForeign(this.api, tag, (await filesOf(this.containers, tag)).architecture);
      await this.#remove(alias);
      const upload = (image: Upload) => {
        say(`Copy the disk of ${tag} to the cluster`);
        return this.#upload(alias, image, abort);
      };
      await withMachineImage({ containers: this.containers, tag }, upload, say, abort);
    };
    return this.#disks.join(tag, make, onLine, signal);
  }

  /** Includes what nodes use them, also nodes on a host that does not respond. */
  async list(): Promise<readonly FoundImage[]> {
    const call = { method: 'GET', path: '/images', query: { recursion: 1 }, what: 'list images' } as const;
    const [images, records] = await Promise.all([this.api.json<readonly ImageAnswer[]>(call), listRecords(this.api)]);
    return [...new Set(images.flatMap((image) => readImage(image)?.tag ?? []))]
      .toSorted((a, b) => a.localeCompare(b, 'en'))
      .map((tag) => {
        const users = records.filter(
          ({ kind, facts }) => (kind === 'node' || kind === 'saved') && facts['image'] === tag,
        );
        return { tag, usedBy: users.map(({ name }) => name).toSorted() };
      });
  }

  /** @throws LabError 'engine/conflict' while a node uses it */
  async remove(tag: string): Promise<void> {
    const users = (await this.list()).find((one) => one.tag === tag)?.usedBy ?? [];
    if (users.length > 0) throw new LabError('engine/conflict', `The image ${tag} is used by ${users.join(', ')}.`);
    for (const isMachine of [false, true]) await this.#remove(aliasOf(tag, isMachine));
  }

  async #upload(name: string, upload: Upload, signal: AbortSignal): Promise<void> {
    const what = `copy the image ${name}`;
    try {
      // An upload cannot be repeated, so this first finds a server that responds.
      await this.#ask(name);
      const sent = { method: 'POST', path: '/images', timeout: copyTimeout, upload, what, signal } as const;
      const body = { name, target: String((await this.api.operation(sent)).metadata?.['fingerprint']) };
      await this.api.json({ method: 'POST', path: '/images/aliases', body, what, signal });
    } finally {
      await upload.close();
    }
  }

  async #remove(name: string): Promise<void> {
    const image = await this.#ask(name);
    this.#known.delete(name);
    if (image === null) return;
    const what = `remove the image ${name}`;
    await ignoreMissing(this.api.operation({ method: 'DELETE', path: `/images/${image.fingerprint}`, what }));
  }

  async #ask(name: string): Promise<ClusterImage | null> {
    const what = `look for the image ${name}`;
    const path = `/images/aliases/${encodeURIComponent(name)}`;
    const alias = await ignoreMissing(this.api.json<{ readonly target: string }>({ method: 'GET', path, what }));
    if (alias === null) return null;
    const answer = await this.api.json<ImageAnswer>({ method: 'GET', path: `/images/${alias.target}`, what });
    const image = readImage(answer);
    if (image !== null) this.#known.set(name, image);
    return image;
  }
}

/** Null for an image that Quorate did not copy. */
function readImage({ fingerprint, size, properties }: ImageAnswer): ClusterImage | null {
  const tag = properties?.['quorate.tag'];
  if (tag === undefined) return null;
  const environment = JSON.parse(properties?.['quorate.environment'] ?? '{}') as ImageProperties['environment'];
  return { fingerprint, size, tag, environment, disk: properties?.['quorate.disk'] ?? null };
}
