import type { LabView } from '../../../../../shared/model/lab.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import type { FoundResources } from '../../../../engines/found-resources.ts';
import type { LabSubnets } from '../../../../engines/subnets.ts';
import { hasContainer, withNodeNames } from '../../members-without-container.ts';
import { deriveLabSubnets } from '../../../../engines/subnets.ts';
import type { PassContext } from '../pass.ts';

/**
 * Runs {@link addLostContainerWarnings} if a container can be created again. That needs the lab's subnets, and the
 * node's data in volumes. Only recipes with `upgrade` store their data there.
 */
export function withLostContainers(view: LabView, { resources }: PassContext): LabView {
  const { listing, recipe, request } = resources;
  if (recipe?.upgrade === undefined) return view;
  const roles = recipe.networks(request).map(({ role }) => role);
  const subnets = deriveLabSubnets(listing, roles);
  return subnets === null ? view : addLostContainerWarnings(view, listing, subnets);
}

/**
 * Adds a warning for each member without a container, and marks the lab as incomplete. This happens if an upgrade is
 * interrupted between removing a container and creating the next one, or if a user removes one by hand.
 */
export function addLostContainerWarnings(view: LabView, resources: FoundResources, subnets: LabSubnets): LabView {
  const isRunInProgress = view.runId !== null;
  if (isRunInProgress || resources.nodes.length === 0) return view;
  const namesWithContainer = new Set(resources.nodes.map(({ node }) => node));
  for (const member of view.members) if (hasContainer(resources, member)) namesWithContainer.add(member.name);
  const lostNames = listClusterMemberNames(view, subnets).filter((name) => !namesWithContainer.has(name));
  if (lostNames.length === 0) return view;
  return {
    ...view,
    state: 'incomplete',
    warnings: [...lostNames.map((name) => buildWarning(view.name, name)), ...view.warnings],
  };
}

/**
 * Lists the nodes that the cluster regards as members. They come from the product's member list or, if the product does
 * not respond, from the servers that the databases list. The result is empty if those do not respond either.
 */
export function listClusterMemberNames(view: LabView, subnets: LabSubnets): readonly string[] {
  const names = view.members.some(({ answers }) => answers)
    ? view.members.map(({ name }) => name)
    : listServerNodes(view, subnets);
  return [...new Set(names)].toSorted();
}

const listServerNodes = (view: LabView, subnets: LabSubnets) =>
  withNodeNames(view, subnets)
    .databases.flatMap(({ replicas }) => replicas)
    .flatMap((replica) => replica.servers.flatMap(({ node }) => node ?? []));

const buildWarning = (lab: string, node: string): Warning => ({
  code: 'member/no-container',
  message: `${node} is a member, but its container is missing.`,
  fix: `Finish ${lab} to create the container again with its data. If the data is lost, remove ${node}.`,
  node,
});
