import { activityProblem, manualPromotionNote } from './activity-words.ts';
import { hasVotes, type DatabaseView } from '../model/database.ts';
import { withState } from './half-formed.ts';
import { hostMargin } from './host-margin.ts';
import type { Millis } from '../model/lab.ts';
import { leftoverWords } from './leftovers.ts';
import { quorumOf } from './quorum.ts';
import type { Quorum } from '../model/quorum.ts';
import { listed, plural } from '../text/sentences.ts';
import { cellOf, hasNoCopies, isWhole, stopsWrites, waitsFor, type Ground, type StripCell } from './strip-cell.ts';
import type { Judged, Verdict } from './judged.ts';

/**
 * Calculates the headline of a lab from the observed votes: for each node, would every database keep its
 * majority without it?
 */
export function verdictOf(lab: Judged, now: Millis): Verdict {
  // Warnings also stay visible while a run changes the lab. Only databases that have not formed yet have no
  // state to show.
  const isChanging = lab.state === 'forming';
  const unformed = isChanging ? lab.databases.filter(isUnformed) : [];
  const cells = lab.databases.map((database) => cellOf(database, now, unformed.includes(database)));
  const judged = judge(lab, cells, unformed);
  if (isChanging) return { ...judged, mark: judged.mark === 'todo' ? 'run' : judged.mark, cells };
  return withState(lab, { ...judged, cells });
}

/** The colour of a lab, on every screen. During an election no node can be lost, so that is a warning, too. */
export function severityOf({ mark, ground }: Pick<Verdict, 'mark' | 'ground'>): Ground {
  return ground === 'none' && mark === 'warn' ? 'warn' : ground;
}

/** Whether a database has never had a leader or an active copy, or clients could never write to it. */
function isUnformed(database: DatabaseView): boolean {
  if (hasNoCopies(database) || database.outage?.initial === true) return true;
  const { state, leaders, voters } = quorumOf(database);
  // A second voter means that there was a leader, even if it was not observed.
  const hasGrown = voters > 1 && database.traits.startsWithAllVoters !== true;
  return state !== 'unknown' && leaders.length === 0 && database.leaderlessSince === undefined && !hasGrown;
}

type Judgement = Omit<Verdict, 'cells'>;

