import { buildLinkOverview } from '../links/overview.ts';
import type { LabView } from '../model/lab.ts';
import { getTally } from '../verdict/quorum.ts';
import { writeEffects, type WriteEffect } from '../model/incident.ts';
import { listWriteRequirements } from '../verdict/can-write.ts';
import type { VerdictInput } from '../verdict/verdict-types.ts';
import { listObstacles, type ObstacleCause } from '../verdict/write-requirements.ts';

/** The effect of an obstacle to writes, by its cause. Any other cause stops writes. */
const effectByCause: Partial<Record<ObstacleCause, WriteEffect>> = {
  split: 'split',
  // A program that applies writes is missing, such as northd. Writes are stored, but take no effect.
  part: 'no-effect',
  electing: 'election',
  unknown: 'unknown',
};

/** Returns the most serious of these effects. `writeEffects` is ordered from the most serious to `unknown`. */
export const findWorstWriteEffect = (effects: readonly (WriteEffect | undefined)[]): WriteEffect =>
  writeEffects.find((effect) => effects.includes(effect)) ?? 'unknown';

/** Classifies what the state of a lab means for writes, from the same requirements as the headline. */
export function getWriteEffect(lab: VerdictInput): WriteEffect {
  const effects = listObstacles(listWriteRequirements(lab), /* lostNodes */ []).map(({ cause, database }) => {
    const failsOnlySomeWrites =
      cause === 'outage' && lab.databases.find(({ id }) => id === database)?.outage?.partly === true;
    return failsOnlySomeWrites ? 'some' : (effectByCause[cause] ?? 'stopped');
  });
  return effects.length === 0 ? 'possible' : findWorstWriteEffect(effects);
}

/** Lists the running nodes that a partition separates from a database's leader, so that their clients cannot write. */
export function listNodesCutFromLeader(lab: Pick<LabView, 'nodes' | 'networks' | 'databases'>): readonly string[] {
  const { sides } = buildLinkOverview(lab);
  // A bridge may forward the writes.
  if (sides === null || sides.bridges.length > 0) return [];
  const cutOffNodes = lab.databases.flatMap((database) => {
    const { leader } = getTally(database);
    const { reachedBy } = database.replicas.find(({ node }) => node === leader) ?? {};
    if (reachedBy === undefined || database.traits.manager !== undefined) return [];
    return sides.groups.flat().filter((node) => node !== leader && !reachedBy.includes(node));
  });
  return lab.nodes
    .filter(({ name, state }) => state === 'running' && cutOffNodes.includes(name))
    .map(({ name }) => name);
}
