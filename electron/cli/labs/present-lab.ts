import { compareNames } from '../../../shared/text/name-order.ts';
import { getAuxiliaryRole } from '../../engines/labels.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { readLabRequest } from '../../core/labs/read-lab-request.ts';
import { LabError } from '../../../shared/errors.ts';
import type { CurrentLab } from '../../core/requests/lab-changes.ts';
import { readAppliedActions, type AppliedActions } from '../../core/runs/recovery/applied-actions.ts';
import { requireEngine, type CliContext } from '../cli.ts';

/**
 * A deployed lab as `quorate apply` and `quorate export` read it, with the record of earlier applies (`applied`) and
 * its objects in the engine (`found`).
 */
export interface DeployedLabState extends CurrentLab {
  readonly applied: AppliedActions;
  readonly found: FoundResources;
}

/**
 * Reads the current configuration of a deployed lab, or returns null if there is no such lab. It reads only labels and
 * files, so the lab may be stopped.
 * @throws LabError 'engine/*'
 */
export async function readPresentLab(cli: CliContext, lab: string): Promise<DeployedLabState | null> {
  await requireEngine(cli);
  const labObjects = await cli.engine.list(lab);
  // `missing` has a message for each engine that could not be listed, in which case the lab may be incomplete.
  if (labObjects.missing.length > 0) throw new LabError('engine/unreachable', labObjects.missing.join('\n'));
  if (labObjects.nodes.length + labObjects.networks.length === 0) return null;
  const request = readLabRequest(lab, labObjects);
  const applied = await readAppliedActions(cli.engine, lab);
  const members = labObjects.nodes.filter(({ labels }) => getAuxiliaryRole(labels) === null).map(({ node }) => node);
  const actions = [...(request.then ?? []), ...applied.actions];
  return { request, members: members.toSorted(compareNames), actions, applied, found: labObjects };
}
