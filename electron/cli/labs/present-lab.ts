import { compareNames } from '../../../shared/text/name-order.ts';
import { auxiliaryRole } from '../../engines/labels.ts';
import type { Found } from '../../engines/found.ts';
import { requestOf } from '../../core/labs/request-of.ts';
import { LabError } from '../../../shared/errors.ts';
import type { PresentLab } from '../../core/requests/lab-changes.ts';
import { readApplied, type Applied } from '../../core/runs/recovery/applied-actions.ts';
import { needEngine, type Cli } from '../cli.ts';

/**
 * A deployed lab as `quorate apply` and `quorate export` read it, with the record of earlier applies (`applied`) and
 * its objects in the engine (`found`).
 */
export interface ReadLab extends PresentLab {
  readonly applied: Applied;
  readonly found: Found;
}

/**
 * Reads the current configuration of a deployed lab, or returns null if there is no such lab. It reads only labels and
 * files, so the lab may be stopped.
 * @throws LabError 'engine/*'
 */
export async function readPresentLab(cli: Cli, lab: string): Promise<ReadLab | null> {
  await needEngine(cli);
  const labObjects = await cli.engine.list(lab);
  if (labObjects.missing.length > 0) throw new LabError('engine/unreachable', labObjects.missing.join('\n'));
  if (labObjects.nodes.length + labObjects.networks.length === 0) return null;
  const request = requestOf(lab, labObjects);
  const applied = await readApplied(cli.engine, lab);
  const members = labObjects.nodes.filter(({ labels }) => auxiliaryRole(labels) === null).map(({ node }) => node);
  const actions = [...(request.then ?? []), ...applied.actions];
  return { request, members: members.toSorted(compareNames), actions, applied, found: labObjects };
}
