import { hasVotes, isCutFrom, type DatabaseView, type Replica } from '../model/database.ts';
import type { ActionInfo } from '../model/recipe.ts';
import { listed } from '../text/sentences.ts';
import { copyWords } from './copy-words.ts';
import type { Judged } from './judged.ts';
import { quorumOf } from './quorum.ts';
import type { Remedy } from './remedy.ts';

// The one place that decides whether bringing a node back makes a second primary. Buttons, questions and the command
// line all ask it.

type Lab = Pick<Judged, 'nodes' | 'databases'>;
type Actions = readonly Pick<ActionInfo, 'id' | 'repairs'>[];

/**
 * A way to let the servers of a node run and be reached again. `start` of a paused node resumes it, as when a whole lab
 * is started.
 */
export type WayBack = 'start' | 'resume' | 'reconnect' | 'restart';

/** Whether an action on a node is a {@link WayBack}. */
export const isWayBack = (action: string): action is WayBack =>
  ['start', 'resume', 'reconnect', 'restart'].includes(action);

/** What speaks against bringing nodes back as they are. */
export interface SecondPrimary {
  /** Those of the nodes that would take writes beside another one. */
  readonly nodes: readonly string[];
  /** What would happen, in whole sentences. */
  readonly caution: string;
  /** What to do instead. Null if the recipe has nothing for it, or not now. */
  readonly safe: Remedy | null;
}

/** Whether a copy takes writes when its server runs and is reached again. Null if that is unknown. */
export function returnsLeading({ kind, leads, startsLeading }: Replica): boolean | null {
  if (kind === 'none') return false;
  return kind === 'gone' || kind === 'stopped' ? (startsLeading ?? leads) : (leads ?? startsLeading ?? null);
}

/** Null if these nodes can be brought back together without a second primary. @param actions of the recipe */
export function secondPrimary(
  lab: Lab,
  way: WayBack,
  nodes: readonly string[],
  actions: Actions,
): SecondPrimary | null {
  const replaced = nodes.flatMap((node) => {
    const [caution] = lab.databases.flatMap((database) => cautionFor(lab, database, node, way) ?? []);
    return caution === undefined ? [] : [{ nodes: [node], caution }];
  });
  const rest = nodes.filter((node) => !replaced.some((one) => one.nodes.includes(node)));
  const found = [...replaced, ...lab.databases.flatMap((database) => rivalsAmong(database, rest) ?? []).slice(0, 1)];
  const risky = found.flatMap((one) => one.nodes);
  const [first] = risky;
  if (first === undefined) return null;
  const others = nodes.filter((node) => !risky.includes(node) && (way !== 'start' || stateOf(lab, node) === 'stopped'));
  return {
    nodes: risky,
    caution: found.map(({ caution }) => caution).join(' '),
    safe: others.length > 0 ? { do: way, nodes: others } : (bringBack(lab, first, actions) ?? killFirst(lab, first)),
  };
}

/** The same for any remedy, also for an action that starts a server. */
export function secondPrimaryBy(lab: Lab, remedy: Remedy, actions: Actions): SecondPrimary | null {
  if ('nodes' in remedy) return remedy.do === 'kill' ? null : secondPrimary(lab, remedy.do, remedy.nodes, actions);
  if (remedy.do !== 'action' || remedy.node === undefined) return null;
  const startsServer = actions.some(({ id, repairs }) => id === remedy.action && repairs === 'server');
  return startsServer ? secondPrimary(lab, 'restart', [remedy.node], actions) : null;
}

/**
 * The action that brings back a replaced primary as a follower. Null unless it is away, and there is one primary that
 * it can reach.
 */
export function bringBack(lab: Lab, node: string, actions: Actions): Extract<Remedy, { do: 'action' }> | null {
  const action = actions.find(({ repairs }) => repairs === 'old primary')?.id;
  const byHand = lab.databases.filter((one) => !hasVotes(one) && one.promotedBy === undefined);
  const database = byHand.find((one) => {
    const own = replicaOf(one, node);
    if (own === undefined || returnsLeading(own) === false) return false;
    return ['gone', 'frozen', 'stopped'].includes(own.kind) || own.cut === true;
  });
  const hasPrimary = (one: DatabaseView) => {
    const [primary, another] = quorumOf(one).leaders.filter((other) => other !== node);
    if (primary === undefined || another !== undefined) return false;
    return replicaOf(one, primary)?.cut !== true && !isCutFrom(replicaOf(one, node), primary);
  };
  if (action === undefined || database === undefined || !byHand.every(hasPrimary)) return null;
  return { do: 'action', action, node, backAs: copyWords(database).backup };
}

