import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import * as v from 'valibot';
import { StateFile } from '../../lib/state/state-file.ts';
import type { Found, FoundNetwork, FoundNode } from '../found.ts';

const fields = { id: v.string(), name: v.string(), lab: v.string(), labels: v.record(v.string(), v.string()) };
const fileSchema = v.object({
  version: v.literal(1),
  place: v.string(),
  nodes: v.array(
    v.object({
      ...fields,
      node: v.string(),
      createdAt: v.number(),
      memoryMiB: v.number(),
      host: v.optional(v.string()),
    }),
  ),
  networks: v.array(v.object({ ...fields, subnet: v.string() })),
});

/**
 * The labs that each engine had when it last responded: a file for each place in a folder of the user. A new process
 * then knows which engines to ask, and shows the labs of those that do not respond as unreachable.
 */
export class LabStore {
  /** What this process wrote last, by place: the ids, and the time in the file system. */
  readonly #written = new Map<string, { readonly ids: string; readonly at: number }>();
  #writing: Promise<void> = Promise.resolve();

  /** @param folder absolute */
  constructor(private readonly folder: string) {}

  /** The labs by `EngineTarget.name`. Skips files that cannot be read. */
  async read(): Promise<ReadonlyMap<string, Found>> {
    const names = await readdir(this.folder).catch(() => []);
    const files = await Promise.all(names.filter((name) => name.endsWith('.json')).map((name) => this.#readFile(name)));
    return new Map(files.filter((file) => file !== null));
  }

  /**
   * Replaces what is known of a place.
   * @param askedAt when the engine was asked, in milliseconds. What another process has written since then is newer
   * @param isNeeded whether a place without labs is kept
   */
  write(
    place: string,
    { nodes, networks }: Found,
    askedAt: number,
    isNeeded: () => Promise<boolean> = () => Promise.resolve(false),
  ): void {
    const ids = [...nodes, ...networks].map(({ id }) => id).join(' ');
    const path = this.#pathOf(place);
    const write = async () => {
      const before = this.#written.get(place);
      const changedAt = await changeTime(path);
      if (before?.ids === ids || (changedAt > askedAt && changedAt !== before?.at)) return;
      // Nothing is known of this place, and there is nothing to know.
      if (ids === '' && changedAt === 0) return;
      if (ids === '' && !(await isNeeded())) await new StateFile(path).remove();
      else {
        const file = { version: 1, place, nodes: nodes.map(nodeOf), networks: networks.map(networkOf) };
        // Labels can contain secrets of a lab's settings.
        const [kept, text] = [new StateFile(path), JSON.stringify(file)];
        // Most commands change no lab, and need not wait for the disk.
        if ((await kept.read()) !== text) await kept.write(text);
      }
      this.#written.set(place, { ids, at: await changeTime(path) });
    };
    // Without this file, the labs are still in their engines.
    this.#writing = this.#writing.then(write).catch(() => undefined);
  }

  /** Records that a place is about to get a lab, so that the next process asks it even if this one is killed. */
  expectLab(place: string): Promise<void> {
    const write = async () => {
      const path = this.#pathOf(place);
      await new StateFile(path).create(JSON.stringify({ version: 1, place, nodes: [], networks: [] }));
    };
    this.#writing = this.#writing.then(write).catch(() => undefined);
    return this.#writing;
  }

  /** Forgets a place that the user has removed. */
  async forget(place: string): Promise<void> {
    await new StateFile(this.#pathOf(place)).remove();
  }

  /** Resolves when everything is written. */
  written(): Promise<void> {
    return this.#writing;
  }

  #pathOf(place: string): string {
    return join(this.folder, `${encodeURIComponent(place)}.json`);
  }

  async #readFile(name: string): Promise<readonly [string, Found] | null> {
    try {
      const { place, nodes, networks } = v.parse(fileSchema, await new StateFile(join(this.folder, name)).readJson());
      const unseen = { state: 'unreachable', since: null, exitCode: null, attached: [] } as const;
      return [
        place,
        {
          nodes: nodes.map(({ host, ...node }) => ({ ...node, ...unseen, ...(host === undefined ? {} : { host }) })),
          networks,
          missing: [],
        },
      ];
    } catch {
      return null;
    }
  }
}

/** 0 if there is no such file. */
const changeTime = (path: string): Promise<number> =>
  stat(path).then(
    ({ mtimeMs }) => mtimeMs,
    () => 0,
  );

const nodeOf = ({ id, name, lab, labels, node, createdAt, memoryMiB, host }: FoundNode) => ({
  id,
  name,
  lab,
  labels,
  node,
  createdAt,
  memoryMiB,
  host,
});

const networkOf = ({ id, name, lab, labels, subnet }: FoundNetwork) => ({ id, name, lab, labels, subnet });
