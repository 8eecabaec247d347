import { LabError } from '../../../../shared/errors.ts';
import { planPartition } from '../../../../shared/links/partition.ts';
import type { FirstFault } from '../../../../shared/model/experiment.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { expandZones, resolveTargets } from '../../../../shared/verdict/targets.ts';
import { listStepLinks, toStepPartition, describeScheduleStep, type ScheduleStep } from './file/schedule.ts';

/**
 * Describes the first fault of an experiment's schedule, for its preview: the nodes that it takes down, or the links
 * that it impairs. Only the first step that is not a wait counts. Returns null if that step does something else, or
 * names a role that no node has now.
 * @param database the id of the database to which roles in the steps refer
 */
export function previewFirstFault(
  view: LabView,
  steps: readonly ScheduleStep[],
  { database, clientNodes }: { readonly database: string; readonly clientNodes: readonly string[] },
): FirstFault | null {
  const unresolvedStep = steps.find(({ kind }) => kind !== 'wait');
  if (unresolvedStep === undefined) return null;
  try {
    const step = {
      ...unresolvedStep,
      nodes: resolveTargets(view, unresolvedStep.nodes, { database }).map(({ node }) => node),
    };
    const title = describeScheduleStep(step, /* actions */ []);
    if (step.kind === 'link') return { title, links: listStepLinks(step, clientNodes, view), how: 'link' };
    if (step.kind === 'partition') {
      const networkField = step.network === undefined ? {} : { network: step.network };
      const links = planPartition(view, toStepPartition(step)).links.map((link) => ({ ...link, ...networkField }));
      return { title, links, how: 'partition' };
    }
    // A `bad` disk is slow, full or failing, but its node keeps running.
    const isFatalDiskFault = step.kind === 'disk' && step.fault.is !== 'bad';
    const isFatalNodeAction = step.kind === 'node' && ['kill', 'stop', 'pause', 'cut'].includes(step.action);
    return isFatalDiskFault || isFatalNodeAction ? { title, lost: expandZones(view, step.nodes) } : null;
  } catch (thrown) {
    // A role that cannot be resolved is no error here: the step itself waits for it, and fails if no node gets it.
    if (thrown instanceof LabError) return null;
    throw thrown;
  }
}
