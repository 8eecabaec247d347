import { LabError } from '../errors.ts';
import { hasVotes, isCutFrom, type DatabaseView, type Replica } from '../model/database.ts';
import type { LogicalView } from '../model/logical-view.ts';
import type { NodeView } from '../model/node.ts';
import { meaningOf, offeredWords, wordIn, type WordedDatabase } from '../model/role-words.ts';
import { listed } from '../text/sentences.ts';
import { followers, followingOf, inSync } from './activity.ts';
import { tallyOf } from './quorum.ts';

/** What it takes to find the nodes of a lab by their roles. A `LabView` has it. */
export interface RoledLab {
  readonly name: string;
  readonly nodes: readonly (Pick<NodeView, 'name'> & Partial<Pick<NodeView, 'state' | 'cut'>>)[];
  readonly databases: readonly DatabaseView[];
  readonly logical?: Pick<LogicalView, 'gateways'>;
  readonly concealed?: true;
}

/** What the caller knows about the words. */
export interface RoleContext {
  /** Id of the database that a word means unless it names another, e.g. the one that a drill writes to. */
  readonly database?: string | undefined;
  /** Nodes that are taken, so that `follower` is another one. */
  readonly except?: readonly string[];
  /**
   * Groups of nodes that reach each other. A follower is from the first group that has one, even if its leader is in
   * another.
   */
  readonly sides?: readonly (readonly string[])[];
  /** The node that counts as the leader if it is one of several. */
  readonly inSplit?: string | null;
  /** For errors. Default: `node`. */
  readonly field?: string;
}

/** The node that an argument means. */
export interface Resolved {
  readonly node: string;
  /** Tells the user what a role has become, e.g. `"leader" is node-1.` Null for the name of a node. */
  readonly says: string | null;
}

/**
 * The node that a name or a role means now. The name of a node wins over a role. The words are those of
 * `model/role-words.ts`.
 * - A leader is the one node that takes the writes. In a database without a leader, every member does.
 * - A follower is connected and replicates; see {@link followersIn}.
 * @throws LabError 'input/unknown' for any other word; 'input/invalid' if no node has the role, or several lead
 */
export function resolveNode(lab: RoledLab, word: string, context: RoleContext = {}): Resolved {
  if (lab.nodes.some(({ name }) => name === word)) return { node: word, says: null };
  if (lab.concealed === true)
    throw new LabError('input/invalid', `A challenge hides the roles in ${lab.name}.`, {
      field: context.field ?? 'node',
      fix: `Name a node: ${listed(
        lab.nodes.map(({ name }) => name),
        'or',
      )}.`,
    });
  const meaning = meaningOf(word, lab.databases);
  if (meaning === undefined) throw unknownWord(lab, word, context.field);
  const asked = { ...context, lab, word, databases: databasesMeant(lab, word, context.database) };
  const find = { leader: findLeader, follower: findFollower, gateway: findGateway }[meaning.role];
  const { node, remark = '' } = find(asked);
  const shorts =
    lab.databases.length > 1 && meaning.role !== 'gateway' ? asked.databases.map(({ short }) => short) : [];
  return { node, says: `"${word}" is ${node}${shorts.length === 0 ? '' : ` (${shorts.join(', ')})`}${remark}.` };
}

/**
 * The same for the arguments of one command, in their order. Each `follower` is a node that no other argument means.
 */
export function resolveNodes(lab: RoledLab, words: readonly string[], context: RoleContext = {}): readonly Resolved[] {
  const turnOf = (word: string) =>
    lab.nodes.some(({ name }) => name === word) ? 0 : meaningOf(word, lab.databases)?.role === 'follower' ? 2 : 1;
  const found: Resolved[] = [];
  const except = [...(context.except ?? [])];
  for (const [at, word] of [...words.entries()].toSorted(([, a], [, b]) => turnOf(a) - turnOf(b))) {
    const one = resolveNode(lab, word, { ...context, except });
    found[at] = one;
    except.push(one.node);
  }
  return found;
}

/** The error for a word that is neither a node nor a role. */
export function unknownWord(
  lab: Pick<RoledLab, 'name' | 'nodes'> & { readonly databases: readonly WordedDatabase[] },
  word: string,
  field = 'node',
): LabError {
  const names = lab.nodes.map(({ name }) => name).join(', ') || 'no nodes';
  const roles = lab.databases.length === 0 ? '' : ` Its roles are ${offeredWords(lab.databases).join(', ')}.`;
  return new LabError('input/unknown', `${lab.name} has no node "${word}".`, {
    field,
    fix: `It has ${names}.${roles}`,
  });
}

