import { readdir } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { fromWireError, LabError, toWireError, type WireError } from '../../../shared/errors.ts';
import type { ImageState, RemovedImage } from '../../../shared/model/recipe.ts';
import type { Engine } from '../engine.ts';
import type { FoundImage } from '../found.ts';
import { ensureBaseImage, findBaseImage, type BaseImageOptions } from './base-image.ts';
import { suiteOf, type Suite } from '../../lib/debian-suites.ts';
import { withBuildFix } from './build-fix.ts';
import { BuildOrder } from './build-order.ts';
import { readImageFolder, type BuildSource, type OtherImages } from './build-source.ts';
import { SharedWork } from '../../lib/shared-work.ts';

/** Tags of images that this class builds. */
const builtTag = /^quorate\/[a-z0-9-]+:([0-9a-f]{8}|[0-9a-f]{32})$/;

/** The image of sidecars, with nftables, iproute2, tcpdump and Perl. It is built when it is first needed. */
export const netImage = 'net';

export interface ImagesOptions {
  readonly engine: Engine;
  /** Folder with a build context for each image: `resources/images`. */
  readonly resources: string;
  readonly others?: OtherImages;
  readonly platform?: NodeJS.Platform;
  readonly isRoot?: boolean;
}

/**
 * The node images. Tags contain a hash of the content, so an image that exists is up to date. `base:<suite>` is Debian,
 * and each of the others is built from a folder of `resources/images`, or from that of a recipe.
 */
export class Images {
  private readonly engine: Engine;
  private readonly resources: string;
  private readonly others: OtherImages | undefined;
  private readonly host: Pick<BaseImageOptions, 'canBootstrap' | 'isRoot'>;
  private readonly order = new BuildOrder();
  private readonly work = new Map<Engine, SharedWork<string>>();
  /** A name is here once for each caller that builds it. */
  private readonly building: string[] = [];
  /** Why the last attempt to build an image failed. Only for the image whose own build failed, not for its children. */
  private readonly failures = new Map<string, WireError>();
  /** The last line of each image that a caller of `ensure` waits for. */
  private readonly lines = new Map<string, string>();
  private readonly lineListeners = new Set<() => void>();
  private readonly listeners = new Set<() => void>();

  constructor(options: ImagesOptions) {
    this.engine = options.engine;
    this.resources = options.resources;
    this.others = options.others;
    this.host = { canBootstrap: (options.platform ?? process.platform) === 'linux', isRoot: options.isRoot };
  }

  /**
   * The tag of an image: `quorate/<name>:<8 hex digits>`, a hash of its files and of its parent's tag.
   * `base:trixie` is always `quorate/base:trixie`, even if `ensure` would use Debian's own image.
   * @throws LabError 'input/unknown'
   */
  async tag(name: string): Promise<string> {
    const base = baseOf(name);
    if (base !== null) return `quorate/base:${base}`;
    const source = await this.source(name);
    return source.tag(await this.tag(source.parent));
  }

  /**
   * `building` while this process builds it, or its parents for it; `unknown` if the engine is unreachable.
   * @throws LabError 'input/unknown'
   */
  async state(name: string): Promise<ImageState> {
    const tag = await this.tag(name);
    if (this.building.includes(name)) return 'building';
    const base = baseOf(name);
    try {
      const found = base === null ? this.engine.images.has(tag) : findBaseImage(this.engine, base);
      const present = ((await found) ?? false) !== false;
      return present ? 'ready' : 'to-build';
    } catch (error) {
      if (error instanceof LabError) return 'unknown';
      throw error;
    }
  }

  /**
   * Why this process could not build the image, or one that it is based on. Null if there was no such attempt, or the
   * image exists by now.
   * @throws LabError 'input/unknown'
   */
  async failure(name: string): Promise<WireError | null> {
    if (this.failures.size === 0) return null;
    for (const one of (await this.lineage(name)).toReversed()) {
      if ((await this.state(one)) !== 'to-build') return null;
      const failure = this.failures.get(one);
      if (failure !== undefined) return failure;
    }
    return null;
  }

