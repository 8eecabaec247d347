import { hasStaleBackup } from './activity.ts';
import { manualPromotionNote } from './activity-words.ts';
import { judgeNeeds } from './can-write.ts';
import { faultOf, linkFaultOf } from './health.ts';
import type { Judged, Verdict } from './judged.ts';
import { leftoverWords } from './leftovers.ts';
import { marginOf, obstaclesOf, type Cause, type Need, type Obstacle } from './needs.ts';
import { listed, plural } from '../text/sentences.ts';
import { impairedWords, isSound, isWhole, type StripCell } from './strip-cell.ts';
import { awayWords } from './away.ts';

const green = { mark: 'ok', ground: 'none' } as const;
const amber = { mark: 'warn', ground: 'warn' } as const;

/** The headline of a lab whose clients can write now: which nodes and hosts can it lose? */
export function marginVerdict(
  lab: Judged,
  cells: readonly StripCell[],
  needs: readonly Need[],
): Omit<Verdict, 'cells' | 'healthy'> {
  const members = lab.nodes.filter(({ auxiliary, outside }) => auxiliary === undefined && outside !== true);
  const running = members.filter(({ state }) => state === 'running').map(({ name }) => name);
  const losses = running.map((node) => obstaclesOf(needs, [node]));
  const expendable = running.filter((_, at) => losses[at]?.length === 0);
  const auxiliary = lab.nodes.filter((node) => node.auxiliary !== undefined).map(({ name }) => name);
  const margin = Math.min(marginOf(needs, auxiliary), Math.max(0, members.length - 1));
  const numbers = { expendable, margin };
  const fault = faultOf(lab);
  const best = fault === null ? green : amber;

  if (cells.every(({ quorum }) => (quorum.votes ? quorum.voters : quorum.members.length) === 1)) {
    // During a run, the other nodes may be about to get their copies.
    if (lab.state === 'forming' && lab.nodes.length - auxiliary.length > 1)
      return { text: 'One copy, no redundancy', detail: '', mark: 'run', ground: 'none', ...numbers };
    if (lab.nodes.filter(({ outside }) => outside !== true).length === 1)
      return { text: 'Single node, no redundancy', detail: fault ?? '', ...best, ...numbers };
  }
  const detail = noteOf(lab, cells, losses.flat());
  if (margin > 0) {
    const clause = `can lose any ${margin} ${plural(margin, 'node', 'nodes')}${hostWords(lab, needs)}`;
    return { ...headline(clause), detail, ...(lab.databases.some(hasStaleBackup) ? amber : best), ...numbers };
  }
  const named = expendable.filter((node) => isWorthNaming(node, lab, cells));
  if (named.length === 0)
    return { ...headline(`cannot lose ${cells.every(isWhole) ? 'a' : 'another'} node`), detail, ...amber, ...numbers };
  // In a ring, a voter beyond a cut can help to elect the next leader, so leaving it out would read as "do not lose
  // it".
  const all = expendable.filter((node) => named.includes(node) || isOnlyCutOff(node, lab));
  const few = all.length <= 3 ? all : [...all.slice(0, 2), `${all.length - 2} others`];
  const colour = isAsBuilt(lab, cells, losses.flat()) ? best : amber;
  const away = awayWords(lab.nodes).map(({ words }) => words);
  const both = [...away, detail].filter((part) => part !== '').join(' · ');
  return { ...headline(`can lose only ${listed(few, 'or')}`), detail: both, ...colour, ...numbers };
}

const headline = (clause: string) => ({ text: `${clause.charAt(0).toUpperCase()}${clause.slice(1)}`, clause });

/**
 * That a lab can lose a voter that is broken already is no news, unless it takes the writes of another database. Nor is
 * a node that is still joining.
 */
function isWorthNaming(node: string, { state }: Judged, cells: readonly StripCell[]): boolean {
  const quorums = cells.map(({ quorum }) => quorum);
  if (state === 'forming' && !quorums.some(({ voting }) => voting.includes(node))) return false;
  const hasLostVote = quorums.some(
    ({ votes, members, voting }) => votes && members.includes(node) && !voting.includes(node),
  );
  return !hasLostVote || quorums.some(({ votes, leader }) => !votes && leader === node);
}

