import { compareNames } from '../../../shared/text/name-order.ts';
import { getAuxiliaryRole } from '../../engines/labels.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { readLabRequest } from '../../core/labs/read-lab-request.ts';
import { LabError } from '../../../shared/errors.ts';
import type { CurrentLab } from '../../core/requests/lab-changes.ts';
import { readAppliedActions, type AppliedActions } from '../../core/runs/recovery/applied-actions.ts';
import type { BackendClient } from '../../../shared/rpc/client.ts';
import { findLabRecipe, type Catalogue } from '../../core/recipes/catalogue.ts';
import type { Engine } from '../../engines/engine.ts';
import { mapCurrentZones } from '../../core/runs/node-zones.ts';
import type { SecretValues } from '../../../shared/model/secret-markers.ts';
import { readLabSecrets } from '../../core/steps/lab-secrets.ts';

/** What exporting and applying a lab file need. */
export interface LabFileDeps {
  /** A client that sees the lab as the user does, so that a challenge conceals as much as it does elsewhere. */
  readonly client: Pick<BackendClient, 'call' | 'subscribe'>;
  readonly engine: Pick<Engine, 'list' | 'copyFrom' | 'copyInto'>;
  readonly recipes: Catalogue;
}

/** A deployed lab as it is compared with a lab file, or exported to one. */
export interface DeployedLabState extends CurrentLab {
  readonly appliedActions: AppliedActions;
  readonly resources: FoundResources;
  /** The values of the markers in `request`, as far as the nodes have them. */
  readonly secrets: SecretValues;
}

/**
 * Reads the current configuration of a deployed lab, or returns null if there is no such lab. It reads only labels and
 * files, so the lab may be stopped.
 * @throws LabError 'engine/*'
 */
export async function readDeployedLabState(
  engine: LabFileDeps['engine'],
  labName: string,
): Promise<DeployedLabState | null> {
  const resources = await engine.list(labName);
  const { listingErrors } = resources;
  if (listingErrors.length > 0) throw new LabError('engine/unreachable', listingErrors.join('\n'));
  if (resources.nodes.length + resources.networks.length === 0) return null;
  const request = readLabRequest(labName, resources);
  const appliedActions = await readAppliedActions(engine, labName);
  const members = resources.nodes.filter(({ labels }) => getAuxiliaryRole(labels) === null).map(({ node }) => node);
  const followUps = request.then ?? [];
  const actions = [...followUps, ...appliedActions.actions];
  const secrets = await readLabSecrets(engine, resources);
  return { request, members: members.toSorted(compareNames), actions, appliedActions, resources, secrets };
}

/** Adds the present zones to a lab's state. The lab is only inspected if its product stores the zones. */
export async function withCurrentZones(
  { client, recipes }: Omit<LabFileDeps, 'engine'>,
  lab: DeployedLabState,
): Promise<DeployedLabState> {
  const { request, resources } = lab;
  const storesZones = findLabRecipe(recipes, request, resources)?.storesZones === true;
  const view = storesZones
    ? await client.call('lab.inspect', { lab: request.name, usage: false, warnings: false })
    : null;
  return { ...lab, zonesByNode: mapCurrentZones({ resources, view }) };
}
