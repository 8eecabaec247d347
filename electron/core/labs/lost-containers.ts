import type { LabView } from '../../../shared/model/lab.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import type { LabSubnets } from '../../engines/subnets.ts';
import { hasContainer, withNodeNames } from './members-without-container.ts';

/**
 * Adds a warning for each member without a container. This happens if an upgrade is interrupted between
 * removing a container and creating the next one, or if a user removes one by hand. Only for recipes that keep
 * the data of their nodes in volumes.
 */
export function withLostContainers(view: LabView, found: FoundResources, subnets: LabSubnets): LabView {
  if (view.runId !== null || found.nodes.length === 0) return view;
  const namesWithContainer = new Set(found.nodes.map(({ node }) => node));
  for (const member of view.members) if (hasContainer(found, member)) namesWithContainer.add(member.name);
  const lostNames = listCountedNodes(view, subnets).filter((name) => !namesWithContainer.has(name));
  if (lostNames.length === 0) return view;
  return {
    ...view,
    state: 'incomplete',
    warnings: [...lostNames.map((name) => buildWarning(view.name, name)), ...view.warnings],
  };
}

/**
 * Lists the nodes that the cluster counts as members. They come from the product's list of members. If that list does
 * not respond, they come from the servers that the databases list. The result is empty if neither responds.
 */
export function listCountedNodes(view: LabView, subnets: LabSubnets): readonly string[] {
  const listed = view.members.some(({ answers }) => answers)
    ? view.members.map(({ name }) => name)
    : listServerNodes(view, subnets);
  return [...new Set(listed)].toSorted();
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