/** The databases whose role a word means. @param given id of the one to prefer, unless the word belongs to another */
export function databasesMeant(
  { databases }: Pick<RoledLab, 'databases'>,
  word: string,
  given?: string,
): readonly DatabaseView[] {
  const own = meaningOf(word, databases)?.databases ?? [];
  const fitting = own.length > 0 ? own : databases;
  const main = mainDatabases(databases);
  const choices = [fitting.filter(({ id }) => id === given), fitting.filter((one) => main.includes(one))];
  return choices.find(({ length }) => length > 0) ?? fitting;
}

/** The id of the database that serves its clients on a port, if one does. */
export const databaseAt = ({ databases }: Pick<RoledLab, 'databases'>, port: number): string | undefined =>
  databases.find(({ ports }) => ports?.clients === port)?.id;

/** The databases that hold the user's data, and not only decide who leads another, as Corosync does. */
export function mainDatabases(databases: readonly DatabaseView[]): readonly DatabaseView[] {
  const serves = ({ id, traits }: DatabaseView) =>
    traits.manager !== undefined || databases.some((other) => other.id !== id && other.promotionNeeds?.includes(id));
  const main = databases.filter((one) => !serves(one));
  return main.length > 0 ? main : databases;
}

/**
 * The nodes that are connected and replicate from the leader of a database. First come those that can take over, and of
 * these those that also follow in the lab's other databases. The order does not depend on their lag, so that two
 * commands in a row mean the same node.
 */
export function followersIn(lab: RoledLab, database: DatabaseView): readonly string[] {
  const heirs = hasVotes(database) ? tallyOf(database).voting : followers(database);
  const everywhere = lab.databases.map(replicating);
  const rank = (node: string) =>
    everywhere.filter((nodes) => nodes.includes(node)).length + (heirs.includes(node) ? everywhere.length + 1 : 0);
  const own = replicating(database);
  return usable(lab)
    .filter((node) => own.includes(node))
    .toSorted((a, b) => rank(b) - rank(a));
}

/**
 * The one node that takes the writes of a database, and that clients can use. Null during an election, without a
 * quorum, and in a split.
 */
export function writingNode(lab: Pick<RoledLab, 'nodes'>, database: DatabaseView): string | null {
  const [node, another] = leadersIn(lab, database, []);
  const runs = lab.nodes.some(({ name, state = 'running' }) => name === node && state === 'running');
  return tallyOf(database).state === 'quorum' && runs && another === undefined ? (node ?? null) : null;
}

type Asked = RoleContext & {
  readonly lab: RoledLab;
  readonly word: string;
  readonly databases: readonly DatabaseView[];
};

interface Found {
  readonly node: string;
  /** What the user may not expect, as the end of a sentence. */
  readonly remark?: string;
}

const usable = ({ nodes }: Pick<RoledLab, 'nodes'>): readonly string[] =>
  nodes.filter(({ state = 'running', cut }) => state === 'running' && cut !== true).map(({ name }) => name);

/** More than one only in a split. Without a leader all members are alike, so the first stands for them. */
function leadersIn(lab: Pick<RoledLab, 'nodes'>, database: DatabaseView, except: readonly string[]): readonly string[] {
  const { leaders, voting } = tallyOf(database);
  if (database.traits.leaderless !== true) return leaders;
  return usable(lab)
    .filter((node) => voting.includes(node) && !except.includes(node))
    .slice(0, 1);
}

function findLeader(asked: Asked): Found {
  const { lab, databases, inSplit = null, except = [] } = asked;
  const each = databases.map((database) => {
    const leaders = leadersIn(lab, database, except);
    if (leaders.length < 2) return leaders[0];
    if (inSplit !== null && leaders.includes(inSplit)) return inSplit;
    const split = `${database.title} is split: ${listed(leaders)} each take writes.`;
    throw refusal(asked, split, `Name one of them in place of "${asked.word}".`);
  });
  const [node] = each;
  if (each.every((one) => one === undefined)) throw nobody(asked, 'leader');
  if (node === undefined || each.some((one) => one !== node)) {
    const all = databases.map(({ short }, at) => `${each[at] ?? 'none'} for ${short}`);
    throw unclear(asked, `The databases of ${lab.name} have different leaders: ${all.join(', ')}.`);
  }
  const isAny = databases.every(({ traits }) => traits.leaderless === true);
  return isAny ? { node, remark: ', since every member takes writes' } : { node };
}

