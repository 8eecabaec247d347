import { LabError } from '../../../shared/errors.ts';
import { listInheritedLinkFaults } from '../../../shared/links/client-side.ts';
import type { ApplicationRequest } from '../../../shared/model/application.ts';
import { readLabRequest } from '../../core/labs/read-lab-request.ts';
import { cleanUpIfAbandoned } from '../../core/labs/reserved-names.ts';
import { editLinks } from '../../core/links/change-links.ts';
import { getLabRecipe } from '../../core/recipes/catalogue.ts';
import type { RunsDeps } from '../../core/runs/deps.ts';
import { listClientNodes, type ClientSpec, type EngineClients } from '../../engines/clients.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import { buildZoneLabel, getAuxiliaryRole, labelKeys } from '../../engines/labels.ts';
import { listLinkFaultsOfResources } from '../../engines/links.ts';
import { withProcessLock } from '../../lib/state/process-lock.mjs';
import { readClientAccess, type ApplicationLab } from './client-access.ts';
import { chooseClientAddresses, chooseClientName, listZoneMembers } from './placement.ts';
import { mergeVariables, readApplicationRequest } from './read-request.ts';

/** The services that a client node needs. `engine` is that of its lab. */
export type ClientDependencies = Pick<RunsDeps, 'engine' | 'labs' | 'images' | 'recipes'>;

const inspectTimeoutMs = 10_000;
const lockTimeoutMs = 180_000;

/** A client node that has been checked, but not created. */
export interface PlannedClient {
  readonly request: ApplicationRequest;
  readonly lab: ApplicationLab;
  /** Its name can still change, if the user has chosen none and another client takes it first. */
  readonly spec: Omit<ClientSpec, 'networks'>;
  readonly zoneMembers: readonly string[];
}

/**
 * Checks a request against its lab, and reads the variables and files for the application. It creates nothing.
 * @throws LabError 'input/*' | 'command/*' | 'source/*' | 'engine/*'
 */
export async function planClientNode(
  { engine, labs, images, recipes }: ClientDependencies,
  labName: string,
  request: ApplicationRequest,
  signal: AbortSignal,
): Promise<PlannedClient> {
  const requested = await readApplicationRequest(request);
  const resources = await labs.requireResources(labName);
  await engine.clients.check(requested);
  const labRequest = readLabRequest(labName, resources);
  const recipe = getLabRecipe(recipes, labRequest, resources);
  let view: ReturnType<ApplicationLab['inspect']> | undefined;
  const inspect = () => (view ??= labs.inspect(labName, { timeoutMs: inspectTimeoutMs, measuresUsage: false }));
  const lab = { request: labRequest, recipe, resources, inspect };
  const zoneMembers = request.zone === undefined ? [] : listZoneMembers(labName, (await inspect()).nodes, request.zone);
  const clients = await removeAbandonedClients(engine.clients, listClientNodes(resources));
  const node = chooseClientName(lab, clients, request.name);
  const { variables, files = [], proxy } = await readClientAccess(engine, lab);
  const spec = {
    ...requested,
    lab: labName,
    node,
    environment: mergeVariables(variables ?? {}, requested.environment),
    files,
    ...(proxy && { proxy: { ...proxy, image: await images.ensure(recipe.image, () => undefined, signal, engine) } }),
    labels: buildZoneLabel(request.zone),
  };
  return { request, lab, spec, zoneMembers };
}

/**
 * Creates a client node without starting it. If this fails, nothing is left.
 * @param runName the reserved name by which a later run finds out whether this one is still alive
 * @throws LabError 'input/taken' | 'lab/busy' | 'engine/*'
 */
export function createClientNode(
  { engine }: ClientDependencies,
  { request, lab, spec: plannedSpec }: PlannedClient,
  runName: string,
): Promise<{ readonly client: FoundNode; readonly spec: ClientSpec }> {
  const create = async () => {
    const clients = await engine.clients.list(plannedSpec.lab);
    const spec = {
      ...plannedSpec,
      node: chooseClientName(lab, clients, request.name),
      networks: chooseClientAddresses(lab.resources, clients),
      labels: { ...plannedSpec.labels, [labelKeys.run]: runName },
    };
    return { client: await engine.clients.create(spec), spec };
  };
  // The lock keeps two runs from choosing the same name or address.
  const tooLong = () => new LabError('lab/busy', `Another run is still creating its client in ${plannedSpec.lab}.`);
  return withProcessLock(`clients of ${plannedSpec.lab}`, create, { limit: lockTimeoutMs, tooLong });
}

/** Gives a new client node the link faults of its zone or of the majority. @throws LabError 'engine/*' | 'image/*' */
export async function inheritLinkFaults(
  deps: ClientDependencies,
  { lab, zoneMembers }: PlannedClient,
  client: FoundNode,
): Promise<void> {
  const members = lab.resources.nodes.filter(({ labels }) => getAuxiliaryRole(labels) === null).map(({ node }) => node);
  const networks = lab.resources.networks.filter(({ name }) =>
    client.attachedNetworks.some(({ network }) => network === name),
  );
  const inherited = listInheritedLinkFaults(client.node, listLinkFaultsOfResources({ networks }), members, zoneMembers);
  if (inherited.length > 0) await editLinks(deps, client.lab, (faults) => [...faults, ...inherited]);
}

/**
 * Removes those of these client nodes that belong to a run of this user whose process is gone.
 * @returns the others
 */
export async function removeAbandonedClients(
  engineClients: Pick<EngineClients, 'remove'>,
  clients: readonly FoundNode[],
  onRemoval: (client: FoundNode) => void = () => undefined,
): Promise<readonly FoundNode[]> {
  const remaining = new Set(clients);
  for (const client of clients)
    await cleanUpIfAbandoned('run', client.labels[labelKeys.run] ?? '', async () => {
      onRemoval(client);
      await engineClients.remove(client);
      remaining.delete(client);
    });
  return [...remaining];
}
