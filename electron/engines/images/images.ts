import { readdir } from 'node:fs/promises';
import { fromWireError, LabError, toWireError, type WireError } from '../../../shared/errors.ts';
import type { ImageState } from '../../../shared/model/recipe.ts';
import type { ImageBuildProgress } from '../../../shared/model/stored-image.ts';
import type { Engine } from '../engine.ts';
import { canBuildOn, ensureBaseImage, findBaseImage, type BaseImageOptions } from './base-image.ts';
import { findDebianSuite, type DebianSuite } from '../../lib/debian-suites.ts';
import { addBuildFix } from './build-fix.ts';
import { BuildScheduler } from './build-scheduler.ts';
import {
  readImageFolder,
  type BuildSource,
  type CompoundBuildSource,
  type ExternalImageSources,
} from './build-source.ts';
import { buildWithArchiveFallback } from '../debian-archive.ts';
import { SharedWork } from '../../lib/shared-work.ts';

/** The name of the sidecar image, which has nftables, iproute2, tcpdump and Perl. It is built on first use. */
export const sidecarImageName = 'net';

export interface ImagesOptions {
  readonly engine: Engine;
  /** The folder with one build context per image: `resources/images`. */
  readonly imagesFolder: string;
  /** The images that have no folder in `imagesFolder`, such as those of recipe folders. */
  readonly externalSources?: ExternalImageSources;
  readonly platform?: NodeJS.Platform;
  readonly isRoot?: boolean;
}

/**
 * Builds node images on demand and tracks their state. Tags contain a hash of the content, so an image that exists is
 * up to date.
 *
 * Images have names, e.g. `net`. The name `base:<suite>` stands for a Debian release. Every other image is built on top
 * of a parent image, and its files are in `resources/images` or in a recipe folder.
 *
 * `ensure` builds an image that a user waits for, and `prebuild` builds one in the background. Both go through
 * `joinBuild`, so that concurrent callers share one build. State and failures are tracked only for the default engine,
 * the one passed to the constructor.
 */
export class Images {
  private readonly engine: Engine;
  private readonly imagesFolder: string;
  private readonly externalSources: ExternalImageSources | undefined;
  private readonly bootstrapOptions: Pick<BaseImageOptions, 'canBootstrap' | 'isRoot'>;
  private readonly scheduler = new BuildScheduler();
  private readonly sharedBuildsByEngine = new Map<Engine, SharedWork<string>>();
  /** The names of the images that have the state `building`. A name appears once for each caller that builds it. */
  private readonly imagesBeingBuilt: string[] = [];
  /**
   * The error of the last failed build of each image. Only the image whose own build failed is recorded, not its
   * children.
   */
  private readonly failures = new Map<string, WireError>();
  /** The latest log line of each image that a caller of `ensure` waits for. */
  private readonly latestLogLines = new Map<string, string>();
  /** The latest log line of each image that the default engine is building right now, as opposed to its ancestors. */
  private readonly linesOfRunningBuilds = new Map<string, string>();
  private readonly lineages = new Map<string, readonly string[]>();
  private readonly logLineListeners = new Set<() => void>();
  private readonly buildListeners = new Set<() => void>();

  constructor(options: ImagesOptions) {
    this.engine = options.engine;
    this.imagesFolder = options.imagesFolder;
    this.externalSources = options.externalSources;
    this.bootstrapOptions = {
      canBootstrap: (options.platform ?? process.platform) === 'linux',
      isRoot: options.isRoot,
    };
  }

  /**
   * Returns the tag of an image: `quorate/<name>:<8 hex digits>`, a hash of its files and its parent's tag. A base
   * image has a fixed tag, e.g. `quorate/base:trixie`, even if `ensure` falls back on Debian's official image.
   * @throws LabError 'input/unknown'
   */
  async tag(name: string): Promise<string> {
    const baseSuite = parseBaseSuite(name);
    if (baseSuite !== null) return `quorate/base:${baseSuite}`;
    const source = this.readSource(name);
    return source.tag(await this.tag(source.parent));
  }

  /**
   * Returns the state of an image: `ready`, `to-build`, `building`, or `unknown` if the engine is unreachable. An image
   * is also `building` while this process builds an ancestor for it.
   * @throws LabError 'input/unknown'
   */
  async state(name: string): Promise<ImageState> {
    const tag = await this.tag(name);
    if (this.imagesBeingBuilt.includes(name)) return 'building';
    const baseSuite = parseBaseSuite(name);
    try {
      const isPresent =
        baseSuite === null
          ? await this.engine.images.exists(tag)
          : (await findBaseImage(this.engine, baseSuite)) !== null;
      return isPresent ? 'ready' : 'to-build';
    } catch (error) {
      if (error instanceof LabError) return 'unknown';
      throw error;
    }
  }

