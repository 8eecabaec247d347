import { assertNever, LabError } from '../errors.ts';
import { withClientsAsNodes, type NamedClient } from '../model/client-node.ts';
import type { LinkInput, Partition } from '../model/link.ts';
import { formatList, plural } from '../text/sentences.ts';
import { listMainDatabases, type ResolvedNode } from '../verdict/roles.ts';
import { expandZones, resolveTargets, type LabWithZones } from '../verdict/targets.ts';
import { copyLinkFaults } from './client-side.ts';

/** The parts of a `LabView` that planning a partition needs. */
export interface PartitionedLab extends LabWithZones {
  readonly nodes: readonly (LabWithZones['nodes'][number] & { readonly auxiliary?: string })[];
  readonly clients?: readonly NamedClient[];
}

export interface PlannedPartition {
  /** E.g. `Partition node-1 | node-2, node-3`. */
  readonly title: string;
  /** The directions that lose all packets, on all networks. */
  readonly links: readonly LinkInput[];
  /** The same for the links of client nodes, which are not in `links`. Missing if the lab has none. */
  readonly clientLinks?: readonly LinkInput[];
}

/** Lists the nodes, roles and zones in a partition. If it needs a node and names none, that is the leader. */
export function listNodeReferences(partition: Partition): readonly string[] {
  if (partition.shape === 'ring') return [];
  return partition.shape === 'groups' ? partition.groups.flat() : [partition.node ?? 'leader'];
}

/**
 * Resolves the roles in a partition to nodes. A role that names no database refers to the first main database.
 * @throws LabError as `resolveNodes`
 */
const resolvePartitionNodes = (lab: LabWithZones, partition: Partition): readonly ResolvedNode[] =>
  resolveTargets(lab, listNodeReferences(partition), { database: listMainDatabases(lab.databases)[0]?.id });

/**
 * Returns the same partition with its references replaced by these nodes, which are in the order of
 * {@link listNodeReferences}.
 */
function replaceNodeReferences(partition: Partition, nodes: readonly ResolvedNode[]): Partition {
  const remainingNames = nodes.map(({ node }) => node);
  if (partition.shape === 'ring') return partition;
  if (partition.shape !== 'groups') return { ...partition, node: remainingNames[0] };
  // Each group takes as many names as it had references from the front of the list.
  return { ...partition, groups: partition.groups.map(({ length }) => remainingNames.splice(0, length)) };
}

/**
 * Computes the link cuts that form a partition. Auxiliary nodes keep all their links unless they are named, like
 * clients that reach both sides. A client node stays with the majority unless it is named. A zone can stand for any
 * node, and includes its client nodes.
 * - `groups`: no group reaches another. Members that are not named form one more group.
 * - `isolate`: the node is cut from all other members.
 * - `bridge`: two halves that do not reach each other, and the node, which reaches both.
 * - `ring`: each member only reaches as many neighbours as it needs for a majority, so no two see the same majority.
 * - `one-way`: the node receives nothing from the other members, but they receive its packets.
 * @throws LabError 'input/unknown' | 'input/invalid'
 */
export function planPartition(lab: PartitionedLab, requested: Partition): PlannedPartition {
  const labWithClients = withClientsAsNodes(lab);
  const partition = replaceNodeReferences(requested, resolvePartitionNodes(labWithClients, requested));
  const { title, links: cuts } = planResolvedPartition(labWithClients, partition);
  const namedNodes = expandZones(labWithClients, listNodeReferences(partition));
  const isCut = (name: string) => cuts.some(({ from, to }) => from === name || to === name);
  const uncutAuxiliaries = lab.nodes
    .filter(({ name, auxiliary }) => auxiliary !== undefined && !isCut(name) && !namedNodes.includes(name))
    .map(({ name }) => name);
  const auxiliaryNotes =
    uncutAuxiliaries.length === 0
      ? []
      : [`${formatList(uncutAuxiliaries)} ${plural(uncutAuxiliaries.length, 'keeps its', 'keep their')} links`];
  const clients = (lab.clients ?? []).map(({ name }) => name);
  if (clients.length === 0) return { title: [title, ...auxiliaryNotes].join('; '), links: cuts };
  const members = listMembers(lab);
  const isOfClient = ({ from, to }: LinkInput) => clients.includes(from) || clients.includes(to);
  const links = cuts.filter((cut) => !isOfClient(cut));
  const unnamedClients = clients.filter((name) => !namedNodes.includes(name));
  const majorityMember = findMajorityMember(partition, members, links, namedNodes);
  const followingCuts = unnamedClients.flatMap((client) =>
    majorityMember === undefined ? [] : copyLinkFaults(links, majorityMember, client),
  );
  // A load balancer would otherwise connect a client to the members that it was cut from.
  const balancerCuts = clients
    .filter((client) => members.every((member) => cuts.some(({ from, to }) => from === client && to === member)))
    .flatMap((client) => splitBothWays([[client], uncutAuxiliaries]).links);
  const clientNotes =
    followingCuts.length === 0
      ? []
      : [
          `${formatList(unnamedClients)} ${plural(unnamedClients.length, 'stays', 'stay')} with ${formatList(members.filter((member) => !followingCuts.some(({ from, to }) => from === member || to === member)))}`,
        ];
  return {
    title: [title, ...clientNotes, ...(links.length === 0 ? [] : auxiliaryNotes)].join('; '),
    links,
    clientLinks: [...cuts.filter(isOfClient), ...followingCuts, ...balancerCuts],
  };
}

