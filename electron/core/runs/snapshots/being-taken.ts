import type { Engines } from '../../../engines/engine.ts';
import type { Taking } from '../../labs/snapshot-calm.ts';
import { isRunning } from '../../../lib/is-alive.ts';
import { parseRecord } from './record.ts';

/**
 * The snapshot of a lab that a process of this machine is taking now. One whose process was killed has left real
 * faults.
 */
export async function beingTaken(engine: Pick<Engines, 'snapshots'>, lab: string): Promise<Taking | null> {
  for (const { name, underWay, record } of await engine.snapshots.list(lab, { onlyRecords: true })) {
    const { taker, proof } = (underWay === 'take' ? parseRecord(record) : null) ?? {};
    if (taker !== undefined && isRunning(taker))
      return { name, since: taker.at, isOwnRun: taker.pid === process.pid && proof === undefined };
  }
  return null;
}
