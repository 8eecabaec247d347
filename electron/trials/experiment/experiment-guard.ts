import { hasVotes } from '../../../shared/model/database.ts';
import { tallyOf } from '../../../shared/verdict/quorum.ts';
import type { ScheduleStep } from './file/schedule.ts';
import type { Change } from '../../recipes/guard/changes.ts';
import { guardSteps } from '../../recipes/guard/guard.ts';
import type { Step } from '../../steps/step.ts';
import type { ExperimentLab } from './preview.ts';

/** The guard in front of a schedule. Its actions pass their own when they run. */
export function experimentGuard(lab: ExperimentLab, steps: readonly ScheduleStep[], force: boolean): readonly Step[] {
  const has = (...kinds: readonly ScheduleStep['kind'][]) => steps.some(({ kind }) => kinds.includes(kind));
  const endsNodes = steps.some((step) => step.kind === 'node' && ['kill', 'stop', 'restart'].includes(step.action));
  const changes = lab.view.databases.flatMap((database): readonly Change[] => {
    const { leader } = tallyOf(database);
    const mayPromote = database.promotedBy === undefined ? has('failover') : has('node', 'link', 'partition');
    return [
      ...(mayPromote && !hasVotes(database) ? [{ does: 'promote', database, afterFaults: true } as const] : []),
      ...(endsNodes && leader !== null
        ? [{ does: 'crash', database, node: leader, returnsAsItWas: true } as const]
        : []),
    ];
  });
  const copies = lab.recipe.copies?.(lab);
  const consent = { force, howToForce: 'start the experiment with `--force` in a shell' };
  return copies === undefined
    ? []
    : guardSteps('guard', { changes, copies, consent }, 'Check that your data survives the faults');
}
