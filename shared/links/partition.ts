import { assertNever, LabError } from '../errors.ts';
import type { DatabaseView } from '../model/database.ts';
import { targetWords } from '../model/drill.ts';
import type { LinkInput, Partition } from '../model/link.ts';
import { quorumOf } from '../verdict/quorum.ts';
import { listed, plural } from '../text/sentences.ts';

/** What a partition needs to know of a lab. A `LabView` has it. */
export interface PartitionedLab {
  readonly name: string;
  readonly nodes: readonly { readonly name: string; readonly aside?: string }[];
  /** Only read if `needsRoles`. The first one decides who leads. */
  readonly databases: readonly DatabaseView[];
}

export interface PlannedPartition {
  /** E.g. `Partition node-1 | node-2, node-3`. */
  readonly title: string;
  /** The directions that lose everything, without a network. */
  readonly links: readonly LinkInput[];
}

/** Whether the partition names a node by its role, so that the lab has to be observed. */
export function needsRoles(partition: Partition): boolean {
  if (partition.shape === 'ring') return false;
  const words = partition.shape === 'groups' ? partition.groups.flat() : [partition.node ?? 'leader'];
  return words.some((word) => Object.hasOwn(targetWords, word));
}

/**
 * The cuts of a partition. Auxiliary nodes keep all their links unless they are named, like clients that reach both sides.
 * - `groups`: no group reaches another. Members that are not named form one more group.
 * - `isolate`: the node against all other members.
 * - `bridge`: two halves that do not reach each other, and the node, which reaches both.
 * - `ring`: each member only reaches as many neighbours as it needs for a majority, so no two see the same one.
 * - `one-way`: the node receives nothing from the other members, but they receive its packets.
 * @throws LabError 'input/unknown' | 'input/invalid'
 */
export function planPartition(lab: PartitionedLab, partition: Partition): PlannedPartition {
  const { title, links } = planShape(lab, partition);
  const isCut = (name: string) => links.some(({ from, to }) => from === name || to === name);
  const isBridge = (name: string) => partition.shape === 'bridge' && partition.node === name;
  const spared = lab.nodes
    .filter(({ name, aside }) => aside !== undefined && !isCut(name) && !isBridge(name))
    .map(({ name }) => name);
  if (spared.length === 0) return { title, links };
  return { title: `${title}; ${listed(spared)} ${plural(spared.length, 'keeps its', 'keep their')} links`, links };
}

function planShape(lab: PartitionedLab, partition: Partition): PlannedPartition {
  const members = lab.nodes.filter(({ aside }) => aside === undefined).map(({ name }) => name);
  if (partition.shape === 'groups') {
    const groups = groupsOf(lab, members, partition.groups);
    return partition.oneWay === true ? splitOneWay(groups) : split(groups);
  }
  if (partition.shape === 'ring') return ring(members);
  const node = nodeOf(lab, partition.node ?? 'leader');
  const others = members.filter((name) => name !== node);
  if (others.length === 0) throw tooFew('A partition', 2);
  switch (partition.shape) {
    case 'isolate':
      return split([[node], others]);
    case 'one-way':
      return {
        title: `Partition one way: ${node} receives nothing from ${listed(others)}`,
        links: cuts(others, [node]),
      };
    case 'bridge': {
      if (others.length < 2) throw tooFew('A bridge', 3);
      const half = Math.floor(others.length / 2);
      const { title, links } = split([others.slice(0, half), others.slice(half)]);
      return { title: `${title}, with ${node} as a bridge`, links };
    }
    default:
      return assertNever(partition);
  }
}

const cuts = (senders: readonly string[], receivers: readonly string[]): LinkInput[] =>
  senders.flatMap((from) => receivers.map((to) => ({ from, to, delayMs: 0, loss: 100 })));

function split(groups: readonly (readonly string[])[]): PlannedPartition {
  return {
    title: `Partition ${groups.map((group) => group.join(', ')).join(' | ')}`,
    links: groups.flatMap((one) => groups.flatMap((other) => (one === other ? [] : cuts(one, other)))),
  };
}

function splitOneWay(groups: readonly (readonly string[])[]): PlannedPartition {
  return {
    title: `Partition one way: nothing passes from ${groups.map((group) => group.join(', ')).join(' to ')}`,
    links: groups.flatMap((one, at) => cuts(one, groups.slice(at + 1).flat())),
  };
}

function ring(members: readonly string[]): PlannedPartition {
  const count = members.length;
  if (count < 4) throw tooFew('A ring', 4);
  const reach = Math.ceil(Math.floor(count / 2) / 2);
  const isFar = (a: number, b: number) => Math.min(Math.abs(a - b), count - Math.abs(a - b)) > reach;
  const farFrom = (at: number) => members.filter((_name, other) => isFar(at, other));
  return {
    title: `Partition as a ring: each member reaches its ${2 * reach} neighbours`,
    links: members.flatMap((from, at) => cuts([from], farFrom(at))),
  };
}

function groupsOf(lab: PartitionedLab, members: readonly string[], words: readonly (readonly string[])[]) {
  const named = words.map((group) => group.map((word) => nodeOf(lab, word)));
  const all = named.flat();
  const twice = all.find((name, at) => all.indexOf(name) !== at);
  if (twice !== undefined) throw new LabError('input/invalid', `${twice} is named twice.`, { field: 'groups' });
  const groups = [...named, members.filter((name) => !all.includes(name))].filter((group) => group.length > 0);
  if (groups.length >= 2) return groups;
  throw new LabError('input/invalid', 'A partition needs two sides, but all nodes are on one.', {
    field: 'groups',
    fix: 'Separate the sides with spaces, and the nodes of a side with commas, e.g. `node-1 node-2,node-3`.',
  });
}

function needNode({ name: lab, nodes }: PartitionedLab, name: string): string {
  if (nodes.some((node) => node.name === name)) return name;
  const fix = `It has ${nodes.map((node) => node.name).join(', ') || 'no nodes'}.`;
  throw new LabError('input/unknown', `${lab} has no node "${name}".`, { field: 'node', fix });
}

function nodeOf(lab: PartitionedLab, word: string): string {
  if (!Object.hasOwn(targetWords, word)) return needNode(lab, word);
  const [database] = lab.databases;
  const replicas = (database?.replicas ?? []).filter(({ answers }) => answers);
  const elected = database === undefined ? null : quorumOf(database).leader;
  const leaders = replicas.filter(({ node, leads }) => (elected === null ? leads === true : node === elected));
  const followers = replicas.filter(({ leads, kind }) => leads !== true && (kind === 'voter' || kind === 'standby'));
  const isLeader = targetWords[word] === 'leader';
  const [first] = isLeader ? leaders : followers;
  if (first !== undefined && !(isLeader && leaders.length > 1)) return first.node;
  const who = first === undefined ? 'No node is' : `${listed(leaders.map(({ node }) => node))} each claim to be`;
  throw new LabError('input/invalid', `${who} ${isLeader ? 'the' : 'a'} ${word} now.`, {
    field: 'node',
    fix: 'Name a node instead.',
  });
}

const tooFew = (what: string, least: number) =>
  new LabError('input/invalid', `${what} needs at least ${least} members.`, { field: 'shape' });
