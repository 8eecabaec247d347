import { existsSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import { isOwnerRunning, thisProcess } from '../process-liveness.ts';
import { StateFile } from './state-file.ts';

/** How often a watcher checks that the process behind a record still runs, since its death changes no file. */
const livenessPollIntervalMs = 1000;

/** How long the record of another process outlasts its file, because this process may see its result a poll later. */
const observerLagMs = 2000;

const ownerSchema = v.object({ process: v.object({ host: v.string(), pid: v.number(), at: v.number() }) });

/** A record of a process that still runs. */
export type OwnedRecord<T> = T & { readonly isOtherProcess: boolean };

/**
 * Shares a fact about each lab between all Quorate processes of a user. Each lab has at most one record, which only
 * counts while its process runs. The records only affect what is shown, so nothing fails if one cannot be stored.
 */
export class ProcessRecords<T extends object> {
  readonly #ownRecords = new Map<string, OwnedRecord<T>>();
  readonly #watchers = new Set<{ readonly lab: string; readonly onChange: () => void; other: OwnedRecord<T> | null }>();
  #writes = Promise.resolve();

  constructor(
    private readonly folder: string,
    private readonly schema: v.GenericSchema<unknown, T>,
  ) {}

  /** Returns a lab's record, or null. That of another process is only known while the lab is watched. */
  getKnown(lab: string): OwnedRecord<T> | null {
    const watcher = [...this.#watchers].find((one) => one.lab === lab && one.other !== null);
    return this.#ownRecords.get(lab) ?? watcher?.other ?? null;
  }

  /** Reads the record of any process about a lab. Null if there is none. */
  async read(lab: string): Promise<OwnedRecord<T> | null> {
    return this.getKnown(lab) ?? this.#readOtherRecord(lab);
  }

  /**
   * Calls back once a lab's record is known, and then whenever it may have changed.
   * @returns a function that stops watching
   */
  watch(lab: string, onChange: () => void): () => void {
    const watcher = { lab, onChange, other: null as OwnedRecord<T> | null };
    let timer: NodeJS.Timeout | undefined;
    let reads = Promise.resolve();
    let lastJson = '';
    const report = (record: OwnedRecord<T> | null) => {
      watcher.other = record;
      if (JSON.stringify(record) !== lastJson) onChange();
      lastJson = JSON.stringify(record);
    };
    const readAndReport = async () => {
      const record = await this.#readOtherRecord(lab);
      if (!this.#watchers.has(watcher)) return;
      clearTimeout(timer);
      if (record !== null) timer = setTimeout(refresh, livenessPollIntervalMs).unref();
      if (record === null && watcher.other !== null) timer = setTimeout(() => report(null), observerLagMs).unref();
      else report(record);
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
    return this.set(lab, null);
  }

  /** Sets or removes the record of this process. Resolves once other processes can know about it. */
  set(lab: string, record: T | null): Promise<void> {
    if (record === null) this.#ownRecords.delete(lab);
    else this.#ownRecords.set(lab, { ...record, isOtherProcess: false });
    for (const watcher of [...this.#watchers]) if (watcher.lab === lab) watcher.onChange();
    const file = this.#getFile(lab);
    const store = async () => {
      if (record !== null) await file.write(JSON.stringify({ ...record, process: thisProcess() }));
      else if (existsSync(file.path)) await file.remove();
    };
    this.#writes = this.#writes.then(store).catch((error: unknown) => {
      process.stderr.write(`Other Quorate processes may show an outdated state of ${lab}: ${String(error)}\n`);
    });
    return this.#writes;
  }

  async #readOtherRecord(lab: string): Promise<OwnedRecord<T> | null> {
    // Without a readable record, the lab is shown as it is observed.
    const stored: unknown = await this.#getFile(lab)
      .readJson()
      .catch(() => undefined);
    const parsed = v.safeParse(this.schema, stored);
    if (!parsed.success || !v.is(ownerSchema, stored)) return null;
    const { process: owner } = stored;
    return owner.pid !== process.pid && isOwnerRunning(owner) ? { ...parsed.output, isOtherProcess: true } : null;
  }

  #getFile(lab: string): StateFile {
    return new StateFile(join(this.folder, `${encodeURIComponent(lab)}.json`));
  }
}
