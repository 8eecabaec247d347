import { join } from 'node:path';
import * as v from 'valibot';
import type { Warning } from '../../../../shared/model/warning.ts';
import { advise } from '../../../../shared/verdict/remedy.ts';
import type { FoundResources, FoundNode } from '../../../engines/found-resources.ts';
import { createLabRecordFiles, type LabRecords } from '../../../lib/state/lab-records.ts';

const names = v.pipe(v.array(v.string()), v.readonly());

const openChangeSchema = v.object({
  /** The title of the change's run. */
  title: v.string(),
  /**
   * The ids of the containers that the lab has once the change is past its point of no return. If the lab has any other
   * set of containers, the record does not apply: either the change never got that far, or the user has changed the lab
   * since.
   */
  containers: names,
  /**
   * The containers that a quorum recovery deletes last. If one has been started or stopped after `since`, it may have
   * new writes, which invalidates the record.
   */
  retained: v.optional(v.array(v.object({ id: v.string(), since: v.nullable(v.number()) }))),
  /** What remains to be done. */
  rest: v.variant('do', [
    /** Replaces a node. `old` is the id of the container that is being replaced. */
    v.object({ do: v.literal('replace-member'), node: v.string(), old: v.optional(v.string()) }),
    v.object({
      do: v.literal('action'),
      action: v.string(),
      node: v.nullable(v.string()),
      /** The nodes that a quorum recovery abandons. */
      gaveUp: names,
      settings: v.optional(v.record(v.string(), v.union([v.string(), v.number(), v.boolean()]))),
    }),
    v.object({ do: v.literal('load-data') }),
  ]),
});

/**
 * The record of a change in progress that cannot be undone after a certain point, so that `quorate finish` must
 * complete it if it is interrupted.
 */
export type OpenChange = v.InferOutput<typeof openChangeSchema>;

/** Lists the sorted ids of a lab's containers, leaving out those of the nodes in `without`. */
export const listContainerIds = (
  { nodes }: Pick<FoundResources, 'nodes'>,
  without: readonly string[] = [],
): readonly string[] => nodes.flatMap(({ node, id }) => (without.includes(node) ? [] : id)).toSorted();

/** Returns a timestamp that changes with each start of a node, or null if the engine reports none. */
export const getNodeChangeTime = ({ since, lastStartedAt }: FoundNode): number | null => since ?? lastStartedAt ?? null;

/**
 * Whether a container is left out when the lab's containers are compared with the record's `containers`. There are two
 * cases:
 * - The new container of a replacement.
 * - A container that a recovery has yet to delete, if it has not been started or stopped since.
 */
function isAffectedByChange({ retained = [], rest }: OpenChange, found: FoundNode): boolean {
  const { id, node } = found;
  if (rest.do === 'replace-member') return node === rest.node && rest.old !== undefined && id !== rest.old;
  return retained.some((one) => one.id === id && one.since === getNodeChangeTime(found));
}

/**
 * Stores the record of each lab's unfinished change, in one file per lab. The lab's lock keeps two processes from
 * writing the same file at once.
 */
export class OpenChanges {
  readonly #records: LabRecords<OpenChange>;

  /** @param stateFolder the user's state folder */
  constructor(stateFolder: string) {
    this.#records = createLabRecordFiles(join(stateFolder, 'changes'));
  }

  /** Returns the stored record of a lab, whether or not it still applies, or null if there is none. */
  async readStored(lab: string): Promise<OpenChange | null> {
    const parsed = v.safeParse(openChangeSchema, await this.#records.read(lab));
    return parsed.success ? parsed.output : null;
  }

  /**
   * Returns the lab's unfinished change if it is past its point of no return, otherwise null.
   * @param find lists the lab's nodes. It is called only if there is a record
   */
  async findApplicable(lab: string, find: () => Promise<Pick<FoundResources, 'nodes'>>): Promise<OpenChange | null> {
    const change = await this.readStored(lab);
    if (change === null) return null;
    const nodes = (await find()).nodes.filter((node) => !isAffectedByChange(change, node));
    return listContainerIds({ nodes }).join() === change.containers.join() ? change : null;
  }

  /**
   * Returns the node of a replacement that was interrupted before the old container was removed, or null. That node may
   * already have left its cluster.
   */
  async findHalfRemovedNode(lab: string, find: () => Promise<Pick<FoundResources, 'nodes'>>): Promise<string | null> {
    const rest = (await this.readStored(lab))?.rest;
    if (rest?.do !== 'replace-member') return null;
    return (await find()).nodes.some(({ id }) => id === rest.old) ? rest.node : null;
  }

  /** Stores the record of a lab's change. @throws Error of the file system */
  store(lab: string, change: OpenChange): Promise<void> {
    return this.#records.write(lab, change);
  }

  forget(lab: string): Promise<void> {
    return this.#records.remove(lab);
  }
}

/** Builds the warning about an unfinished change that no process is running any more. */
export const interruptedChangeWarning = (lab: string, { title }: OpenChange): Warning => ({
  code: 'change/interrupted',
  message: `"${title}" has not run to its end.`,
  ...advise(lab, 'Complete it', { do: 'finish' }),
});
