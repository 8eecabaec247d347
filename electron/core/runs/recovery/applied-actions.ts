import * as v from 'valibot';
import { settingsInput, type NextAction } from '../../../../shared/model/request.ts';
import type { Engine } from '../../../engines/engine.ts';
import { readNewest, writeEverywhere } from './node-records.ts';

/**
 * The actions that `quorate apply` has added to those in the labels of a lab. A snapshot includes the file, so it is
 * right after a restore.
 */
const path = '/var/lib/quorate/applied.json';

const schema = v.object({
  seq: v.pipe(v.number(), v.integer()),
  actions: v.array(v.object({ do: v.string(), on: v.exactOptional(v.string()), with: settingsInput })),
  interrupted: v.exactOptional(v.literal(true)),
});

export interface Applied {
  /** Increases with each change. */
  readonly seq: number;
  readonly actions: readonly NextAction[];
  /** The action after these was started, and has not ended. */
  readonly interrupted?: true;
}

export async function readApplied(engine: Pick<Engine, 'list' | 'copyFrom'>, lab: string): Promise<Applied> {
  return (await readNewest(engine, await engine.list(lab), path, schema)) ?? { seq: 0, actions: [] };
}

/** @throws LabError if no node can store it */
export const writeApplied = (engine: Pick<Engine, 'list' | 'copyInto'>, lab: string, applied: Applied): Promise<void> =>
  writeEverywhere(engine, lab, path, applied);

/**
 * Reads the record before a run creates containers, which start without it. The others may be replaced or removed
 * later.
 * @returns a function that writes it to all nodes
 */
export async function preserveApplied(
  engine: Pick<Engine, 'list' | 'copyFrom' | 'copyInto'>,
  lab: string,
): Promise<() => Promise<void>> {
  const applied = await readApplied(engine, lab);
  return () => (applied.seq === 0 ? Promise.resolve() : writeApplied(engine, lab, applied));
}