function findFollower(asked: Asked): Found {
  const { lab, databases, except = [], sides = [usable(lab)] } = asked;
  const on = (side: readonly string[], database: DatabaseView) =>
    [...followersIn(lab, database), ...waitingIn(lab, database, asked.sides && side)].filter(
      (node) => side.includes(node) && !except.includes(node),
    );
  const each = databases.map((database) => sides.flatMap((side) => on(side, database)));
  const node = each[0]?.find((one) => each.every((nodes) => nodes.includes(one)));
  if (node !== undefined) {
    const replicates = databases.every((database) => replicating(database).includes(node));
    return replicates ? { node } : { node, remark: ', which is not known to replicate now' };
  }
  if (each.some(({ length }) => length > 0))
    throw unclear(asked, `No node of ${lab.name} is a follower in all of its databases.`);
  const isTaken = databases.some((database) => replicating(database).some((one) => except.includes(one)));
  throw nobody(asked, isTaken ? 'other follower' : 'follower');
}

function replicating(database: DatabaseView): readonly string[] {
  if (!hasVotes(database)) return inSync(database).map(({ node }) => node);
  const { state, leader, voting } = tallyOf(database);
  const learners = database.replicas.filter(
    (one) =>
      one.kind === 'standby' &&
      one.answers &&
      one.cut !== true &&
      one.connected !== false &&
      one.impaired === undefined,
  );
  const linked = learners.filter((one) => leader !== null && !isCutFrom(one, leader)).map(({ node }) => node);
  return state === 'quorum' ? [...voting.filter((node) => node !== leader), ...linked] : [];
}

/**
 * The connected copies that only lack a leader, because it is down or beyond a cut, and those that do not say whether
 * they replicate. After `kill primary`, `promote standby` means one of them. Those that reach most others come first.
 * @param side only a leader among these nodes counts
 */
function waitingIn(lab: RoledLab, database: DatabaseView, side: readonly string[] | undefined): readonly string[] {
  const { leaders, state } = tallyOf(database);
  const copies = database.replicas.filter(
    ({ node, kind, answers, leads }) =>
      ['voter', 'standby', 'candidate'].includes(kind) && answers && leads !== true && usable(lab).includes(node),
  );
  const isFollowable = (leader: string) =>
    (side ?? usable(lab)).includes(leader) && copies.some((one) => !isCutFrom(one, leader));
  const isLed = database.traits.leaderless === true ? state === 'quorum' : leaders.some(isFollowable);
  const isWaiting = (one: Replica) =>
    !isLed || (hasVotes(database) ? state !== 'quorum' : followingOf(one, database)?.state === 'unknown');
  return copies
    .filter(isWaiting)
    .toSorted((a, b) => (a.cutFrom?.length ?? 0) - (b.cutFrom?.length ?? 0))
    .map(({ node }) => node);
}

function findGateway(asked: Asked): Found {
  const active = asked.lab.logical?.gateways?.filter(({ node }) => node !== null) ?? [];
  const { node = null, port } = active.find(({ standby }) => standby.length > 0) ?? active[0] ?? {};
  if (node === null) throw refusal(asked, `${asked.lab.name} has no active gateway.`, 'Name a node instead.');
  return active.length > 1 ? { node, remark: `, which has ${port}` } : { node };
}

const refusal = ({ field = 'node' }: Asked, message: string, fix: string) =>
  new LabError('input/invalid', message, { field, fix });

function nobody(asked: Asked, what: string): LabError {
  const { lab, databases } = asked;
  const [only] = databases;
  const down = lab.nodes.flatMap(({ name, state = 'running', cut }) =>
    state !== 'running' ? `${name} is ${state}` : cut === true ? `${name} is disconnected` : [],
  );
  return refusal(
    asked,
    `${only !== undefined && databases.length === 1 ? only.title : lab.name} has no ${what} at the moment.`,
    `Name a node instead${down.length === 0 ? '' : `: ${listed(down)}`}.`,
  );
}

function unclear(asked: Asked, message: string): LabError {
  const words = asked.databases.map((one) => `\`${wordIn(one, asked.word)}\``);
  return refusal(asked, message, `Choose the database with ${words.join(' or ')}, or name a node.`);
}
