import { compareNames } from '../../../shared/text/name-order.ts';
import { getAuxiliaryRole } from '../../engines/labels.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { readLabRequest } from '../../core/labs/read-lab-request.ts';
import { LabError } from '../../../shared/errors.ts';
import type { CurrentLab } from '../../core/requests/lab-changes.ts';
import { readAppliedActions, type AppliedActions } from '../../core/runs/recovery/applied-actions.ts';
import { requireEngine, type CliContext } from '../cli.ts';

/** A deployed lab as `quorate apply` and `quorate export` read it. */
export interface DeployedLabState extends CurrentLab {
  readonly appliedActions: AppliedActions;
  readonly resources: FoundResources;
}

/**
 * Reads the current configuration of a deployed lab, or returns null if there is no such lab. It reads only labels and
 * files, so the lab may be stopped.
 * @throws LabError 'engine/*'
 */
export async function readDeployedLabState(cli: CliContext, labName: string): Promise<DeployedLabState | null> {
  await requireEngine(cli);
  const resources = await cli.engine.list(labName);
  const { listingErrors } = resources;
  if (listingErrors.length > 0) throw new LabError('engine/unreachable', listingErrors.join('\n'));
  if (resources.nodes.length + resources.networks.length === 0) return null;
  const request = readLabRequest(labName, resources);
  const appliedActions = await readAppliedActions(cli.engine, labName);
  const members = resources.nodes.filter(({ labels }) => getAuxiliaryRole(labels) === null).map(({ node }) => node);
  const followUps = request.then ?? [];
  const actions = [...followUps, ...appliedActions.actions];
  return { request, members: members.toSorted(compareNames), actions, appliedActions, resources };
}
