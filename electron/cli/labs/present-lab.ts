import { compareNames } from '../../../shared/text/name-order.ts';
import { auxiliaryRole } from '../../engines/labels.ts';
import type { Found } from '../../engines/found.ts';
import { requestOf } from '../../core/labs/request-of.ts';
import { LabError } from '../../../shared/errors.ts';
import type { PresentLab } from '../../core/requests/lab-changes.ts';
import { readApplied, type Applied } from '../../core/runs/recovery/applied-actions.ts';
import { needEngine, type Cli } from '../cli.ts';

export interface ReadLab extends PresentLab {
  readonly applied: Applied;
  readonly found: Found;
}

/** Reads labels and files only, so the lab may be stopped. Null if there is no such lab. @throws LabError 'engine/*' */
export async function readPresentLab(cli: Cli, lab: string): Promise<ReadLab | null> {
  await needEngine(cli);
  const found = await cli.engine.list(lab);
  if (found.missing.length > 0) throw new LabError('engine/unreachable', found.missing.join('\n'));
  if (found.nodes.length + found.networks.length === 0) return null;
  const request = requestOf(lab, found);
  const applied = await readApplied(cli.engine, lab);
  const members = found.nodes.filter(({ labels }) => auxiliaryRole(labels) === null).map(({ node }) => node);
  const actions = [...(request.then ?? []), ...applied.actions];
  return { request, members: members.toSorted(compareNames), actions, applied, found };
}