const listMembers = ({ nodes }: PartitionedLab): readonly string[] =>
  nodes.filter(({ auxiliary }) => auxiliary === undefined).map(({ name }) => name);

/**
 * Finds a member of the majority: one with the fewest cuts, apart from a bridge. In a tie, it is the last that was not
 * named. A ring has none.
 */
function findMajorityMember(
  partition: Partition,
  members: readonly string[],
  cuts: readonly LinkInput[],
  namedNodes: readonly string[],
): string | undefined {
  if (partition.shape === 'ring') return undefined;
  const countCuts = (member: string) => cuts.filter(({ from, to }) => from === member || to === member).length;
  return [
    ...namedNodes.filter((name) => members.includes(name)),
    ...members.filter((name) => !namedNodes.includes(name)),
  ]
    .filter((member) => partition.shape !== 'bridge' || !namedNodes.includes(member))
    .toSorted((a, b) => countCuts(b) - countCuts(a))
    .at(-1);
}

/** Plans the cuts of a partition whose roles are already resolved to node names. */
function planResolvedPartition(lab: PartitionedLab, partition: Partition): PlannedPartition {
  const members = listMembers(lab);
  if (partition.shape === 'groups') {
    const groups = completeGroups(
      members,
      partition.groups.map((group) => expandZones(lab, group)),
    );
    return partition.oneWay === true ? splitOneWay(groups) : splitBothWays(groups);
  }
  if (partition.shape === 'ring') return planRingPartition(members);
  const { node = '' } = partition;
  const nodes = expandZones(lab, [node]);
  const others = members.filter((name) => !nodes.includes(name));
  if (nodes.length > 1 && others.length < (partition.shape === 'bridge' ? 2 : 1))
    throw new LabError('input/invalid', `Too few members are outside ${node} for this partition.`, { field: 'shape' });
  if (others.length === 0) throw createTooFewMembersError('A partition', 2);
  switch (partition.shape) {
    case 'isolate':
      return splitBothWays([nodes, others]);
    case 'one-way':
      return {
        title: `Partition one way: ${node} receives nothing from ${formatList(others)}`,
        links: buildCuts(others, nodes),
      };
    case 'bridge': {
      if (others.length < 2) throw createTooFewMembersError('A bridge', 3);
      const half = Math.floor(others.length / 2);
      const { title, links } = splitBothWays([others.slice(0, half), others.slice(half)]);
      return { title: `${title}, with ${node} as a bridge`, links };
    }
    default:
      return assertNever(partition);
  }
}

const buildCuts = (senders: readonly string[], receivers: readonly string[]): LinkInput[] =>
  senders.flatMap((from) => receivers.map((to) => ({ from, to, delayMs: 0, loss: 100 })));

/** Cuts every group from every other group, in both directions. */
function splitBothWays(groups: readonly (readonly string[])[]): PlannedPartition {
  return {
    title: `Partition ${groups.map((group) => group.join(', ')).join(' | ')}`,
    links: groups.flatMap((one) => groups.flatMap((other) => (one === other ? [] : buildCuts(one, other)))),
  };
}

/** Cuts the direction from each group to the groups after it. */
function splitOneWay(groups: readonly (readonly string[])[]): PlannedPartition {
  return {
    title: `Partition one way: nothing passes from ${groups.map((group) => group.join(', ')).join(' to ')}`,
    links: groups.flatMap((one, index) => buildCuts(one, groups.slice(index + 1).flat())),
  };
}

/** Plans the cuts that leave each member connected only to its neighbours in a ring. */
export function planRingPartition(members: readonly string[]): PlannedPartition {
  const count = members.length;
  if (count < 4) throw createTooFewMembersError('A ring', 4);
  // For a majority, a member needs `floor(count / 2)` others. Half of them, rounded up, are on each side.
  const neighboursPerSide = Math.ceil(Math.floor(count / 2) / 2);
  const areNonNeighbours = (a: number, b: number) =>
    Math.min(Math.abs(a - b), count - Math.abs(a - b)) > neighboursPerSide;
  const listNonNeighbours = (index: number) => members.filter((_name, other) => areNonNeighbours(index, other));
  return {
    title: `Partition as a ring: each member reaches its ${2 * neighboursPerSide} neighbours`,
    links: members.flatMap((from, index) => buildCuts([from], listNonNeighbours(index))),
  };
}

/** Adds a group with the members that no group names. Throws if a node is named twice, or only one group results. */
function completeGroups(members: readonly string[], namedGroups: readonly (readonly string[])[]) {
  const namedNodes = namedGroups.flat();
  const duplicate = namedNodes.find((name, index) => namedNodes.indexOf(name) !== index);
  if (duplicate !== undefined) throw new LabError('input/invalid', `${duplicate} is named twice.`, { field: 'groups' });
  const groups = [...namedGroups, members.filter((name) => !namedNodes.includes(name))].filter(
    (group) => group.length > 0,
  );
  if (groups.length >= 2) return groups;
  throw new LabError('input/invalid', 'A partition needs two sides, but all nodes are on one.', {
    field: 'groups',
    fix: 'Separate the sides with spaces, and the nodes of a side with commas, e.g. `node-1 node-2,node-3`.',
  });
}

const createTooFewMembersError = (subject: string, minMembers: number) =>
  new LabError('input/invalid', `${subject} needs at least ${minMembers} members.`, { field: 'shape' });
