import { LabError } from '../../../../shared/errors.ts';
import { planPartition } from '../../../../shared/links/partition.ts';
import type { FirstFault } from '../../../../shared/model/experiment.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { resolveNodes } from '../../../../shared/verdict/roles.ts';
import { listStepLinks, toStepPartition, describeScheduleStep, type ScheduleStep } from './file/schedule.ts';

/**
 * Returns the first fault of an experiment's schedule for its preview: the nodes that it takes out, or the links that
 * it impairs. Returns null if the first step after any waits is neither, or its nodes cannot be resolved yet.
 * @param database the id of the database to which roles in the steps refer
 * @param clients the nodes that get a client
 */
export function previewFirstFault(
  view: LabView,
  steps: readonly ScheduleStep[],
  { database, clients }: { readonly database: string; readonly clients: readonly string[] },
): FirstFault | null {
  const first = steps.find(({ kind }) => kind !== 'wait');
  if (first === undefined) return null;
  try {
    const step = { ...first, nodes: resolveNodes(view, first.nodes, { database }).map(({ node }) => node) };
    const title = describeScheduleStep(step, []);
    if (step.kind === 'link') return { title, links: listStepLinks(step, clients), how: 'link' };
    if (step.kind === 'partition') {
      const networkField = step.network === undefined ? {} : { network: step.network };
      const links = planPartition(view, toStepPartition(step)).links.map((link) => ({ ...link, ...networkField }));
      return { title, links, how: 'partition' };
    }
    // Every disk fault except `bad` takes the node down.
    const takesNodesOut =
      step.kind === 'disk'
        ? step.fault.is !== 'bad'
        : step.kind === 'node' && ['kill', 'stop', 'pause', 'cut'].includes(step.action);
    return takesNodesOut ? { title, lost: step.nodes } : null;
  } catch (thrown) {
    // A role that cannot be resolved is no error here: the step itself waits for it, and fails if no node gets it.
    if (thrown instanceof LabError) return null;
    throw thrown;
  }
}
