import * as v from 'valibot';
import { settingsInput, type NextAction } from '../../../../shared/model/request.ts';
import type { Engine } from '../../../engines/engine.ts';
import { readNewestNodeRecord, writeNodeRecord } from './node-records.ts';

/**
 * The file on each node that records the actions which `quorate apply` has run in addition to those in the lab's
 * labels. Snapshots include the file, so it is still correct after a restore.
 */
const path = '/var/lib/quorate/applied.json';

const schema = v.object({
  seq: v.pipe(v.number(), v.integer()),
  actions: v.array(v.object({ do: v.string(), on: v.exactOptional(v.string()), with: settingsInput })),
  interrupted: v.exactOptional(v.literal(true)),
});

/** The record of the actions that `quorate apply` has run on a lab. */
export interface AppliedActions {
  /** A sequence number that increases with each change. */
  readonly seq: number;
  readonly actions: readonly NextAction[];
  /** Set if the action that follows `actions` was started but did not finish. */
  readonly interrupted?: true;
}

/** Reads the newest record from the lab's nodes. Returns an empty record if none has one. */
export async function readAppliedActions(
  engine: Pick<Engine, 'list' | 'copyFrom'>,
  lab: string,
): Promise<AppliedActions> {
  return (await readNewestNodeRecord(engine, await engine.list(lab), path, schema)) ?? { seq: 0, actions: [] };
}

/** Writes the record to every node of the lab. @throws LabError if no node can store it */
export const writeAppliedActions = (
  engine: Pick<Engine, 'list' | 'copyInto'>,
  lab: string,
  applied: AppliedActions,
): Promise<void> => writeNodeRecord(engine, lab, path, applied);

/**
 * Reads the record before a run creates containers. New containers start without it, and the nodes that have it may
 * later be replaced or removed.
 * @returns a function that writes the record to all nodes
 */
export async function preserveAppliedActions(
  engine: Pick<Engine, 'list' | 'copyFrom' | 'copyInto'>,
  lab: string,
): Promise<() => Promise<void>> {
  const applied = await readAppliedActions(engine, lab);
  return () => (applied.seq === 0 ? Promise.resolve() : writeAppliedActions(engine, lab, applied));
}
