import { hasVotes, type Replica } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeView } from '../../../shared/model/node.ts';
import { isOutside } from '../../../shared/model/members.ts';
import { listed } from '../../../shared/text/sentences.ts';
import { versionWords } from '../../../shared/text/version-words.ts';
import { beliefs } from '../side/beliefs.ts';
import { clockTime } from '../../lib/format.ts';
import { labWords } from '../words.ts';
import { domainsOf, isOnline } from '../../lib/members.ts';
import { movingAddresses, type MovingAddress } from './addresses.ts';
import { holdsOf, type CardHolds } from './holds.ts';
import { kindWords, roleOf, weakestOf, type CardRole, type Tone } from './role.ts';
import { diskLabel } from '../../../shared/model/disk.ts';

/**
 * `waiting`: running, but not a member. `silent`: running, but does not respond. `dead`: killed or ended by itself.
 * `stopped`: stopped by a user, or never started.
 */
export type CardState = 'running' | 'dead' | 'stopped' | 'paused' | 'cut' | 'silent' | 'waiting' | 'unknown';

/** Where a load balancer sends the clients of one database. */
export interface CardRoute {
  /** Short name of the database. */
  readonly short: string;
  /** Names of nodes, `no server`, or `unknown`. */
  readonly to: string;
  readonly tone: Tone;
}

/** The product's status of the node. It may be wrong: a member may respond although the product calls it `Offline`. */
export interface CardMember {
  readonly status: string;
  /** The node responds although its status is bad. */
  readonly butAnswers: boolean;
  /** The status is bad. */
  readonly odd: boolean;
  readonly label: string;
}

/** Where the copy of a database without votes stands. */
export interface CardHistory {
  /** What counts the promotions, e.g. `timeline`, and its number. */
  readonly name: string;
  readonly term: string;
  /** Position in the log, as printed. */
  readonly position: string | null;
  /** Compared with the other copies while none is active, e.g. `48 kB behind`. */
  readonly rank: string | null;
  readonly tone: Tone;
  readonly label: string;
}

export interface Card {
  readonly name: string;
  /** The machine it runs on; empty if all nodes are on one. */
  readonly host: string;
  /** Address on the management network; empty while it has none. */
  readonly address: string;
  /** Moving addresses that this node has now. */
  readonly floating: readonly MovingAddress[];
  readonly state: CardState;
  /** What happened to the node, and when, e.g. `killed`. Null while it runs normally. */
  readonly incident: {
    /** Set if the words fit after "was", as in "before it was killed". */
    readonly isParticiple?: boolean;
    readonly words: string;
    readonly since: number | null;
    readonly mode: 'ago' | 'for';
  } | null;
  readonly roles: readonly CardRole[];
  /** Only load balancers have routes, and no roles. */
  readonly routes: readonly CardRoute[];
  /** The role that needs most attention, shown on a tile. */
  readonly weakest: CardRole | null;
  /** Null for labs with several databases: there is no room on the card. */
  readonly member: CardMember | null;
  /** Null if the copy does not respond or counts no promotions, and for labs with several databases. */
  readonly history: CardHistory | null;
  /** Objects that only this node has; null if there are none. */
  readonly holds: CardHolds | null;
  /** Failure domain; empty if all nodes have the same. */
  readonly domain: string;
  readonly footer: string;
  readonly footerEnd: string;
  /** Accessible name of the whole card. */
  readonly label: string;
}

/** Before the first view. */
export const noCards: ReadonlyMap<string, Card> = new Map();

/**
 * The cards of a lab, by node. Unchanged cards are the same objects as in `before`, so that only changed nodes are
 * drawn again.
 */
export function cardsOf(view: LabView, before: ReadonlyMap<string, Card> = noCards): ReadonlyMap<string, Card> {
  const odd = new Set<string>();
  const replicas = new Map<string, Replica>();
  for (const database of view.databases) {
    for (const belief of beliefs(database)) if (belief.disagrees) odd.add(`${database.id} ${belief.node}`);
    for (const replica of database.replicas) replicas.set(`${database.id} ${replica.node}`, replica);
  }
  const domains = domainsOf(view.members);
  return new Map(
    view.nodes.map((node) => {
      const roles = (node.auxiliary === undefined ? view.databases : []).map((database) => {
        const key = `${database.id} ${node.name}`;
        return roleOf(node, database, replicas.get(key), odd.has(key));
      });
      const card = { ...cardOf(view, node, roles), domain: domains.get(node.name) ?? '' };
      const old = before.get(node.name);
      return [node.name, old !== undefined && JSON.stringify(old) === JSON.stringify(card) ? old : card];
    }),
  );
}

function stateOf(view: LabView, node: NodeView, roles: readonly CardRole[]): CardState {
  if (node.state === 'unreachable') return 'unknown';
  if (node.state === 'paused') return 'paused';
  if (node.state === 'gone') return 'dead';
  if (node.state === 'created') return 'stopped';
  if (node.state === 'stopped') return node.ended === 'stopped' ? 'stopped' : 'dead';
  if (node.cut) return 'cut';
  if (view.concealed === true) return 'running';
  if (!node.answers.answers) return node.auxiliary === undefined && isOutside(view, node) ? 'waiting' : 'silent';
  const outside = roles.length > 0 && roles.every((role) => role.kind === 'none' || role.kind === 'joining');
  return outside && node.client !== true ? 'waiting' : 'running';
}

