import { hasVotes, type DatabaseView } from '../../../../../shared/model/database.ts';
import type { NeededPart, Prediction } from '../../../../../shared/model/dependencies.ts';
import { listed } from '../../../../../shared/text/sentences.ts';
import { quorumOf } from '../../../../../shared/verdict/quorum.ts';
import { silenceWords } from '../daemons/daemon-advice.ts';
import type { Silence } from '../daemons/daemon-link.ts';
import type { IsDue, TimedNode } from '../daemons/delays.ts';
import type { Backlog } from './backlog.ts';
import type { NorthdStatus } from './source.ts';

const ids = ['nb', 'sb'] as const;

/** The ovn-northd of a node that is running and connected to its networks. */
export interface NorthdFacts extends TimedNode {
  readonly node: string;
  /** Null before the first check. */
  readonly state: NorthdStatus | Silence | null;
  /** See `DaemonLink.hasRun`. */
  readonly hasRun: boolean;
  /** The recipe runs one on this node. */
  readonly isMeant: boolean;
  /** The nodes whose servers its remotes lead to. Null while unknown. */
  readonly reaches: Readonly<Record<'nb' | 'sb', readonly string[] | null>>;
}

export interface NorthdPicture {
  readonly instances: readonly NorthdFacts[];
  readonly databases: Readonly<Record<'nb' | 'sb', DatabaseView>>;
  /** Null if there is none, or the contents of a database are not known. */
  readonly backlog: Backlog | null;
}

/** Why one ovn-northd does not work. */
export type NorthdFault =
  | { readonly is: Silence | 'paused' }
  | { readonly is: 'misdirected' | 'disconnected'; readonly from: 'nb' | 'sb' }
  | { readonly is: 'stuck'; readonly backlog: Backlog };

export interface FaultyNorthd {
  readonly node: string;
  readonly fault: NorthdFault;
  /** E.g. `is paused`. */
  readonly words: string;
}

export interface NorthdJudgement {
  readonly part: NeededPart;
  /** Losses after which no northd would find a database. */
  readonly predictions: readonly Prediction[];
  readonly faulty: readonly FaultyNorthd[];
  /** The standbys, if they have long waited for a lock that none of them gets. */
  readonly waiting: readonly string[];
}

/** Where ovn-northd works or would take over, and why it does not elsewhere. */
export function judgeNorthd(picture: NorthdPicture, isDue: IsDue): NorthdJudgement {
  const { instances, databases } = picture;
  // While clients cannot use a database, neither can northd, and the reason is shown already.
  const canConnect = ids.every(
    (id) => quorumOf(databases[id]).state === 'quorum' && databases[id].outage === undefined,
  );
  const working: NorthdFacts[] = [];
  const faulty: FaultyNorthd[] = [];
  let isOpen = false;
  let isSettled = canConnect;
  for (const one of instances) {
    const { node, state, isMeant, hasRun } = one;
    const fault = state === null ? null : faultOf(one, state, picture, canConnect);
    if (state === null) isOpen ||= isMeant;
    else if (fault === null) working.push(one);
    else if (fault.is === 'stopped' && !isMeant) continue;
    else if (isDue(`${node} ${keyOf(fault)}`, delayOf(fault, hasRun), [one], fault.is === 'stuck'))
      faulty.push({ node, fault, words: wordsOf(fault, databases) });
    else {
      isSettled = false;
      // It recovers from these by itself, e.g. after an election.
      if (hasRun && ['disconnected', 'silent', 'stuck'].includes(fault.is)) working.push(one);
      else isOpen = true;
    }
  }
  const standbys = working.filter(({ state }) => typeof state === 'object' && state?.role === 'standby');
  const hasNoActive = isSettled && !isOpen && standbys.length > 0 && standbys.length === working.length;
  // An active one that is stuck keeps the lock.
  const isBlocked =
    hasNoActive && (faulty.some(({ fault }) => fault.is === 'stuck') || isDue('lock', 'stalled', standbys));
  const nodes = isBlocked ? [] : working.map(({ node }) => node);
  const why = sentenceOf(faulty) || (isBlocked ? 'no ovn-northd is active' : '');
  const meant = instances.filter(({ isMeant }) => isMeant).length;
  return {
    part: {
      name: 'northd',
      nodes,
      ...(why === '' ? {} : { why }),
      ...(isOpen && nodes.length < Math.min(2, meant) ? { asking: true } : {}),
    },
    predictions:
      isOpen || nodes.length === 0
        ? []
        : [...(nodes.length < 2 ? [] : predictionsOf(working, databases)), ...lockRisks(picture, faulty)],
    faulty,
    waiting: isBlocked && faulty.every(({ fault }) => fault.is !== 'stuck') ? standbys.map(({ node }) => node) : [],
  };
}

