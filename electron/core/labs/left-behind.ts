import type { LabView } from '../../../shared/model/lab.ts';
import type { MemberView } from '../../../shared/model/member-view.ts';
import { nodeLimits } from '../../../shared/model/request.ts';
import type { Found } from '../../engines/found.ts';
import { hostOf, labelledAddresses } from '../../engines/nodes/addresses.ts';
import { placeOf } from '../recipes/lab-objects.ts';
import type { Subnets } from '../../engines/subnets.ts';

/**
 * Adds the node name to each database server, based on the addresses that the lab assigns to its nodes.
 * Observers only know the names of servers with a container.
 */
export function withNodeNames(view: LabView, subnets: Subnets): LabView {
  const names = new Map<string, string>();
  for (let number = nodeLimits.min; number <= nodeLimits.max; number++) {
    const { node, address } = placeOf(`node-${number}`, subnets);
    for (const ip of Object.values(address)) names.set(ip, node);
  }
  const databases = view.databases.map((database) => ({
    ...database,
    replicas: database.replicas.map((replica) => ({
      ...replica,
      servers: replica.servers.map((server) => ({
        ...server,
        node: server.node ?? names.get(hostOf(server.address)) ?? null,
      })),
    })),
  }));
  return { ...view, databases };
}

/**
 * Whether a member has a container. Its name does not tell, because users can choose any member names when they
 * form a cluster by hand.
 */
export function hasContainer(
  { nodes }: Pick<Found, 'nodes'>,
  { address, node: memberNode }: Pick<MemberView, 'address' | 'node'>,
): boolean {
  return nodes.some(
    (node) => node.node === memberNode || [...labelledAddresses(node).values()].includes(hostOf(address)),
  );
}

/**
 * Lists the nodes that the cluster still counts although their container was removed by hand. These are members in the
 * product's list, and database servers. The leader's list of servers is used if there is a leader, because a server
 * that has just joined can still list removed ones.
 */
export function membersWithoutContainer(found: Found, view: LabView): readonly string[] {
  const servers = view.databases.flatMap(({ replicas }) => {
    const leading = replicas.filter(({ answers, leads }) => answers && leads === true);
    return (leading.length > 0 ? leading : replicas).flatMap((replica) => replica.servers);
  });
  const members = view.members.filter((member) => !hasContainer(found, member));
  const counted = new Set([...members.map(({ name }) => name), ...servers.flatMap(({ node }) => node ?? [])]);
  return [...counted].filter((name) => !found.nodes.some(({ node }) => node === name)).toSorted();
}