function incidentOf(node: NodeView, state: CardState): Card['incident'] {
  switch (state) {
    case 'running':
      return node.disk === undefined ? null : { words: diskLabel(node.disk), since: null, mode: 'for' };
    case 'dead':
      return {
        words: node.state === 'gone' ? 'removed' : (node.ended ?? 'ended'),
        since: node.since,
        mode: 'ago',
        isParticiple: node.state === 'gone' || node.ended === null || node.ended === 'killed',
      };
    case 'stopped':
      return node.state === 'created'
        ? { words: 'not started', since: null, mode: 'ago' }
        : { words: 'stopped', since: node.since, mode: 'ago', isParticiple: true };
    case 'paused':
      return { words: 'paused', since: node.since, mode: 'ago', isParticiple: true };
    case 'cut':
      return { words: 'network cut', since: null, mode: 'ago' };
    case 'silent':
      if (node.answers.asking) return { words: 'asking', since: null, mode: 'for' };
      return node.answers.observedAt === null
        ? { words: 'no response yet', since: null, mode: 'for' }
        : { words: 'silent', since: node.answers.observedAt, mode: 'for' };
    case 'waiting':
      return { words: 'not a member', since: null, mode: 'for' };
    case 'unknown':
      return {
        words: `${node.host === undefined ? 'engine' : 'host'} does not respond`,
        since: null,
        mode: 'for',
      };
  }
}

function memberOf(view: LabView, node: NodeView): CardMember | null {
  const member = view.members.find(({ name }) => name === node.name);
  if (view.databases.length !== 1 || member === undefined || member.status === null || !member.answers) return null;
  const odd = !isOnline(member.status) && member.outdated !== true;
  return {
    status: member.status,
    odd,
    butAnswers: odd && node.answers.answers,
    label: labWords.node.called(node.name, member.status, member.message ?? ''),
  };
}

function historyOf({ databases }: LabView, node: NodeView): CardHistory | null {
  const [database] = databases;
  const replica = database?.replicas.find((one) => one.node === node.name);
  if (databases.length !== 1 || database === undefined || hasVotes(database)) return null;
  if (replica?.answers !== true || replica.term === null) return null;
  const { rank: rankOf, compared } = labWords.replication;
  const [name, term, lacks] = [database.traits.words.term, String(replica.term), replica.sync?.lacks];
  const rank = lacks === undefined ? null : rankOf(lacks);
  const where = `${name} ${term}${replica.log === null ? '' : `, ${replica.log}`}`;
  const tone = lacks === undefined ? 'plain' : lacks === 0 ? 'lead' : 'warn';
  return {
    name,
    term,
    position: replica.log,
    rank,
    tone,
    label: rank === null ? where : `${where}. ${compared}: ${rank}`,
  };
}

/** A database normally has one server that gets its traffic. */
function routesOf({ entities }: LabView): readonly CardRoute[] {
  const backends = (entities?.entities ?? []).filter(({ kind }) => kind === 'backend');
  return backends.map(({ name, state, on, facts }): CardRoute => {
    const short = facts.find(({ id }) => id === 'database')?.value ?? name;
    if (entities?.answers !== true || state === 'unknown') return { short, to: kindWords.unknown, tone: 'off' };
    const nodes = on.map(({ node }) => node);
    if (nodes.length === 0) return { short, to: labWords.node.noServer, tone: 'warn' };
    return { short, to: listed(nodes), tone: nodes.length === 1 ? 'lead' : 'warn' };
  });
}

function cardOf(view: LabView, node: NodeView, roles: readonly CardRole[]): Omit<Card, 'domain'> {
  const mgmt = view.networks.find((network) => network.role === 'mgmt')?.name;
  const address = (node.addresses.find((entry) => entry.network === mgmt) ?? node.addresses[0])?.address ?? '';
  const state = stateOf(view, node, roles);
  const incident = incidentOf(node, state);
  const ended = state === 'dead' || state === 'stopped';
  const seen = node.answers.observedAt;
  const holds = holdsOf(view.entities, node.name, view.nodes.length);
  const routes = node.auxiliary === undefined ? [] : routesOf(view);
  return {
    name: node.name,
    host: node.host ?? '',
    address,
    floating: movingAddresses(view).filter(({ nodes }) => nodes.includes(node.name)),
    state,
    incident,
    roles,
    routes,
    weakest: weakestOf(roles),
    member: memberOf(view, node),
    history: historyOf(view, node),
    holds,
    footer:
      ended || state === 'silent' || state === 'paused'
        ? seen === null
          ? ''
          : `last seen ${clockTime(seen)}`
        : node.services.join(' · '),
    footerEnd: ended && node.exitCode !== null ? `exit ${String(node.exitCode)}` : shortVersion(node),
    label: [
      node.name,
      ...(node.host === undefined ? [] : [`on ${node.host}`]),
      incident === null ? 'running' : incident.words,
      ...roles.map((role) => `${role.short} ${role.word}`),
      ...routes.map(({ short, to }) => labWords.node.route(short, to)),
      ...(holds === null ? [] : [holds.label]),
    ].join(', '),
  };
}

/** A card has no room for the version of each program. The side panel has them. */
function shortVersion(node: NodeView): string {
  return new Set(Object.values(node.versions ?? {})).size > 1 ? 'mixed versions' : versionWords(node);
}