  /** Calls the listener when a build starts or ends. Returns a function that removes the listener. */
  onChange(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /**
   * Builds the image if it does not exist, and returns its tag. Simultaneous calls share one build, which is cancelled
   * when all are aborted. Builds of {@link prebuild} that this one does not need are interrupted until it has ended.
   * @param engine by default the one whose images `state` shows
   * @throws LabError 'image/unavailable' | 'image/build-failed' | 'cancelled' | 'engine/*'
   */
  async ensure(
    name: string,
    onLine: (line: string) => void,
    signal: AbortSignal,
    engine: Engine = this.engine,
  ): Promise<string> {
    if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
    const tag = await this.tag(name);
    if (await engine.images.has(tag)) return tag;
    const show = (line: string) => {
      onLine(line);
      this.showLine(name, line);
    };
    try {
      this.showLine(name, `Build ${tag}`);
      return await this.order.first(await this.lineage(name), () => this.join(name, engine, show, signal));
    } finally {
      this.showLine(name, null);
    }
  }

  /**
   * Calls the listener now and with each line while `ensure` builds this image, and with null while it does not.
   * Returns a function that ends this.
   */
  watchLine(name: string, onLine: (line: string | null) => void): () => void {
    let last = this.lines.get(name) ?? null;
    const listener = () => {
      const line = this.lines.get(name) ?? null;
      if (line !== last) onLine(line);
      last = line;
    };
    this.lineListeners.add(listener);
    onLine(last);
    return () => this.lineListeners.delete(listener);
  }

  /**
   * Builds the image while no caller of {@link ensure} waits for another one. A parent that has failed is not tried
   * again.
   * @throws as `ensure`
   */
  async prebuild(name: string, onLine: (line: string) => void, signal: AbortSignal): Promise<void> {
    if ((await this.state(name)) === 'ready') return;
    for (const one of await this.lineage(name)) {
      const failure = await this.failure(one);
      if (failure !== null) throw fromWireError(failure);
      const build = (abort: AbortSignal) => this.whileBuilding(name, () => this.join(one, this.engine, onLine, abort));
      await this.order.later(one, build, signal);
    }
  }

  /**
   * Images built from other versions of the files in `resources/images` or of recipes, by this Quorate or another one.
   * @throws LabError 'engine/*'
   */
  async old(): Promise<readonly FoundImage[]> {
    const folders = await readdir(this.resources, { withFileTypes: true });
    const names = folders.filter((entry) => entry.isDirectory()).map((entry) => entry.name);
    const wanted = [...names, ...(this.others?.wanted() ?? [])];
    const present = new Set(await Promise.all(wanted.map((name) => this.tag(name))));
    return (await this.engine.images.list()).filter(({ tag }) => builtTag.test(tag) && !present.has(tag));
  }

  /**
   * Removes the old images that no container uses.
   * @throws LabError 'engine/*'
   */
  async removeOld(): Promise<readonly RemovedImage[]> {
    const unused = (await this.old()).filter(({ usedBy }) => usedBy.length === 0);
    const receipt: RemovedImage[] = [];
    // One at a time: the engine refuses to remove an image while it is removing another one with the same layers.
    for (const { tag } of unused) receipt.push({ tag, why: await this.remove(tag) });
    return receipt;
  }

  /** Returns why the image could not be removed, e.g. because a container uses it by now; `''` if it was removed. */
  private async remove(tag: string): Promise<string> {
    try {
      await this.engine.images.remove(tag);
      return '';
    } catch (error) {
      if (error instanceof LabError) return error.message;
      throw error;
    }
  }

  /** The image and those that it is based on, the base first. */
  private async lineage(name: string): Promise<readonly string[]> {
    if (baseOf(name) !== null) return [name];
    return [...(await this.lineage((await this.source(name)).parent)), name];
  }

  private async join(
    name: string,
    engine: Engine,
    onLine: (line: string) => void,
    signal: AbortSignal,
  ): Promise<string> {
    const work = this.work.get(engine) ?? new SharedWork<string>();
    this.work.set(engine, work);
    try {
      return await work.join(name, (line, abort) => this.make(name, engine, line, abort), onLine, signal);
    } catch (error) {
      if (signal.aborted) throw new LabError('cancelled', 'Cancelled.', { cause: error });
      throw error;
    }
  }

  private async make(
    name: string,
    engine: Engine,
    onLine: (line: string) => void,
    signal: AbortSignal,
  ): Promise<string> {
    const base = baseOf(name);
    if (base !== null) {
      const options = { ...this.host, engine, suite: base };
      const present = await findBaseImage(engine, base);
      return present ?? this.attempt(name, engine, signal, () => ensureBaseImage(options, onLine, signal));
    }
    const tag = await this.tag(name);
    if (await engine.images.has(tag)) return tag;
    const build = async () => {
      const source = await this.source(name);
      const parent = await this.join(source.parent, engine, onLine, signal);
      const tar = Readable.from([await source.pack(parent)]);
      onLine(`Build ${tag}`);
      await this.attempt(name, engine, signal, () => engine.images.build({ tag, tar }, onLine, signal));
      return tag;
    };
    return engine === this.engine ? this.whileBuilding(name, build) : build();
  }

  /** Runs the build of one image, and keeps its error for `failure`. */
  private async attempt<T>(name: string, engine: Engine, signal: AbortSignal, build: () => Promise<T>): Promise<T> {
    const isShown = engine === this.engine;
    if (isShown && this.failures.delete(name)) this.changed();
    try {
      return await build();
    } catch (thrown) {
      const error = withBuildFix(thrown);
      if (isShown && !signal.aborted) this.failures.set(name, toWireError(error));
      throw error;
    }
  }

  private async whileBuilding<T>(name: string, build: () => Promise<T>): Promise<T> {
    this.building.push(name);
    this.changed();
    try {
      return await build();
    } finally {
      this.building.splice(this.building.indexOf(name), 1);
      this.changed();
    }
  }

  private showLine(name: string, line: string | null): void {
    if (line === null) this.lines.delete(name);
    else this.lines.set(name, line);
    for (const listener of this.lineListeners) listener();
  }

  private changed(): void {
    for (const listener of this.listeners) listener();
  }

  private async source(name: string): Promise<BuildSource> {
    return this.others?.find(name) ?? readImageFolder(this.resources, name);
  }
}

/** The suite of `base:<suite>`, or null for an image that Quorate builds. */
function baseOf(name: string): Suite | null {
  return name.startsWith('base:') ? suiteOf(name.slice('base:'.length)) : null;
}