  /**
   * Returns the error with which this process failed to build the image or one of its ancestors. Returns null if no
   * build failed, or if the image exists by now.
   * @throws LabError 'input/unknown'
   */
  async findFailure(name: string): Promise<WireError | null> {
    if (this.failures.size === 0) return null;
    // Walk from the image towards the base. Once an image exists or is being built, the failures of its ancestors no
    // longer matter.
    for (const ancestor of this.listLineage(name).toReversed()) {
      if ((await this.state(ancestor)) !== 'to-build') return null;
      const failure = this.failures.get(ancestor);
      if (failure !== undefined) return failure;
    }
    return null;
  }

  /** Calls the listener when a build starts or ends, or an image is removed. Returns a function that unsubscribes. */
  onChange(listener: () => void): () => void {
    this.buildListeners.add(listener);
    return () => this.buildListeners.delete(listener);
  }

  /**
   * Builds the image if it does not exist, and returns its tag. Concurrent calls share one build, which is cancelled
   * once all of them have aborted. Unrelated builds started by {@link prebuild} are suspended until this build has
   * finished.
   * @param engine the engine that needs the image; by default the one passed to the constructor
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
    if (await engine.images.exists(tag)) return tag;
    const reportLine = (line: string) => {
      onLine(line);
      this.publishLogLine(name, line);
    };
    try {
      this.publishLogLine(name, `Build ${tag}`);
      return await this.scheduler.runInForeground(this.listLineage(name), () =>
        this.joinBuild(name, engine, reportLine, signal),
      );
    } finally {
      this.publishLogLine(name, null);
    }
  }

  /**
   * Subscribes to the latest log line of an image that `ensure` is building; the line is null while there is no such
   * build. The listener is called immediately and on each change. Returns a function that unsubscribes.
   */
  watchBuildLine(name: string, onLine: (line: string | null) => void): () => void {
    let previousLine = this.latestLogLines.get(name) ?? null;
    const listener = () => {
      const line = this.latestLogLines.get(name) ?? null;
      if (line !== previousLine) onLine(line);
      previousLine = line;
    };
    onLine(previousLine);
    return this.onProgress(listener);
  }

  /**
   * Builds the image in the background, yielding to callers of {@link ensure} that wait for other images. An ancestor
   * whose build has failed is not retried.
   * @throws as `ensure`
   */
  async prebuild(name: string, onLine: (line: string) => void, signal: AbortSignal): Promise<void> {
    if ((await this.state(name)) === 'ready') return;
    for (const ancestor of this.listLineage(name)) {
      const failure = await this.findFailure(ancestor);
      if (failure !== null) throw fromWireError(failure);
      const build = (buildSignal: AbortSignal) =>
        this.runMarkedAsBuilding(name, () => this.joinBuild(ancestor, this.engine, onLine, buildSignal));
      await this.scheduler.runInBackground(ancestor, build, signal);
    }
  }

  /** Lists the tags that the present files in `resources/images` and the present recipes give their images. */
  async listCurrentTags(): Promise<ReadonlySet<string>> {
    const folders = await readdir(this.imagesFolder, { withFileTypes: true });
    const names = folders.filter((entry) => entry.isDirectory()).map((entry) => entry.name);
    const currentNames = [...names, ...(this.externalSources?.listCurrentNames() ?? [])];
    return new Set(await Promise.all(currentNames.map((name) => this.tag(name))));
  }

  /** Removes an image from an engine. @throws LabError 'engine/conflict' while a container uses it */
  async remove(tag: string, engine: Pick<Engine, 'images'>): Promise<void> {
    await engine.images.remove(tag);
    this.notifyListeners();
  }

  /**
   * Returns the progress of the build of an image on the default engine, or null if it is not being built.
   * @throws LabError 'input/unknown'
   */
  async findProgress(name: string): Promise<ImageBuildProgress | null> {
    if (!this.imagesBeingBuilt.includes(name)) return null;
    // Reading a lineage reads all files of its images, which is too slow for each line of output.
    const lineage = this.lineages.get(name) ?? this.listLineage(name);
    this.lineages.set(name, lineage);
    const index = lineage.findIndex((ancestor) => this.linesOfRunningBuilds.has(ancestor));
    const line = this.linesOfRunningBuilds.get(lineage[index] ?? '');
    return line === undefined ? null : { part: index + 1, partCount: lineage.length, line };
  }

  /** Calls the listener when {@link findProgress} may have a new result. Returns a function that removes it. */
  onProgress(listener: () => void): () => void {
    this.logLineListeners.add(listener);
    return () => this.logLineListeners.delete(listener);
  }

  /** Lists the image and its ancestors, starting with the base image. */
  private listLineage(name: string): readonly string[] {
    if (parseBaseSuite(name) !== null) return [name];
    return [...this.listLineage(this.readSource(name).parent), name];
  }

