import type { LabView } from '../../../shared/model/lab.ts';
import { hasFailed } from '../../../shared/model/observed.ts';

/**
 * Returns a text that changes with the roles and faults in a view. It leaves out counters, which change with each
 * write, and whether a source is unobserved, which changes all the time on a slow engine.
 */
export function fingerprintState({ databases, warnings }: LabView): string {
  return JSON.stringify([
    databases.map(({ replicas, outage }) => [
      outage !== undefined,
      replicas.map((replica) => [replica.role, replica.connected, replica.impaired?.cause, hasFailed(replica)]),
    ]),
    warnings.map(({ code, node }) => [code, node]),
  ]);
}