function faultOf(
  { reaches }: NorthdFacts,
  state: NorthdStatus | Silence,
  { databases, backlog }: NorthdPicture,
  canConnect: boolean,
): NorthdFault | null {
  if (typeof state === 'string') return { is: state };
  if (state.role === 'paused') return { is: 'paused' };
  if (!canConnect) return null;
  const wrong = ids.find((id) => reaches[id]?.includes(quorumOf(databases[id]).leader ?? '') === false);
  if (wrong !== undefined) return { is: 'misdirected', from: wrong };
  const lost = ids.find((id) => !state.connected[id]);
  if (lost !== undefined) return { is: 'disconnected', from: lost };
  return state.role === 'active' && backlog !== null ? { is: 'stuck', backlog } : null;
}

/** A daemon that keeps ending is sometimes found stopped, too. */
const keyOf = (fault: NorthdFault) =>
  fault.is === 'stuck' ? fault.backlog.key : fault.is === 'failing' ? 'stopped' : fault.is;

function delayOf({ is }: NorthdFault, hasRun: boolean): Parameters<IsDue>[1] {
  if (is === 'paused' || is === 'frozen') return 'certain';
  if (is === 'stopped') return hasRun ? 'ended' : 'absent';
  if (is === 'misdirected') return 'ended';
  if (is === 'stuck') return 'stalled';
  return is === 'failing' ? 'absent' : is === 'silent' ? 'busy' : 'slow';
}

function wordsOf(fault: NorthdFault, databases: NorthdPicture['databases']): string {
  switch (fault.is) {
    case 'paused':
      return 'is paused';
    case 'misdirected':
      return `lacks the address of the server that takes the writes of ${databases[fault.from].short}`;
    case 'disconnected':
      return `is not connected to ${databases[fault.from].short}`;
    case 'stuck':
      return `is active, but does not update ${databases.sb.short}`;
    case 'stopped':
    case 'failing':
    case 'frozen':
    case 'silent':
      return silenceWords[fault.is];
  }
}

/** E.g. `ovn-northd on node-1 and node-2 is paused`. Empty without faults. */
function sentenceOf(faulty: readonly FaultyNorthd[]): string {
  const kinds = [...new Set(faulty.map(({ words }) => words))];
  const nodesOf = (kind: string) => listed(faulty.filter(({ words }) => words === kind).map(({ node }) => node));
  return kinds.map((kind) => `ovn-northd on ${nodesOf(kind)} ${kind}`).join('; ');
}

/** A northd that knows only one server is lost with it. */
function predictionsOf(working: readonly NorthdFacts[], databases: NorthdPicture['databases']): readonly Prediction[] {
  if (!hasVotes(databases.nb)) return [];
  return quorumOf(databases.nb).voting.flatMap((lost) => {
    const knowsOther = ({ node, reaches }: NorthdFacts) =>
      node !== lost && ids.every((id) => reaches[id]?.some((server) => server !== lost) !== false);
    return working.some(knowsOther) ? [] : [{ without: [lost], fails: `ovn-northd only has the address of ${lost}` }];
  });
}

/**
 * A standby without the Northbound still asks for the lock. That is given out anew after the loss of its holder, or of
 * the Southbound's leader.
 */
function lockRisks({ instances, databases }: NorthdPicture, faulty: readonly FaultyNorthd[]): readonly Prediction[] {
  const inRole = (role: NorthdStatus['role']) =>
    instances.flatMap(({ node, state }) =>
      typeof state === 'object' && state?.role === role && state.connected.sb ? node : [],
    );
  const losses = new Set([inRole('active'), quorumOf(databases.sb).leader ?? []].flat());
  return faulty
    .filter(({ node, fault }) => 'from' in fault && fault.from === 'nb' && inRole('standby').includes(node))
    .flatMap(({ node }) => {
      const fails = `ovn-northd on ${node} could become the active one, but does not reach ${databases.nb.short}`;
      return [...losses].filter((lost) => lost !== node).map((lost) => ({ without: [lost], fails }));
    });
}