  /** Starts the build of an image on an engine, or joins the build that is already running there. */
  private async joinBuild(
    name: string,
    engine: Engine,
    onLine: (line: string) => void,
    signal: AbortSignal,
  ): Promise<string> {
    const sharedBuilds = this.sharedBuildsByEngine.get(engine) ?? new SharedWork<string>();
    this.sharedBuildsByEngine.set(engine, sharedBuilds);
    try {
      return await sharedBuilds.join(
        name,
        (onSharedLine, sharedSignal) => this.buildIfMissing(name, engine, onSharedLine, sharedSignal),
        onLine,
        signal,
      );
    } catch (error) {
      if (signal.aborted) throw new LabError('cancelled', 'Cancelled.', { cause: error });
      throw error;
    }
  }

  /** Builds an image, after its ancestors, unless the engine has it. Returns its tag. */
  private async buildIfMissing(
    name: string,
    engine: Engine,
    onLine: (line: string) => void,
    signal: AbortSignal,
  ): Promise<string> {
    const baseSuite = parseBaseSuite(name);
    if (baseSuite !== null) {
      const options = { ...this.bootstrapOptions, engine, suite: baseSuite };
      const existingTag = await findBaseImage(engine, baseSuite);
      const getBase = (onBuildLine: (line: string) => void) => ensureBaseImage(options, onBuildLine, signal);
      return existingTag ?? this.runTrackedBuild(name, engine, getBase, onLine, signal);
    }
    const tag = await this.tag(name);
    if (await canBuildOn(engine, tag)) return tag;
    const build = async () => {
      const source = this.readSource(name);
      const parentTag = await this.joinBuild(source.parent, engine, onLine, signal);
      const buildOwnSteps = (onBuildLine: (line: string) => void) => {
        onBuildLine(`Build ${tag}`);
        if ('build' in source) return source.build(engine.images, { tag, parentTag }, onBuildLine, signal);
        const image = { tag, parentTag, pack: (parent: string) => source.pack(parent) };
        return buildWithArchiveFallback(engine.images, image, onBuildLine, signal);
      };
      await this.runTrackedBuild(name, engine, buildOwnSteps, onLine, signal);
      return tag;
    };
    return engine === this.engine ? this.runMarkedAsBuilding(name, build) : build();
  }

  /** Runs the build of one image, and records its output for `findProgress` and its error for `findFailure`. */
  private async runTrackedBuild<T>(
    name: string,
    engine: Engine,
    build: (onLine: (line: string) => void) => Promise<T>,
    onLine: (line: string) => void,
    signal: AbortSignal,
  ): Promise<T> {
    const isDefaultEngine = engine === this.engine;
    const recordLine = (line: string | null) => {
      if (!isDefaultEngine) return;
      if (line === null) this.linesOfRunningBuilds.delete(name);
      else this.linesOfRunningBuilds.set(name, line);
      for (const listener of this.logLineListeners) listener();
    };
    const hadFailed = isDefaultEngine && this.failures.delete(name);
    if (hadFailed) this.notifyListeners();
    recordLine('');
    try {
      return await build((line) => {
        recordLine(line);
        onLine(line);
      });
    } catch (thrown) {
      const error = addBuildFix(thrown);
      if (isDefaultEngine && !signal.aborted) this.failures.set(name, toWireError(error));
      throw error;
    } finally {
      recordLine(null);
    }
  }

  /** Runs `build`, during which the image has the state `building`. */
  private async runMarkedAsBuilding<T>(name: string, build: () => Promise<T>): Promise<T> {
    this.imagesBeingBuilt.push(name);
    this.notifyListeners();
    try {
      return await build();
    } finally {
      this.imagesBeingBuilt.splice(this.imagesBeingBuilt.indexOf(name), 1);
      this.notifyListeners();
    }
  }

  /**
   * Publishes the latest log line of an image to the subscribers of `watchBuildLine`. Null means that the build is
   * over.
   */
  private publishLogLine(name: string, line: string | null): void {
    if (line === null) this.latestLogLines.delete(name);
    else this.latestLogLines.set(name, line);
    for (const listener of this.logLineListeners) listener();
  }

  private notifyListeners(): void {
    for (const listener of this.buildListeners) listener();
  }

  private readSource(name: string): BuildSource | CompoundBuildSource {
    return this.externalSources?.findBuildSource(name) ?? readImageFolder(this.imagesFolder, name);
  }
}

/** Returns the Debian suite of `base:<suite>`, or null for any other image name. */
function parseBaseSuite(name: string): DebianSuite | null {
  return name.startsWith('base:') ? findDebianSuite(name.slice('base:'.length)) : null;
}
