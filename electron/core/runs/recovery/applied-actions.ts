import * as v from 'valibot';
import { settingsInput, type NextAction } from '../../../../shared/model/request.ts';
import type { Engine } from '../../../engines/engine.ts';
import { readNewestNodeRecord, writeNodeRecord } from '../../../engines/nodes/node-records.ts';

/**
 * The file on each node that lists the actions which `quorate apply` has run. The follow-ups of the deploy are not in
 * it, but in the lab's labels. Snapshots include the file, so it is still correct after a restore.
 */
const recordPath = '/var/lib/quorate/applied.json';

const recordSchema = v.object({
  seq: v.pipe(v.number(), v.integer()),
  actions: v.array(v.object({ do: v.string(), on: v.exactOptional(v.string()), with: settingsInput })),
  interrupted: v.exactOptional(v.literal(true)),
});

/** The record of the actions that `quorate apply` has run on a lab. */
export interface AppliedActions {
  /** A sequence number that increases with each change. */
  readonly seq: number;
  readonly actions: readonly NextAction[];
  /** Set if one more action was started after those in `actions`, but did not finish. */
  readonly interrupted?: true;
}

/** Reads the newest record from the lab's nodes. Returns an empty record if none has one. */
export async function readAppliedActions(
  engine: Pick<Engine, 'list' | 'copyFrom'>,
  labName: string,
): Promise<AppliedActions> {
  return (
    (await readNewestNodeRecord(engine, await engine.list(labName), recordPath, recordSchema)) ?? {
      seq: 0,
      actions: [],
    }
  );
}

/** Writes the record to every node of the lab. @throws LabError if no node can store it */
export const writeAppliedActions = (
  engine: Pick<Engine, 'list' | 'copyInto'>,
  labName: string,
  applied: AppliedActions,
): Promise<void> => writeNodeRecord(engine, labName, recordPath, applied);

/**
 * Reads the record before a run creates containers. New containers start without it, and the nodes that have it may
 * later be replaced or removed.
 * @returns a function that writes the record to all nodes
 */
export async function preserveAppliedActions(
  engine: Pick<Engine, 'list' | 'copyFrom' | 'copyInto'>,
  labName: string,
): Promise<() => Promise<void>> {
  const applied = await readAppliedActions(engine, labName);
  const isRecordEmpty = applied.seq === 0;
  return () => (isRecordEmpty ? Promise.resolve() : writeAppliedActions(engine, labName, applied));
}