const replicaOf = ({ replicas }: DatabaseView, node: string) => replicas.find((one) => one.node === node);
const stateOf = ({ nodes }: Lab, node: string) => nodes.find(({ name }) => name === node)?.state;

/** A manager starts every server as a follower, but a paused one goes on as it was. */
function killFirst(lab: Lab, node: string): Remedy | null {
  const isManaged = lab.databases.some(({ promotedBy }) => promotedBy !== undefined);
  return isManaged && stateOf(lab, node) === 'paused' ? { do: 'kill', nodes: [node] } : null;
}

function cautionFor(lab: Lab, database: DatabaseView, node: string, way: WayBack): string | null {
  const own = replicaOf(database, node);
  const { promotedBy, short } = database;
  if (hasVotes(database) || own === undefined || returnsLeading(own) === false) return null;
  const state = stateOf(lab, node);
  const starts = way !== 'reconnect' && state !== 'paused';
  const changesNothing =
    way === 'reconnect'
      ? state !== 'running' || own.cut !== true || own.kind === 'stopped'
      : way === 'restart'
        ? own.answers
        : state === 'running';
  if (changesNothing || (starts && promotedBy !== undefined)) return null;
  const newer = successorsOf(own, database);
  if (newer.length === 0) return null;
  const { theActive, areActive } = copyWords(database);
  const was =
    returnsLeading(own) === null
      ? `If ${node} was ${theActive} of ${short}, it`
      : `${node} was ${theActive} of ${short}, and`;
  const what = own.answers
    ? `${node} is disconnected, and still acts as ${theActive} of ${short}`
    : `${was} comes back in that role`;
  const since = quorumOf(database).leaders.some((one) => one !== node)
    ? `${areActive(newer)} now`
    : `${listed(newer)} has replaced it`;
  const then =
    promotedBy === undefined
      ? 'Once it is back, clients can write to both, and only the writes of one can be kept.'
      : `${promotedBy} then chooses whose writes are lost. To keep those of ${listed(newer)}, kill ${node} and start it instead.`;
  return `${what}, although ${since}. This is split brain. ${then}`;
}

/** The nodes that were promoted after this one, as far as the copies show it. */
function successorsOf(own: Replica, database: DatabaseView): readonly string[] {
  const active = quorumOf(database).leaders.filter((node) => node !== own.node);
  if (active.length > 0) return active;
  const away = database.replicas.filter((one) => one !== own && !one.answers && returnsLeading(one) !== false);
  const later = away.filter(({ leads, term }) => leads === true && (term ?? 0) > (own.term ?? Infinity));
  if (later.length > 0) return later.map(({ node }) => node);
  if (away.some(({ leads, term }) => leads === true && (term ?? Infinity) < (own.term ?? 0))) return [];
  const sources = database.replicas.flatMap(({ answers, sync }) => (answers ? (sync?.node ?? []) : []));
  return sources.includes(own.node) ? [] : away.map(({ node }) => node).filter((node) => sources.includes(node));
}

/** Several primaries that are down, of which nothing shows which was promoted last. */
function rivalsAmong(database: DatabaseView, nodes: readonly string[]): Omit<SecondPrimary, 'safe'> | null {
  if (hasVotes(database) || database.promotedBy !== undefined) return null;
  const rivals = database.replicas
    .filter((one) => nodes.includes(one.node) && !one.answers && returnsLeading(one) === true)
    .map(({ node }) => node);
  if (rivals.length < 2) return null;
  const { theActive } = copyWords(database);
  const others = database.replicas.filter((one) => nodes.includes(one.node) && one.startsLeading === false);
  const tells = others.length === 0 ? '' : ` Once it runs, ${others[0]?.node} shows which one that is.`;
  return {
    nodes: rivals,
    caution: `${listed(rivals)} each come back as ${theActive} of ${database.short}. Together they are split brain, so start only the one that was promoted last.${tells}`,
  };
}
