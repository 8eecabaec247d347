import type { Millis } from '../../../../shared/model/observed.ts';
import type { NodeAccess } from '../../../engines/node-access.ts';

/**
 * The folder of a node's *baseline*: the state of its files at the end of its deploy, join, replacement or upgrade.
 * Only root can read it. `resources/node-programs/baseline.pl` defines its format.
 */
export const baselineFolder = '/var/lib/quorate/baseline';

/** The file with the time of the baseline, in milliseconds by the node's clock. It is written last. */
export const baselineTimePath = `${baselineFolder}/time`;

/** Reads when a node's baseline was recorded, even if the node is stopped. Returns null if it has none. */
export async function readBaselineTime(engine: Pick<NodeAccess, 'copyFrom'>, nodeId: string): Promise<Millis | null> {
  const content = await engine.copyFrom(nodeId, baselineTimePath);
  const text = content === null ? '' : Buffer.from(content).toString().trim();
  return /^\d+$/.test(text) ? Number(text) : null;
}