/** @param unformed databases that a run is still forming. Their missing votes are not a problem */
function judge(lab: Judged, cells: readonly StripCell[], unformed: readonly DatabaseView[]): Judgement {
  const formed = cells.filter((cell) => !unformed.some(({ id }) => id === cell.id));
  const lost = formed.filter((cell) => stopsWrites(cell, cell.quorum));
  if (lost.length > 0) {
    const waits = lab.databases.filter(({ id }) => lost.some((cell) => cell.id === id)).map(waitsFor);
    const [reason] = waits;
    if (typeof reason === 'string' && !waits.includes(null)) {
      const detail = 'Until then, no requests are served';
      return { text: `Waiting for ${reason}`, detail, mark: 'danger', ground: 'danger', expendable: [] };
    }
    const text = `${listed(lost.map((cell) => cell.short))} ${lost.length === 1 ? 'has' : 'have'} no quorum`;
    const [first] = lost;
    const detail =
      first === undefined
        ? ''
        : impairedWords([first]) ||
          `${first.quorum.answering} of ${first.quorum.voters} ${plural(first.quorum.answering, 'responds', 'respond')}, ${first.quorum.needed} are needed`;
    return { text, detail, mark: 'danger', ground: 'danger', expendable: [] };
  }
  // Ignored until the first database has formed, because clients have nothing to connect to.
  const away = lab.state === 'forming' && formed.length === 0 ? null : entryProblem(lab);
  if (away !== null) return { ...away, mark: 'danger', ground: 'danger', expendable: [] };
  const inactive = activityProblem(formed);
  if (inactive !== null) return { ...inactive, mark: 'danger', ground: 'danger', expendable: [] };
  const outage = outageOf(lab.databases.filter((database) => !unformed.includes(database)));
  if (outage !== null) return { ...outage, mark: 'danger', ground: 'danger', expendable: [] };
  if (unformed.length > 0) {
    const detail = `${listed(unformed.map(({ short }) => short))} ${plural(unformed.length, 'has', 'have')} not formed yet`;
    return { text: 'Starting…', detail, mark: 'run', ground: 'none', expendable: [] };
  }
  const silent = cells.filter((cell) => cell.quorum.state === 'unknown' || cell.quorum.asking);
  if (silent.length > 0 || cells.length === 0) return notKnown(lab, silent);

  const expendable = expendableNodes(lab, cells);
  const margin = Math.min(...cells.map(marginOf));
  const electing = cells.filter((cell) => cell.quorum.state === 'no-leader');
  if (electing.length > 0) {
    const [first] = electing;
    const detail = `${listed(electing.map((cell) => cell.short))}${electing.length === 1 && first !== undefined ? inTerm(first.quorum) : ''}`;
    return { text: 'Electing a leader', detail, mark: 'warn', ground: 'none', expendable: [] };
  }
  if (
    cells.every(({ quorum }) => (quorum.votes ? quorum.voters : quorum.members.length) === 1) &&
    (lab.nodes.filter(({ outside }) => outside !== true).length === 1 || lab.state === 'forming')
  )
    return { text: 'Single node, no redundancy', detail: '', mark: 'ok', ground: 'none', expendable };
  const detail =
    ignoredQuorumNote(cells) ||
    impairedWords(cells) ||
    leftoverWords(lab.databases) ||
    standbyNote(lab) ||
    entryNote(lab) ||
    manualPromotionNote(cells);
  if (margin > 0) {
    const text = `Can lose any ${margin} ${plural(margin, 'node', 'nodes')}${hostMargin(lab, cells)}`;
    return { text, detail, mark: 'ok', ground: 'none', expendable };
  }
  // During a deploy, a node that has not joined yet could be lost, but saying so would not help.
  if (expendable.length > 0 && lab.state !== 'forming') {
    const text = onlySome(expendable);
    // That is the normal state of a lab with one primary. With a missing server, it is less than the lab was built for.
    if (cells.every(isWhole)) return { text, detail, mark: 'ok', ground: 'none', expendable };
    return { text, detail, mark: 'warn', ground: 'warn', expendable };
  }
  const text = cells.every(isWhole) ? 'Cannot lose a node' : 'Cannot lose another node';
  return { text, detail, mark: 'warn', ground: 'warn', expendable };
}

/** Why servers that respond are not counted. Empty if all are. */
function impairedWords(cells: readonly StripCell[]): string {
  return [...new Set(cells.flatMap(({ quorum }) => quorum.impaired))].join('; ');
}

/** The stand-bys, which get the vote of a missing voter. Empty if there are none. */
function standbyNote(lab: Judged): string {
  const names = lab.databases
    .filter(hasVotes)
    .flatMap(({ replicas }) => replicas.filter(({ kind }) => kind === 'standby'))
    .map(({ node }) => node);
  const each = [...new Set(names)];
  return each.length === 0 ? '' : `${listed(each)} can replace a lost voter`;
}

function notKnown(lab: Judged, silent: readonly StripCell[]): Judgement {
  if (lab.databases.length > 0 && lab.databases.every(hasNoCopies))
    return { text: 'Not formed yet', detail: 'No node is a member', mark: 'todo', ground: 'none', expendable: [] };
  const running = lab.nodes.some((node) => node.state === 'running' || node.state === 'paused');
  if (!running && lab.nodes.length > 0)
    return { text: 'Unknown', detail: 'No node is running', mark: 'stopped', ground: 'none', expendable: [] };
  const names = listed(silent.map((cell) => cell.short));
  if (silent.some((cell) => cell.quorum.asking))
    return { text: 'Checking…', detail: `Waiting for ${names}`, mark: 'run', ground: 'none', expendable: [] };
  const some = silent.some((cell) => cell.quorum.answering > 0);
  const detail = silent.length === 0 ? 'Not observed yet' : some ? `Still waiting for ${names}` : names;
  return {
    text: some || silent.length === 0 ? 'Unknown' : 'No response',
    detail,
    mark: 'todo',
    ground: 'none',
    expendable: [],
  };
}

