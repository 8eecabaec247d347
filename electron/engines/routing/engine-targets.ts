import type { EngineHealth, EngineNote, PlaceInfo } from '../../../shared/model/engine.ts';
import { LabError } from '../../../shared/errors.ts';
import { didYouMean } from '../../lib/did-you-mean.ts';
import { withFallback } from '../../lib/with-timeout.ts';
import { notReady } from '../discovery/detect.ts';
import { hasChosenEngine } from '../discovery/sockets.ts';
import type { Alternatives, Engine } from '../engine.ts';
import type { Found } from '../found.ts';
import { runsContainers } from '../traits.ts';
import { EngineWatch } from './engine-watch.ts';
import { knownSockets } from '../discovery/known-sockets.ts';
import { hasDockerDaemon, looking } from '../discovery/explain-failure.ts';
import { thisHost, type Host } from '../../lib/host.ts';
import type { LabStore } from './lab-store.ts';
import { ConnectedEngine } from './connected-engine.ts';
import type { Detected, EngineTarget, TargetSource } from '../target.ts';
import { allTargets } from '../discovery/targets.ts';

/**
 * Milliseconds that a search waits for engines which had labs before. Later their labs are shown as unreachable until
 * they respond.
 */
const keptTimeout = 10_000;

/**
 * The engines in use: the main one, which is the first that a search found, and those that responded to the same
 * search, have labs, or were chosen since. Usually there is one.
 */
export class EngineTargets {
  readonly #main: ConnectedEngine;
  readonly #host: Host;
  readonly #allTargets: () => Promise<readonly EngineTarget[]>;
  readonly #kept: LabStore | null;
  #others: readonly ConnectedEngine[] = [];
  /** The engines at the last change, and whether they responded. */
  #before: ReadonlyMap<ConnectedEngine, boolean> = new Map();
  #opening: Promise<void> | null = null;
  readonly #healthListeners = new Set<(health: EngineHealth) => void>();
  readonly #moreListeners = new Set<() => void>();
  readonly #connecting = new Map<string, Promise<ConnectedEngine>>();

  /**
   * @param options `main`: how the main engine is found. `kept`: the labs of earlier processes, whose engines are
   *   asked, too
   */
  constructor(
    options: {
      readonly main?: EngineWatch | undefined;
      readonly kept?: LabStore | undefined;
      readonly host?: Host;
      readonly targets?: TargetSource;
    } = {},
  ) {
    const { main = new EngineWatch(), kept = null, host = thisHost(), targets = allTargets } = options;
    this.#host = host;
    this.#allTargets = () => targets(host);
    this.#kept = kept;
    this.#main = new ConnectedEngine(main, kept);
    let before: Detected | null = null;
    main.onChange(() => {
      const { found } = main;
      if (found !== before) for (const other of found?.others ?? []) this.#add(other);
      before = found;
      this.#changed();
    });
  }

  /** The engine that was found first. */
  get main(): Engine {
    return this.#main.engine;
  }

  /** The main one first. */
  get inUse(): readonly ConnectedEngine[] {
    return [this.#main, ...this.#others];
  }

  /**
   * The engine for new labs if nothing else is chosen: the main one, or while it does not respond, the first other
   * container engine.
   */
  get preferred(): ConnectedEngine {
    return this.#containerEngines[0] ?? this.#main;
  }

  get #containerEngines(): readonly ConnectedEngine[] {
    return this.inUse.filter(({ isReady, engine }) => isReady && runsContainers(engine.traits));
  }

