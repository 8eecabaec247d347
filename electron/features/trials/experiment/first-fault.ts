import { LabError } from '../../../../shared/errors.ts';
import { planPartition } from '../../../../shared/links/partition.ts';
import type { FirstFault } from '../../../../shared/model/experiment.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { resolveNodes } from '../../../../shared/verdict/roles.ts';
import { linksOf, partitionOf, stepWords, type ScheduleStep } from './file/schedule.ts';

/**
 * See `ExperimentPreview.firstFault`.
 * @param database id of the one whose roles the steps mean
 * @param clients the nodes that get a client
 */
export function firstFault(
  view: LabView,
  steps: readonly ScheduleStep[],
  { database, clients }: { readonly database: string; readonly clients: readonly string[] },
): FirstFault | null {
  const first = steps.find(({ kind }) => kind !== 'wait');
  if (first === undefined) return null;
  try {
    const step = { ...first, nodes: resolveNodes(view, first.nodes, { database }).map(({ node }) => node) };
    const title = stepWords(step, []);
    if (step.kind === 'link') return { title, links: linksOf(step, clients), how: 'link' };
    if (step.kind === 'partition') {
      const where = step.network === undefined ? {} : { network: step.network };
      const links = planPartition(view, partitionOf(step)).links.map((link) => ({ ...link, ...where }));
      return { title, links, how: 'partition' };
    }
    const isLoss =
      step.kind === 'disk'
        ? step.fault.is !== 'bad'
        : step.kind === 'node' && ['kill', 'stop', 'pause', 'cut'].includes(step.action);
    return isLoss ? { title, lost: step.nodes } : null;
  } catch (thrown) {
    // The step itself waits for the role, and says so if nobody gets it.
    if (thrown instanceof LabError) return null;
    throw thrown;
  }
}