/** The problem if the node through which clients connect is not available. Null if it responds, or there is none. */
function entryProblem({ nodes, state: labState }: Judged): Pick<Verdict, 'text' | 'detail'> | null {
  if (nodes.every(({ state }) => state !== 'running')) return null;
  for (const { name, entry, state, cut, answers } of nodes) {
    if (entry !== true || state === 'unreachable') continue;
    // Before the lab has formed, it has no configuration and cannot respond.
    const silent = labState !== 'forming' && answers?.answers === false && answers.asking !== true;
    const how =
      state === 'paused'
        ? 'is paused'
        : state !== 'running'
          ? 'is not running'
          : cut === true
            ? 'is disconnected'
            : silent
              ? 'does not respond'
              : null;
    if (how !== null) return { text: 'Clients cannot reach the databases', detail: `${name} ${how}` };
  }
  return null;
}

/** What clients notice of databases that have an active copy. Null if they can write to all. */
function outageOf(databases: readonly DatabaseView[]): Pick<Verdict, 'text' | 'detail'> | null {
  const failing = databases.filter(({ outage }) => outage !== undefined);
  if (failing.length === 0) return null;
  const who = failing.every(({ outage }) => outage?.partly === true) ? 'Some clients' : 'Clients';
  const reasons = new Set(failing.map(({ outage }) => outage?.why));
  return {
    text: `${who} cannot write to ${listed(failing.map(({ short }) => short))}`,
    detail: [...reasons].join('; '),
  };
}

/** A note that the cluster cannot lose the node through which clients connect. Empty if there is none. */
function entryNote({ nodes }: Judged): string {
  const names = nodes.filter(({ entry }) => entry === true).map(({ name }) => name);
  return names.length === 0 ? '' : `but not ${listed(names)}: all clients connect through it`;
}

/** How many nodes a database can lose, whichever they are. */
function marginOf({ quorum, withoutQuorum }: StripCell): number {
  return withoutQuorum === 'continues' ? Math.max(0, quorum.answering - 1) : quorum.canLose;
}

/** A note that a quorum is missing but clients can still write. Empty if there is no such cluster. */
function ignoredQuorumNote(cells: readonly StripCell[]): string {
  const ignored = cells.find(({ quorum }) => quorum.state === 'lost');
  if (ignored === undefined) return '';
  const { manager = 'the cluster' } = ignored.traits;
  const effect = ignored.withoutQuorum === 'freezes' ? 'nothing can be promoted' : `${manager} continues without it`;
  return `${ignored.short} has no quorum: ${effect}`;
}

/** The running nodes that every database can lose. Leaves out nodes whose vote is already missing. */
function expendableNodes(lab: Judged, cells: readonly StripCell[]): readonly string[] {
  const active = cells.filter(({ quorum }) => !quorum.votes).map(({ quorum }) => quorum.leader);
  const counted = cells.map((cell) => ({
    ...cell,
    voting: new Set(cell.quorum.voting),
    members: new Set(cell.quorum.members),
  }));
  return lab.nodes
    .filter(({ state, aside, outside }) => state === 'running' && aside === undefined && outside !== true)
    .map((node) => node.name)
    .filter((name) => lab.databases.every(({ commitsNeed }) => commitsNeed?.includes(name) !== true))
    .filter((name) =>
      counted.every(({ quorum, withoutQuorum, voting, members }) => {
        if (!quorum.votes) return quorum.state === 'quorum' && (quorum.leader !== name || quorum.canLose > 0);
        if (!voting.has(name)) return !members.has(name);
        if (withoutQuorum === 'continues') return quorum.answering > 1;
        // Without a quorum, the active copy keeps running, but no other could replace it.
        if (withoutQuorum === 'freezes' && !active.includes(name)) return true;
        return quorum.state === 'quorum' && quorum.canLose > 0;
      }),
    );
}

function onlySome(names: readonly string[]): string {
  const few = names.length <= 3 ? names : [...names.slice(0, 2), `${names.length - 2} others`];
  return `Can lose only ${listed(few, 'or')}`;
}

function inTerm(quorum: Quorum): string {
  return quorum.term === null ? '' : `, term ${quorum.term}`;
}
