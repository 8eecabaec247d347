import type { LabView } from '../../../shared/model/lab.ts';
import type { MemberView } from '../../../shared/model/member-view.ts';
import { nodeLimits } from '../../../shared/model/request.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { parseRaftHost, getLabelledAddresses } from '../../engines/nodes/addresses.ts';
import { getNodeAddresses } from '../recipes/lab-objects.ts';
import type { LabSubnets } from '../../engines/subnets.ts';

/**
 * Adds the node name to each database server, based on the addresses that the lab assigns to its nodes.
 * Observers only know the names of servers with a container.
 */
export function withNodeNames(view: LabView, subnets: LabSubnets): LabView {
  const nodeByAddress = new Map<string, string>();
  for (let number = nodeLimits.min; number <= nodeLimits.max; number++) {
    const { node, address } = getNodeAddresses(`node-${number}`, subnets);
    for (const ip of Object.values(address)) nodeByAddress.set(ip, node);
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
 * Lists the nodes that the cluster still counts although their container was removed by hand. These are members in the
 * product's list, and database servers. The leader's list of servers is used if there is a leader, because a server
 * that has just joined can still list removed ones.
 */
export function listMembersWithoutContainer(found: FoundResources, view: LabView): readonly string[] {
  const servers = view.databases.flatMap(({ replicas }) => {
    const leading = replicas.filter(({ answers, leads }) => answers && leads === true);
    return (leading.length > 0 ? leading : replicas).flatMap((replica) => replica.servers);
  });
  const membersWithoutContainer = view.members.filter((member) => !hasContainer(found, member));
  const counted = new Set([
    ...membersWithoutContainer.map(({ name }) => name),
    ...servers.flatMap(({ node }) => node ?? []),
  ]);
  return [...counted].filter((name) => !found.nodes.some(({ node }) => node === name)).toSorted();
}
