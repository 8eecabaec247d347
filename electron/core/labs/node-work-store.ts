import { existsSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import { nodeWorkKinds, type NodeWork } from '../../../shared/model/node-work.ts';
import { isOwnerRunning, thisProcess } from '../../lib/process-liveness.ts';
import { StateFile } from '../../lib/state/state-file.ts';

/** How often a watcher checks that the process behind a record still runs, since its death changes no file. */
const livenessPollIntervalMs = 1000;

/** How long the work of another process outlasts its record, because this process may see its result a poll later. */
const observerLagMs = 2000;

const recordSchema = v.object({
  kind: v.picklist(nodeWorkKinds),
  nodes: v.array(v.string()),
  process: v.object({ host: v.string(), pid: v.number(), at: v.number() }),
});

/** Work that is in progress. */
export interface CurrentWork extends NodeWork {
  readonly isOtherProcess: boolean;
}

/**
 * Tells all Quorate processes of a user which nodes a run is working on. Each lab has at most one record, which only
 * counts while its process runs. The records only affect what is shown, so no run fails if one cannot be stored.
 */
export class NodeWorkStore {
  readonly #ownWork = new Map<string, CurrentWork>();
  readonly #watchers = new Set<{ readonly lab: string; readonly onChange: () => void; other: CurrentWork | null }>();
  #writes = Promise.resolve();

  constructor(private readonly stateFolder: string) {}

  /** Announces work until `task` has ended, and starts the task once other processes can know about it. */
  async during<T>(lab: string, work: NodeWork, task: () => Promise<T>): Promise<T> {
    await this.#setOwnWork(lab, work);
    try {
      return await task();
    } finally {
      await this.#setOwnWork(lab, null);
    }
  }

  /** Announces work of this process without waiting for its record. @returns a function that ends the work */
  begin(lab: string, work: NodeWork): () => void {
    void this.#setOwnWork(lab, work);
    return () => void this.#setOwnWork(lab, null);
  }

  /** Returns the work on a lab's nodes, or null. That of other processes is only known while the lab is watched. */
  getKnown(lab: string): CurrentWork | null {
    const watcher = [...this.#watchers].find((one) => one.lab === lab && one.other !== null);
    return this.#ownWork.get(lab) ?? watcher?.other ?? null;
  }

  /** Reads the work of any process on a lab's nodes. Null if there is none. */
  async read(lab: string): Promise<CurrentWork | null> {
    return this.getKnown(lab) ?? this.#readOtherWork(lab);
  }

  /**
   * Calls back once the work on a lab's nodes is known, and then whenever it may have changed.
   * @returns a function that stops watching
   */
  watch(lab: string, onChange: () => void): () => void {
    const watcher = { lab, onChange, other: null as CurrentWork | null };
    let timer: NodeJS.Timeout | undefined;
    let reads = Promise.resolve();
    let lastJson = '';
    const report = (work: CurrentWork | null) => {
      watcher.other = work;
      if (JSON.stringify(work) !== lastJson) onChange();
      lastJson = JSON.stringify(work);
    };
    const readAndReport = async () => {
      const work = await this.#readOtherWork(lab);
      if (!this.#watchers.has(watcher)) return;
      clearTimeout(timer);
      if (work !== null) timer = setTimeout(refresh, livenessPollIntervalMs).unref();
      if (work === null && watcher.other !== null) timer = setTimeout(() => report(null), observerLagMs).unref();
      else report(work);
    };
    const refresh = () => {
      reads = reads.then(readAndReport);
    };
    this.#watchers.add(watcher);
    const stopWatchingFile = this.#getFile(lab).watch(refresh);
    refresh();
    return () => {
      this.#watchers.delete(watcher);
      clearTimeout(timer);
      stopWatchingFile();
    };
  }

  /** Removes the record that a killed process may have left for a lab that is now destroyed. */
  forget(lab: string): Promise<void> {
    return this.#setOwnWork(lab, null);
  }

  #setOwnWork(lab: string, work: NodeWork | null): Promise<void> {
    if (work === null) this.#ownWork.delete(lab);
    else this.#ownWork.set(lab, { ...work, isOtherProcess: false });
    for (const watcher of [...this.#watchers]) if (watcher.lab === lab) watcher.onChange();
    const file = this.#getFile(lab);
    const store = async () => {
      if (work !== null) await file.write(JSON.stringify({ ...work, process: thisProcess() }));
      else if (existsSync(file.path)) await file.remove();
    };
    this.#writes = this.#writes.then(store).catch((error: unknown) => {
      process.stderr.write(`Other Quorate processes may show the work on ${lab} as a fault: ${String(error)}\n`);
    });
    return this.#writes;
  }

  async #readOtherWork(lab: string): Promise<CurrentWork | null> {
    // Without a readable record, no warning is hidden, which is the safe side.
    const stored: unknown = await this.#getFile(lab)
      .readJson()
      .catch(() => undefined);
    const parsed = v.safeParse(recordSchema, stored);
    if (!parsed.success) return null;
    const { process: owner, ...work } = parsed.output;
    return owner.pid !== process.pid && isOwnerRunning(owner) ? { ...work, isOtherProcess: true } : null;
  }

  #getFile(lab: string): StateFile {
    return new StateFile(join(this.stateFolder, 'work', `${encodeURIComponent(lab)}.json`));
  }
}
