import type { Engines } from '../../../engines/engine.ts';
import type { Taking } from '../../labs/snapshot-calm.ts';
import { isRunning } from '../../../lib/is-alive.ts';
import { parseRecord } from './record.ts';

/**
 * Finds the snapshot of a lab that a process on this machine is taking right now, or returns null. A snapshot whose
 * process was killed does not count: the nodes that it left paused are a real fault.
 */
export async function beingTaken(engine: Pick<Engines, 'snapshots'>, lab: string): Promise<Taking | null> {
  for (const { name, underWay, record } of await engine.snapshots.list(lab, { onlyRecords: true })) {
    const { taker, proof } = (underWay === 'take' ? parseRecord(record) : null) ?? {};
    if (taker !== undefined && isRunning(taker))
      return { name, since: taker.at, isOwnRun: taker.pid === process.pid && proof === undefined };
  }
  return null;
}
