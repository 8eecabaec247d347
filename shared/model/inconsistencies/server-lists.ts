import { formatList, plural } from '../../text/sentences.ts';
import { getTally } from '../../verdict/quorum.ts';
import { quoteRemedy } from '../../verdict/remedy.ts';
import type { DatabaseView } from '../database.ts';
import type { LabView } from '../lab.ts';
import type { KnownServer, Replica } from '../replica.ts';
import { findDuplicates, type Inconsistency } from './inconsistency.ts';

/** How long after its start a node may still have an old list of servers. */
const catchUpMs = 10_000;

/** Checks the lists of servers that the replicas of a database keep: against the nodes, and against each other. */
export function checkServerLists(view: LabView, database: DatabaseView): readonly Inconsistency[] {
  const servers = listAgreedServers(database);
  return [
    ...findServersWithoutContainer(view, database, servers),
    ...findUnknownServers(database, servers),
    ...findDuplicateEntries(database, servers),
    ...findChangedIds(database, servers),
    ...findOtherAddresses(view, database, servers),
    ...findDifferingLists(view, database),
  ];
}

const isVoter = ({ role }: KnownServer) => role === undefined || role === 'voter';

const listInformedReplicas = ({ replicas }: DatabaseView) =>
  replicas.filter(({ answers, foreign, servers }) => answers && foreign !== true && servers.length > 0);

/**
 * Lists the servers that the cluster counts. The leader's list decides. While there is no leader, any list may be out
 * of date, so a server must be in all of them. In a leaderless database, each server acts on its own list.
 */
function listAgreedServers(database: DatabaseView): readonly KnownServer[] {
  const replicas = listInformedReplicas(database);
  const lists = replicas.map(({ servers }) => servers);
  const isIn = (list: readonly KnownServer[], { id }: KnownServer) => list.some((server) => server.id === id);
  if (database.traits.leaderless === true)
    return lists.reduce((all, list) => [...all, ...list.filter((server) => !isIn(all, server))], []);
  const { leader } = getTally(database);
  const leaderList = replicas.find(({ node }) => node === leader)?.servers;
  return leaderList ?? (lists[0] ?? []).filter((server) => lists.every((list) => isIn(list, server)));
}

/** Names a server as its product does, e.g. `8e9e05c5 at http://10.0.0.4:2380`. */
const formatServer = ({ id, address }: KnownServer): string =>
  address === '' || address === id ? id : `${id} at ${address}`;

/** Finds the voters that are listed under the name or address of a node which the lab does not have. */
function findServersWithoutContainer(
  { name: lab, nodes }: LabView,
  database: DatabaseView,
  servers: readonly KnownServer[],
): readonly Inconsistency[] {
  return servers.flatMap(({ id, address, node }): readonly Inconsistency[] => {
    if (node === null || nodes.some(({ name }) => name === node)) return [];
    const replace = { do: 'replace-member', node } as const;
    const remove = { do: 'remove-member', node } as const;
    const advice =
      getTally(database).state === 'lost'
        ? { fix: 'It can be replaced once there is a quorum.' }
        : {
            fix: `Replace it: ${quoteRemedy(lab, replace)}. Or go on without it: ${quoteRemedy(lab, remove)}`,
            remedies: [replace, remove],
          };
    const message = `${database.short} counts ${node} as a member, but its container is gone.`;
    return [
      { warning: { code: 'member/no-container', message, ...advice, node }, names: [id, address], explainedBy: [node] },
    ];
  });
}

/** Finds the listed servers whose address and id belong to no node. */
function findUnknownServers(database: DatabaseView, servers: readonly KnownServer[]): readonly Inconsistency[] {
  const { short, replicas } = database;
  const unknownServers = servers.filter(
    ({ id, node }) => node === null && replicas.every(({ serverId }) => serverId !== id),
  );
  // A server that has not told its id may be one of them, under an address that Quorate does not know.
  const unidentifiedReplicas = replicas.filter(
    ({ node, kind, serverId }) => kind !== 'none' && serverId === null && servers.every((one) => one.node !== node),
  );
  if (unknownServers.length <= unidentifiedReplicas.length) return [];
  const hasQuorum = getTally(database).state !== 'lost';
  return unknownServers.map((server): Inconsistency => {
    const isReached = replicas.some(({ answers, peers }) => answers && peers?.includes(server.id) === true);
    const costsVote = isVoter(server) && !isReached;
    const consequence = costsVote ? ' It counts towards the majority all the same.' : '';
    const condition = hasQuorum || database.traits.leaderless === true ? '' : ' That needs a quorum.';
    return {
      warning: {
        code: 'member/unknown',
        message: `${short} lists a ${server.role ?? 'voter'} that is no node of this lab: ${formatServer(server)}.${consequence}`,
        fix: `If that server is gone or will never start, remove it from the list with the product's own command.${condition}`,
        database: database.id,
        ...(costsVote ? {} : { informational: true }),
      },
      names: [server.id, server.address],
    };
  });
}