/** Whether the servers of a node work, and reach some others but not all. */
function isOnlyCutOff(node: string, { databases }: Judged): boolean {
  return databases.some(({ replicas }) => {
    const others = replicas.filter(({ votes }) => votes === true).length - 1;
    const { answers, impaired, cutFrom } = replicas.find((one) => one.node === node) ?? {};
    return answers === true && impaired === undefined && cutFrom !== undefined && cutFrom.length < others;
  });
}

/**
 * Whether the nodes that cannot be lost are so by design: a primary whose standbys wait for an operator, those that
 * confirm its commits, or the server of a database that has no other copy.
 */
function isAsBuilt({ databases }: Judged, cells: readonly StripCell[], obstacles: readonly Obstacle[]): boolean {
  const hasManager = cells.some(({ traits }) => traits.manager !== undefined);
  const hasOneCopy = (id: string | undefined) =>
    databases.find((one) => one.id === id)?.replicas.filter(({ kind }) => kind !== 'none').length === 1;
  const isByDesign = ({ cause, database }: Obstacle) =>
    cause === 'unconfirmed' || (cause === 'by-hand' && !hasManager) || (cause !== 'predicted' && hasOneCopy(database));
  return cells.every((cell) => isSound(cell) && cell.ground === 'none') && obstacles.every(isByDesign);
}

/** E.g. `, or host m2`. Empty if all nodes are on one machine. */
function hostWords({ nodes }: Judged, needs: readonly Need[]): string {
  const hosts = [...new Set(nodes.flatMap(({ host }) => host ?? []))].toSorted();
  if (hosts.length < 2) return '';
  const nodesOn = (host: string) => nodes.filter((node) => node.host === host).map(({ name }) => name);
  const expendable = hosts.filter((host) => judgeNeeds(needs, nodesOn(host)).can);
  if (expendable.length === 0) return ', but no host';
  return expendable.length === hosts.length ? ' or any 1 host' : `, or host ${listed(expendable, 'or')}`;
}

/** The second line. @param obstacles why single nodes cannot be lost */
function noteOf(lab: Judged, cells: readonly StripCell[], obstacles: readonly Obstacle[]): string {
  const why = (...causes: readonly Cause[]) => obstacles.find(({ cause }) => causes.includes(cause))?.why ?? '';
  const passedOver = () => lab.databases.flatMap(({ replicas }) => replicas.flatMap((one) => one.passedOver ?? []));
  return (
    ignoredQuorumNote(cells) ||
    linkFaultOf(lab, 'link/cut') ||
    impairedWords(cells) ||
    why('predicted', 'bad-successor', 'part') ||
    (why('no-successor') && ([...new Set(passedOver())].join('; ') || why('no-successor'))) ||
    leftoverWords(lab.databases) ||
    faultOf(lab) ||
    standbyNote(lab, cells) ||
    entryNote(lab) ||
    manualPromotionNote(
      cells.filter(({ id }) => obstacles.some((one) => one.cause === 'by-hand' && one.database === id)),
    ) ||
    why('no-promotion', 'unconfirmed')
  );
}

/** A note that a quorum is missing but clients can still write. Empty if there is no such cluster. */
function ignoredQuorumNote(cells: readonly StripCell[]): string {
  const ignored = cells.find(({ quorum }) => quorum.state === 'lost');
  if (ignored === undefined) return '';
  const { manager = 'the cluster' } = ignored.traits;
  const effect = ignored.withoutQuorum === 'freezes' ? 'nothing can be promoted' : `${manager} continues without it`;
  return `${ignored.short} has no quorum: ${effect}`;
}

/** The stand-bys, which get the vote of a missing voter. Empty if there are none. */
function standbyNote(lab: Judged, cells: readonly StripCell[]): string {
  const names = lab.databases
    // Only a leader can give a vote away, and none is left after the only voter.
    .filter((_, at) => (cells[at]?.quorum.voters ?? 0) > 1)
    .flatMap(({ replicas }) => replicas.filter(({ kind }) => kind === 'standby'))
    .map(({ node }) => node);
  const each = [...new Set(names)];
  return each.length === 0 ? '' : `${listed(each)} can replace a lost voter`;
}

/** A note that the cluster cannot lose the node through which clients connect. Empty if there is none. */
function entryNote({ nodes }: Judged): string {
  const names = nodes.filter(({ entry }) => entry === true).map(({ name }) => name);
  return names.length === 0 ? '' : `but not ${listed(names)}: all clients connect through it`;
}
