import { join } from 'node:path';
import * as v from 'valibot';
import type { Warning } from '../../../../shared/model/warning.ts';
import { advise } from '../../../../shared/verdict/remedy.ts';
import type { Found, FoundNode } from '../../../engines/found.ts';
import { labRecordFiles, type LabRecords } from '../../../lib/state/lab-records.ts';

const names = v.pipe(v.array(v.string()), v.readonly());

const record = v.object({
  /** Of its run. */
  title: v.string(),
  /**
   * The ids of the containers that the lab has from its point of no return. With any others, it has not got there, or
   * the user has gone on.
   */
  containers: names,
  /**
   * The containers that a recovery deletes last. One whose state has changed after `since` may have new writes, which
   * voids the record.
   */
  retained: v.optional(v.array(v.object({ id: v.string(), since: v.nullable(v.number()) }))),
  rest: v.variant('do', [
    /** `old`: the id of the container that is replaced. */
    v.object({ do: v.literal('replace-member'), node: v.string(), old: v.optional(v.string()) }),
    v.object({
      do: v.literal('action'),
      action: v.string(),
      node: v.nullable(v.string()),
      gaveUp: names,
      settings: v.optional(v.record(v.string(), v.union([v.string(), v.number(), v.boolean()]))),
    }),
    v.object({ do: v.literal('load-data') }),
  ]),
});

/** A change that cannot be undone from some point on, so that `finish` has to complete it. */
export type OpenChange = v.InferOutput<typeof record>;

/** The ids of a lab's containers, without those of some nodes. */
export const containersOf = ({ nodes }: Pick<Found, 'nodes'>, without: readonly string[] = []): readonly string[] =>
  nodes.flatMap(({ node, id }) => (without.includes(node) ? [] : id)).toSorted();

/** A time that differs after each start of a node. */
export const changedAt = ({ since, lastStartedAt }: FoundNode): number | null => since ?? lastStartedAt ?? null;

/** Whether a change has yet to delete this container, or has created it. */
function isPartOf({ retained = [], rest }: OpenChange, found: FoundNode): boolean {
  const { id, node } = found;
  if (rest.do === 'replace-member') return node === rest.node && rest.old !== undefined && id !== rest.old;
  return retained.some((one) => one.id === id && one.since === changedAt(found));
}

/**
 * The changes that have not ended, as a file for each lab. The lock of a lab keeps two processes from writing one at
 * the same time.
 */
export class OpenChanges {
  readonly #records: LabRecords<OpenChange>;

  /** @param state the user's state folder */
  constructor(state: string) {
    this.#records = labRecordFiles(join(state, 'changes'));
  }

  /** The record of a lab, whether or not it still applies. */
  async stored(lab: string): Promise<OpenChange | null> {
    const read = v.safeParse(record, await this.#records.read(lab));
    return read.success ? read.output : null;
  }

  /** Null if the lab has none that is past its point of no return. @param find is only called if there is a record */
  async of(lab: string, find: () => Promise<Pick<Found, 'nodes'>>): Promise<OpenChange | null> {
    const change = await this.stored(lab);
    if (change === null) return null;
    const nodes = (await find()).nodes.filter((node) => !isPartOf(change, node));
    return containersOf({ nodes }).join() === change.containers.join() ? change : null;
  }

  /**
   * The node of a replacement that has ended before its container was removed, or null. It may have left its cluster by
   * then.
   */
  async notYetRemoved(lab: string, find: () => Promise<Pick<Found, 'nodes'>>): Promise<string | null> {
    const rest = (await this.stored(lab))?.rest;
    if (rest?.do !== 'replace-member') return null;
    return (await find()).nodes.some(({ id }) => id === rest.old) ? rest.node : null;
  }

  /** @throws Error of the file system */
  note(lab: string, change: OpenChange): Promise<void> {
    return this.#records.write(lab, change);
  }

  forget(lab: string): Promise<void> {
    return this.#records.remove(lab);
  }
}

/** The warning about such a change, when no process runs it any more. */
export const interruptedWarning = (lab: string, { title }: OpenChange): Warning => ({
  code: 'change/interrupted',
  message: `"${title}" has not run to its end.`,
  ...advise(lab, 'Complete it', { do: 'finish' }),
});