/** Finds ids and addresses that are listed twice, and nodes that have several votes. */
function findDuplicateEntries({ id, short }: DatabaseView, servers: readonly KnownServer[]): readonly Inconsistency[] {
  const groups = [
    ...findDuplicates(servers, (server) => server.id).map(([key, group]) => [`with the id ${key}`, group] as const),
    ...findDuplicates(servers.filter(isVoter), ({ node }) => node).map(([key, group]) => [`on ${key}`, group] as const),
    ...findDuplicates(servers, ({ address }) => address).map(([key, group]) => [`at ${key}`, group] as const),
  ];
  return groups.map(([sharedProperty, group]) => ({
    warning: {
      code: 'member/duplicate',
      message: `${short} lists ${group.length} servers ${sharedProperty}: ${formatList(group.map(formatServer))}.`,
      fix: "If one of them is an earlier server, remove it from the list with the product's own command.",
      database: id,
    },
    names: group.map((server) => server.id),
  }));
}

/** Finds the nodes that are listed with one id, but run a server with an id that is not listed. */
function findChangedIds(database: DatabaseView, servers: readonly KnownServer[]): readonly Inconsistency[] {
  return database.replicas.flatMap(({ node, answers, kind, serverId, foreign }): readonly Inconsistency[] => {
    const entry = servers.find((server) => server.node === node);
    if (entry === undefined || !answers || serverId === null || foreign === true || kind === 'joining') return [];
    // A product that gives no id for an entry has the node's name or address in its place.
    if ([node, entry.address].includes(entry.id) || servers.some(({ id }) => id === serverId)) return [];
    const message = `${database.short} on ${node} has the id ${serverId}, but the cluster lists ${entry.id} for that node.`;
    return [
      {
        warning: { code: 'member/other-id', message, node, database: database.id },
        names: [entry.id],
        explainedBy: [node],
      },
    ];
  });
}

/**
 * Finds the servers that are listed with their own id, but at an IPv4 address that the lab has not given to their node.
 * That is only a note: the user may have added the address by hand, and a server that dials its peers can work anyway.
 */
function findOtherAddresses(
  { nodes }: LabView,
  database: DatabaseView,
  servers: readonly KnownServer[],
): readonly Inconsistency[] {
  return database.replicas.flatMap(({ node, answers, serverId, foreign }): readonly Inconsistency[] => {
    const entry = servers.find(({ id }) => id === serverId);
    const listedHost = /\d+(?:\.\d+){3}/.exec(entry?.address ?? '')?.[0];
    const ownHosts = nodes.find(({ name }) => name === node)?.addresses.map(({ address }) => address) ?? [];
    if (entry === undefined || listedHost === undefined || !answers || foreign === true) return [];
    // A server without peers may be listed at the loopback address.
    if (servers.length === 1 || ownHosts.length === 0 || ownHosts.includes(listedHost)) return [];
    const warning = {
      code: 'member/other-address',
      message: `${database.short} lists the server of ${node} at ${entry.address}, but that node has ${formatList(ownHosts)}.`,
      fix: "Unless you have added the listed address to the node, correct the entry with the product's own command.",
      node,
      database: database.id,
      informational: true,
    } as const;
    return [{ warning, names: [listedHost, entry.id] }];
  });
}

/**
 * Finds the voters whose list differs from that of the leader or, in a leaderless database, from the most common one.
 * Nothing is compared during an election or a join, in which the lists differ for a moment.
 */
function findDifferingLists(view: LabView, database: DatabaseView): readonly Inconsistency[] {
  const { state, leader, voting } = getTally(database);
  const isChanging =
    database.replicas.some(({ kind, asking }) => kind === 'joining' || kind === 'candidate' || asking === true) ||
    view.members.some(({ joining }) => joining === true) ||
    view.nodes.some(({ state: nodeState, since }) => nodeState === 'running' && view.at - (since ?? 0) < catchUpMs);
  if (state !== 'quorum' || isChanging) return [];
  const replicas = listInformedReplicas(database).filter(({ node }) => voting.includes(node));
  const listOnlyIn = (a: Replica, b: Replica) => a.servers.filter(({ id }) => b.servers.every((one) => one.id !== id));
  const countAgreeing = (a: Replica) =>
    replicas.filter((b) => listOnlyIn(a, b).length + listOnlyIn(b, a).length === 0).length;
  const reference =
    replicas.find(({ node }) => node === leader) ?? replicas.toSorted((a, b) => countAgreeing(b) - countAgreeing(a))[0];
  if (reference === undefined) return [];
  return replicas.flatMap((replica): readonly Inconsistency[] => {
    const { node } = replica;
    const [extra, missing] = [listOnlyIn(replica, reference), listOnlyIn(reference, replica)];
    const describe = (servers: readonly KnownServer[], holder: string) =>
      servers.length === 0
        ? []
        : [
            `only ${holder} has the ${plural(servers.length, 'server', 'servers')} ${formatList(servers.map(formatServer))}`,
          ];
    const differences = [...describe(extra, node), ...describe(missing, reference.node)];
    if (differences.length === 0) return [];
    const message = `${node} and ${reference.node} have different lists of the members of ${database.short}: ${differences.join(', and ')}.`;
    return [
      {
        warning: { code: 'member/lists-differ', message, node, database: database.id, peers: [reference.node] },
        names: [...extra, ...missing].map(({ id }) => id),
        explainedBy: [node, ...[...extra, ...missing].flatMap((server) => server.node ?? [])],
      },
    ];
  });
}