  /** See `Engines.alternatives`. Docker is asked again, since it may have been started after the search. */
  async alternatives(): Promise<Alternatives> {
    if (await hasChosenEngine(this.#host)) return { others: [], dockerFix: null };
    const { preferred } = this;
    const dockerFix = preferred.engine.traits.kind === 'podman' ? await this.#useDocker() : null;
    // An engine that is only in use for its labs can be on another machine.
    const isLocal = ({ target }: ConnectedEngine) => knownSockets(this.#host).some((one) => one.place === target?.name);
    const others = this.#containerEngines.filter((connected) => connected !== preferred && isLocal(connected));
    return { others: others.map(({ engine }) => engine), dockerFix };
  }

  /** @returns `Alternatives.dockerFix` */
  async #useDocker(): Promise<string | null> {
    try {
      await this.at('docker');
      return null;
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      return (await hasDockerDaemon(this.#host)) ? (error.fix ?? null) : null;
    }
  }

  /** The health of the preferred engine, with notes about labs that are hidden. */
  current(): EngineHealth {
    const health = this.preferred.watch.current();
    const notes = [...(health.notes ?? []), ...this.inUse.flatMap(hiddenLabs)];
    return notes.length === 0 ? health : { ...health, notes };
  }

  /** Checks all engines, or searches for one. Returns the health of the preferred one. */
  look(): Promise<EngineHealth> {
    return this.#lookAt(this.inUse);
  }

  /** Like {@link look}, without those that have responded and whose events have not ended since. */
  find(): Promise<EngineHealth> {
    return this.#lookAt(this.inUse.filter(({ isReady }) => !isReady));
  }

  async #lookAt(engines: readonly ConnectedEngine[]): Promise<EngineHealth> {
    await Promise.all(engines.map(({ watch }) => watch.look()));
    await (this.#opening ??= this.#openKept());
    return this.current();
  }

  /** Resolves when the engines that had labs before were asked. Immediately if no search has begun. */
  async opened(): Promise<void> {
    await this.#opening;
  }

  /**
   * Calls the listener at each change of the health of an engine, with that of the preferred one. Returns a function
   * that removes it.
   */
  onChange(listener: (health: EngineHealth) => void): () => void {
    this.#healthListeners.add(listener);
    return () => this.#healthListeners.delete(listener);
  }

  /** Calls the listener when there is another engine, or one responds again. Returns a function that removes it. */
  onMore(listener: () => void): () => void {
    this.#moreListeners.add(listener);
    return () => this.#moreListeners.delete(listener);
  }

  /** Resolves as soon as an engine responds. Rejects when the signal fires. */
  async whenReady(signal: AbortSignal): Promise<void> {
    const isReady = () => this.inUse.some((connected) => connected.isReady);
    if (isReady()) return;
    await new Promise<void>((resolve, reject) => {
      const undo = this.onMore(() => {
        if (!isReady()) return;
        undo();
        signal.removeEventListener('abort', stop);
        resolve();
      });
      const stop = () => {
        undo();
        reject(new LabError('cancelled', 'Cancelled.'));
      };
      signal.addEventListener('abort', stop, { once: true });
      if (signal.aborted) stop();
    });
  }

  /**
   * The engine at a target. Connects to it if it is not in use yet.
   * @throws LabError 'input/unknown' | 'engine/*' with the field `on`
   */
  async at(name: string): Promise<ConnectedEngine> {
    await this.#mainFound();
    const known = this.inUse.find(({ target }) => target?.name === name);
    if (known !== undefined) {
      if (!known.isReady) throwUnlessReady(await known.watch.look());
      return known;
    }
    const connecting = this.#connecting.get(name) ?? this.#connect(name).finally(() => this.#connecting.delete(name));
    this.#connecting.set(name, connecting);
    return connecting;
  }

  /**
   * The targets that users can choose, those in use first.
   * @param check whether to connect to each, to report its health
   */
  async list(check: boolean): Promise<readonly PlaceInfo[]> {
    await this.#mainFound();
    const used = this.inUse.flatMap(({ target }) => target ?? []);
    const unused = (await this.#allTargets()).filter(({ name }) => used.every((one) => one.name !== name));
    const offered = await Promise.all(unused.map(async (target) => (await target.isOffered?.()) ?? true));
    const all = [...used, ...unused.filter((_place, index) => offered[index])];
    return Promise.all(
      all.map(async ({ name, title }) => ({
        name,
        title,
        isDefault: name === this.preferred.target?.name,
        ...(check ? { health: await this.#healthOf(name) } : {}),
      })),
    );
  }

  /**
   * Forgets the engines that were removed from this machine, e.g. their Docker context. Returns the names of the labs
   * that they had.
   */
  async forgetRemoved(): Promise<readonly string[]> {
    const targets = await this.#allTargets();
    const isThere = await Promise.all(
      this.#others.map(async ({ isReady, target }) => {
        const known = targets.find(({ name }) => name === target?.name);
        return isReady || (known !== undefined && ((await known.isOffered?.()) ?? true));
      }),
    );
    const removed = this.#others.filter((_connected, index) => isThere[index] === false);
    const labs = removed.flatMap(({ last }) => [...last.nodes, ...last.networks].map(({ lab }) => lab));
    for (const connected of removed) connected.forget();
    this.#others = this.#others.filter((connected) => !removed.includes(connected));
    await Promise.all(removed.map(({ watch }) => watch.close()));
    return [...new Set(labs)];
  }

  async close(): Promise<void> {
    this.#moreListeners.clear();
    await this.#kept?.written();
    await Promise.all(this.inUse.map(({ watch }) => watch.close()));
  }

  /** Until then, it is not known at which target the main engine is. */
  async #mainFound(): Promise<void> {
    if (this.#main.watch.current().state === 'looking') await this.#main.watch.look();
  }

  /** Asks the engines that had labs when another process last used them. */
  async #openKept(): Promise<void> {
    const kept = (await this.#kept?.read()) ?? new Map<string, Found>();
    const unused = [...kept].filter(([name]) => this.inUse.every(({ target }) => target?.name !== name));
    if (unused.length === 0) return;
    const targets = await this.#allTargets();
    const searches = unused.map(async ([name, last]) => {
      const target = targets.find((one) => one.name === name) ?? removedTarget(name);
      const connect = () => this.#connectTo(target);
      const unknown = { health: looking, engine: null, target, again: connect, close: () => Promise.resolve() };
      const connected = new ConnectedEngine(new EngineWatch(connect, unknown), this.#kept, last);
      await withFallback(connected.watch.keepLooking(), keptTimeout, undefined, { ref: false });
      this.#use(connected);
    });
    await Promise.all(searches);
  }

  async #connect(name: string): Promise<ConnectedEngine> {
    const targets = await this.#allTargets();
    const target = targets.find((one) => one.name === name);
    if (target === undefined) throw unknownTarget(name, [...new Set(targets.map((one) => one.name))]);
    const detected = await this.#connectTo(target);
    throwUnlessReady(detected.health);
    return this.#add(detected);
  }

  async #connectTo(target: EngineTarget): Promise<Detected> {
    const detected = await target.connect(this.#main.engine.images);
    return { ...detected, target, again: detected.again ?? (() => this.#connectTo(target)) };
  }

  /** Does not keep the connection to an engine that is not in use. */
  async #healthOf(name: string): Promise<EngineHealth> {
    const connected = this.inUse.find(({ target }) => target?.name === name);
    if (connected !== undefined) return connected.watch.look();
    const target = (await this.#allTargets()).find((one) => one.name === name) ?? removedTarget(name);
    if (target.look !== undefined) return target.look();
    const { health, close } = await target.connect(this.#main.engine.images);
    await close();
    return health;
  }

  /** Returns the one in use if this is another way to the same engine. */
  #add(detected: Detected): ConnectedEngine {
    const connected = new ConnectedEngine(new EngineWatch(() => Promise.resolve(detected), detected), this.#kept);
    const same = this.inUse.find((one) => one.isSame(connected));
    if (same === undefined) this.#use(connected);
    else void connected.watch.close();
    return same ?? connected;
  }

  #use(connected: ConnectedEngine): void {
    this.#others = [...this.#others, connected];
    connected.watch.onChange(() => this.#changed());
    this.#changed();
  }

  #changed(): void {
    const doubles = this.#others.filter((one) => this.inUse.find((connected) => connected.isSame(one)) !== one);
    this.#others = this.#others.filter((one) => !doubles.includes(one));
    for (const { watch } of doubles) void watch.close();
    const before = this.#before;
    this.#before = new Map(this.inUse.map((connected) => [connected, connected.isReady]));
    const hasMore = this.inUse.some(
      (connected) => !before.has(connected) || (connected.isReady && !before.get(connected)),
    );
    // First, so that a listener that asks for all labs gets those of the new engine.
    if (hasMore) for (const listener of [...this.#moreListeners]) listener();
    for (const listener of [...this.#healthListeners]) listener(this.current());
  }
}

function hiddenLabs({ hidden, target }: ConnectedEngine): readonly EngineNote[] {
  if (hidden.length === 0 || target === null) return [];
  const message = `${target.title} has another lab named ${hidden.join(', ')}, which is not shown.`;
  const variable = ['docker', 'podman'].includes(target.name) ? 'QUORATE_ENGINE' : 'DOCKER_CONTEXT';
  return [
    { message, why: 'An engine before it has a lab of the same name.', fix: `${variable}=${target.name} quorate list` },
  ];
}

/** E.g. a Docker context that was removed, but had labs. */
function removedTarget(name: string): EngineTarget {
  const message = `There is no engine named ${name} any more.`;
  const health: EngineHealth = { ...looking, state: 'missing', message };
  return {
    name,
    title: name,
    connect: () => Promise.resolve({ health, engine: null, close: () => Promise.resolve() }),
  };
}

function throwUnlessReady(health: EngineHealth): void {
  if (health.state === 'ready') return;
  const { code, message, fix, detail } = notReady(health);
  throw new LabError(code, message, {
    field: 'on',
    ...(fix === undefined ? {} : { fix }),
    ...(detail === undefined ? {} : { detail }),
  });
}

function unknownTarget(name: string, names: readonly string[]): LabError {
  const near = didYouMean(name, names);
  return new LabError('input/unknown', `There is no engine named "${name}".`, {
    field: 'on',
    fix: near === null ? `Available engines: ${names.join(', ')}.` : `Did you mean ${near}?`,
  });
}
