import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import * as v from 'valibot';
import { StateFile } from '../../lib/state/state-file.ts';
import type { FoundResources, FoundNetwork, FoundNode } from '../found-resources.ts';
import { getLabelsWithoutSecrets } from '../request-label.ts';

const commonFields = { id: v.string(), name: v.string(), lab: v.string(), labels: v.record(v.string(), v.string()) };
const fileSchema = v.object({
  version: v.literal(1),
  place: v.string(),
  nodes: v.array(
    v.object({
      ...commonFields,
      node: v.string(),
      createdAt: v.number(),
      memoryMiB: v.number(),
      host: v.optional(v.string()),
    }),
  ),
  networks: v.array(v.object({ ...commonFields, subnet: v.string() })),
});

/**
 * An on-disk cache of the labs that each engine had when it last responded, with one file per engine target. A new
 * process queries the targets that have a file, even one without labs. The content lets it show the labs of
 * unresponsive engines as unreachable.
 */
export class LabStore {
  /** What this process last wrote, by target name. `ids` has the ids of the nodes and networks, separated by spaces. */
  readonly #lastWrites = new Map<string, { readonly ids: string; readonly modifiedAt: number }>();
  /** The end of the queue of writes, which run one after the other. */
  #writeQueue: Promise<void> = Promise.resolve();

  /** @param folder the absolute path of the cache folder */
  constructor(private readonly folder: string) {}

  /** Reads the cached labs, keyed by `EngineTarget.name`. Unreadable files are skipped. */
  async read(): Promise<ReadonlyMap<string, FoundResources>> {
    const fileNames = await readdir(this.folder).catch(() => []);
    const files = await Promise.all(
      fileNames.filter((name) => name.endsWith('.json')).map((name) => this.#readFile(name)),
    );
    return new Map(files.filter((file) => file !== null));
  }

  /**
   * Replaces the cached listing of a target, in the background. If the target has no labs, its file is removed.
   * @param requestedAt when the engine was queried. A file that another process has written since then is newer, and is
   *   left alone
   * @param isEmptyFileNeeded whether to keep an existing file although the target has no labs, e.g. because it has
   *   snapshots and so must still be queried
   */
  write(
    targetName: string,
    { nodes, networks }: FoundResources,
    requestedAt: number,
    isEmptyFileNeeded: () => Promise<boolean> = () => Promise.resolve(false),
  ): void {
    const ids = [...nodes, ...networks].map(({ id }) => id).join(' ');
    const path = this.#getPath(targetName);
    const updateFile = async () => {
      const lastWrite = this.#lastWrites.get(targetName);
      const modifiedAt = await getModifiedAt(path);
      const hasAlreadyWrittenIds = lastWrite?.ids === ids;
      const hasOtherProcessWrittenSince = modifiedAt > requestedAt && modifiedAt !== lastWrite?.modifiedAt;
      if (hasAlreadyWrittenIds || hasOtherProcessWrittenSince) return;
      const hasLabs = ids !== '';
      const hasFile = modifiedAt !== 0;
      if (!hasLabs && !hasFile) return;
      if (hasLabs || (await isEmptyFileNeeded())) await writeListing(path, targetName, { nodes, networks });
      else await new StateFile(path).remove();
      this.#lastWrites.set(targetName, { ids, modifiedAt: await getModifiedAt(path) });
    };
    // Write errors are ignored: this is only a cache, and the labs are still in their engines.
    this.#writeQueue = this.#writeQueue.then(updateFile).catch(() => undefined);
  }

  /** Records that a target is about to get a lab, so that the next process queries it even if this one is killed. */
  expectLab(targetName: string): Promise<void> {
    const createEmptyFile = async () => {
      const path = this.#getPath(targetName);
      await new StateFile(path).writeIfMissing(
        JSON.stringify({ version: 1, place: targetName, nodes: [], networks: [] }),
      );
    };
    this.#writeQueue = this.#writeQueue.then(createEmptyFile).catch(() => undefined);
    return this.#writeQueue;
  }

  /** Removes the file of a target that the user has removed. */
  async forget(targetName: string): Promise<void> {
    await new StateFile(this.#getPath(targetName)).remove();
  }

  /** Resolves when all pending writes have finished. */
  flush(): Promise<void> {
    return this.#writeQueue;
  }

  #getPath(targetName: string): string {
    return join(this.folder, `${encodeURIComponent(targetName)}.json`);
  }

  /** Reads one cache file as its target name and listing, with all nodes unreachable. Returns null if unreadable. */
  async #readFile(name: string): Promise<readonly [string, FoundResources] | null> {
    try {
      const {
        place: targetName,
        nodes,
        networks,
      } = v.parse(fileSchema, await new StateFile(join(this.folder, name)).readJson());
      const unreachableFields = { state: 'unreachable', since: null, exitCode: null, attachedNetworks: [] } as const;
      return [
        targetName,
        {
          nodes: nodes.map(({ host, ...node }) => ({
            ...node,
            ...unreachableFields,
            ...(host === undefined ? {} : { host }),
          })),
          networks,
          listingErrors: [],
        },
      ];
    } catch {
      return null;
    }
  }
}

/**
 * Writes a target's file, unless an earlier process has left the same text there. That is the usual case, since most
 * commands change no lab, and they need not wait for the disk.
 */
async function writeListing(
  path: string,
  targetName: string,
  { nodes, networks }: Pick<FoundResources, 'nodes' | 'networks'>,
): Promise<void> {
  const file = {
    version: 1,
    place: targetName,
    nodes: nodes.map(toStoredNode),
    networks: networks.map(toStoredNetwork),
  };
  const stateFile = new StateFile(path);
  const text = JSON.stringify(file);
  if ((await stateFile.read()) !== text) await stateFile.write(text);
}

/** Returns a file's modification time, or 0 if it does not exist. */
const getModifiedAt = (path: string): Promise<number> =>
  stat(path).then(
    ({ mtimeMs }) => mtimeMs,
    () => 0,
  );

const toStoredNode = ({ id, name, lab, labels, node, createdAt, memoryMiB, host }: FoundNode) => ({
  id,
  name,
  lab,
  labels: getLabelsWithoutSecrets({ labels }),
  node,
  createdAt,
  memoryMiB,
  host,
});

const toStoredNetwork = ({ id, name, lab, labels, subnet }: FoundNetwork) => ({
  id,
  name,
  lab,
  labels: getLabelsWithoutSecrets({ labels }),
  subnet,
});
