import type { LabView } from '../../../shared/model/lab.ts';
import type { MemberView } from '../../../shared/model/member-view.ts';
import { nodeLimits } from '../../../shared/model/request.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { parseRaftHost, getLabelledAddresses } from '../../engines/nodes/addresses.ts';
import { getNodeAddresses } from '../recipes/lab-objects.ts';
import type { LabSubnets } from '../../engines/subnets.ts';

/**
 * Adds the node name to each server that a replica lists as part of its cluster, based on the addresses that the lab
 * assigns to its nodes. Observers only know the names of servers that have a container.
 */
export function withNodeNames(view: LabView, subnets: LabSubnets): LabView {
  const nodeByAddress = new Map<string, string>();
  for (let number = nodeLimits.min; number <= nodeLimits.max; number++) {
    const { node, addressByRole } = getNodeAddresses(`node-${number}`, subnets);
    for (const ip of Object.values(addressByRole)) nodeByAddress.set(ip, node);
  }
  const databases = view.databases.map((database) => ({
    ...database,
    replicas: database.replicas.map((replica) => ({
      ...replica,
      servers: replica.servers.map((server) => ({
        ...server,
        node: server.node ?? nodeByAddress.get(parseRaftHost(server.address)) ?? null,
      })),
    })),
  }));
  return { ...view, databases };
}

/**
 * Whether a member has a container, judged by its node or its address. The member's name is not compared, because users
 * can choose any member names when they form a cluster by hand.
 */
export function hasContainer(
  { nodes }: Pick<FoundResources, 'nodes'>,
  { address, node: memberNode }: Pick<MemberView, 'address' | 'node'>,
): boolean {
  return nodes.some(
    (node) => node.node === memberNode || [...getLabelledAddresses(node).values()].includes(parseRaftHost(address)),
  );
}

/**
 * Lists the nodes that the cluster still counts although their container was removed by hand. They come from the
 * product's list of members, and from each database's list of servers. For a database with a leader, only the leader's
 * list is used, because a server that has just joined can still list removed ones.
 */
export function listMembersWithoutContainer(resources: FoundResources, view: LabView): readonly string[] {
  const databaseServers = view.databases.flatMap(({ replicas }) => {
    const respondingLeaders = replicas.filter(({ answers, leads }) => answers && leads === true);
    return (respondingLeaders.length > 0 ? respondingLeaders : replicas).flatMap((replica) => replica.servers);
  });
  const membersWithoutContainer = view.members.filter((member) => !hasContainer(resources, member));
  const candidateNames = new Set([
    ...membersWithoutContainer.map(({ name }) => name),
    ...databaseServers.flatMap(({ node }) => node ?? []),
  ]);
  return [...candidateNames].filter((name) => !resources.nodes.some(({ node }) => node === name)).toSorted();
}
