import type { DatabaseView, Outage } from '../../../../shared/model/database.ts';
import type { AddressBook, ServerFacts } from './database-view.ts';
import { sentenceOf } from './low-disk.ts';
import { commitModeOf, commitsWaitFor, waitsForStandbys, type ServerReport } from './report.ts';

type Commits = Pick<DatabaseView, 'commitsNeed' | 'needsFollowers' | 'outage'>;

const primariesIn = (all: readonly ServerFacts[]) =>
  all.filter(({ node, answers, report }) => node.state === 'running' && answers && report?.recovery === false);

/** In a split: the primaries that acknowledge no commit, because their synchronous standbys are missing. */
export function waitingPrimaries(all: readonly ServerFacts[], book: AddressBook): readonly string[] {
  const primaries = primariesIn(all);
  const waits = ({ node, report }: ServerFacts) =>
    report !== null && waitsForStandbys(report) && readConfirmations(all, node.name, report, book).outage !== undefined;
  return primaries.length < 2 ? [] : primaries.filter(waits).map(({ node }) => node.name);
}

/** What commits depend on, or why they wait or fail already. */
export function readCommits(all: readonly ServerFacts[], book: AddressBook): Commits {
  const primaries = primariesIn(all);
  const [primary] = primaries;
  const hung = all.find(
    ({ isStalled, startsAsPrimary, report }) => isStalled === true && (startsAsPrimary ?? report?.recovery === false),
  );
  if (primary === undefined && hung !== undefined)
    return {
      outage: {
        why: `${hung.node.name} is the primary, but ${hung.refusal === null ? 'does not respond' : 'accepts no sessions'}`,
      },
    };
  if (primaries.length !== 1 || primary?.report == null) return {};
  const { node, report, lowDisk } = primary;
  // Rows still fit into pages that have room.
  const full: Commits =
    lowDisk?.holds === 'data'
      ? { outage: { why: `Tables on ${node.name} cannot grow: ${sentenceOf(lowDisk)}`, partly: true } }
      : {};
  return { ...full, ...(waitsForStandbys(report) ? readConfirmations(all, node.name, report, book) : {}) };
}

function readConfirmations(
  all: readonly ServerFacts[],
  primary: string,
  report: ServerReport,
  { nodeAt, isCut }: AddressBook,
): Commits {
  const needed = commitsWaitFor(report.synchronous);
  if (needed === 0) return {};
  const listed = report.standbys.flatMap(({ state, sync, address }) => {
    const node = address === null ? null : nodeAt(address);
    if (state !== 'streaming' || sync === null || sync === 'async') return [];
    const held = commitModeOf(report) === 'remote_apply' ? whyNotApplying(all, node) : null;
    const isCutOff = node !== null && isCut?.(primary, node) === true;
    return [{ node, sync, held, isThere: !isCutOff && isReachable(all, node) }];
  });
  const confirming = listed.filter(({ held, isThere }) => isThere && held === null);
  const among = confirming.flatMap(({ node }) => node ?? []);
  // A standby outside the lab is not lost with a node.
  const needsFollowers = { count: Math.max(0, needed - (confirming.length - among.length)), among };
  const waiting = (why: Outage['why']): Commits => ({ outage: { why } });
  // A `potential` standby only replaces a `sync` one that has lost its connection.
  const blocking = listed.find(
    ({ sync, held, isThere }) => isThere && held !== null && (sync === 'sync' || confirming.length < needed),
  );
  if (blocking !== undefined)
    return waiting(`Commits wait until ${blocking.node} has applied them (remote_apply), but ${blocking.held}`);
  if (confirming.length < needed)
    return waiting(
      `Commits wait for ${needed === 1 ? 'a synchronous standby' : `${needed} synchronous standbys`}: ${confirming.length} connected`,
    );
  const silent = listed.find(({ sync, isThere }) => sync === 'sync' && !isThere);
  if (silent !== undefined)
    return waiting(`Commits wait for ${silent.node} until the primary gives up on it (wal_sender_timeout)`);
  return confirming.length === needed ? { needsFollowers, commitsNeed: among } : { needsFollowers };
}

/** Commits that take this many milliseconds count as hanging. */
const longDelay = 5000;

function whyNotApplying(all: readonly ServerFacts[], name: string | null): string | null {
  const report = all.find(({ node }) => node.name === name)?.report;
  if (report?.paused === true) return 'its replay is paused';
  const delay = report?.applyDelay ?? 0;
  return delay >= longDelay ? `its replay is delayed by ${Math.round(delay / 1000)} s` : null;
}

/** The primary notices only after a minute that a standby is gone. The engine knows it at once. */
function isReachable(all: readonly ServerFacts[], name: string | null): boolean {
  const facts = all.find(({ node }) => node.name === name);
  return (
    facts === undefined ||
    (facts.node.state === 'running' && facts.node.detached.length === 0 && facts.isStalled !== true)
  );
}
