import { nodeLimits } from '../../../shared/model/request.ts';
import { emptyResizeForecast, type ResizeForecast } from '../../../shared/model/resize-forecast.ts';
import { noZone } from '../../../shared/model/zone-layout.ts';
import { forecastResize } from '../../../shared/verdict/resize-forecast.ts';
import type { Resize } from '../../../shared/verdict/resized-lab.ts';
import { createNoSuchNodeError } from '../../lib/unknown-errors.ts';
import { listMembersWithoutContainer } from '../labs/members-without-container.ts';
import type { RemovalRequest } from '../recipes/lab.ts';
import { buildJoinSteps, readLabForJoin } from './add-member.ts';
import type { RunsDeps } from './deps.ts';
import { chooseFreeNodeName } from './free-node.ts';
import { chooseJoinZone } from './node-zones.ts';
import type { RunPlanner } from './plans.ts';
import { readLab, type LabWithRecipe } from './read-lab.ts';
import { shouldFormCluster } from '../recipes/by-hand.ts';

/**
 * Forecasts adding a node to a lab. The join is planned but not run, so whatever would refuse it refuses this too.
 * @throws LabError as `Runs.addMember`
 */
export async function forecastAddition(deps: RunsDeps, name: string, requestedZone?: string): Promise<ResizeForecast> {
  const lab = await readLabForJoin(deps, name);
  const { recipe, resources, view } = lab;
  const staleMembers = view === null ? [] : listMembersWithoutContainer(resources, view);
  const node = chooseFreeNodeName(resources, staleMembers, recipe.info.maxNodes);
  const zone = requestedZone ?? chooseJoinZone(lab, node);
  const steps = await buildJoinSteps(deps, lab, { node, zone });
  // In a cluster that the user forms, a recipe may only start the node. Its plan then waits for no join.
  if (!shouldFormCluster(lab.request) && steps.every(({ kind }) => kind !== 'wait'))
    return { ...emptyResizeForecast, node, effects: [`${node} is only started. You join it to the cluster yourself.`] };
  return forecast(lab, { kind: 'add', node, zone: zone === noZone ? undefined : zone });
}

/**
 * Forecasts removing a node from a lab. The removal is planned but not run, so whatever would refuse it refuses this
 * too.
 * @throws LabError as `Runs.removeMember`
 */
export async function forecastRemoval(
  deps: RunsDeps,
  planner: RunPlanner,
  name: string,
  request: RemovalRequest,
): Promise<ResizeForecast> {
  const [lab] = await Promise.all([readLab(deps, name), planner.removeMember(name, request)]);
  const { node } = request;
  const hasContainer = lab.resources.nodes.some((one) => one.node === node);
  if (!hasContainer && lab.view !== null && !listMembersWithoutContainer(lab.resources, lab.view).includes(node))
    throw createNoSuchNodeError(name, node, lab.resources.nodes);
  return forecast(lab, { kind: 'remove', node });
}

function forecast({ recipe, ...lab }: LabWithRecipe, resize: Resize): ResizeForecast {
  if (lab.view === null) return { ...emptyResizeForecast, node: resize.node };
  const roles = recipe.getRoleRules?.(lab) ?? {};
  return forecastResize(lab.view, { roles, maxNodes: recipe.info.maxNodes ?? nodeLimits.usualMax }, resize);
}
