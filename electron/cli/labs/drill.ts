import { parseOptionAmount } from '../../../shared/amounts/parse-amount.ts';
import {
  drillTimeoutSeconds,
  willReturnAsSecondPrimary,
  type DrillView,
  type DrillFault,
} from '../../../shared/model/drill.ts';
import { LabError } from '../../../shared/errors.ts';
import type { RunView } from '../../../shared/model/run.ts';
import { askYesOrNo, canPrompt, requireEngine, printNote, printResult, type CliContext } from '../cli.ts';
import { describeChangedTimers } from '../../../shared/text/timer-text.ts';
import { followRun } from './follow-run.ts';

/** The options of `quorate drill`. */
export interface DrillOptions {
  readonly fault: DrillFault;
  readonly target: string;
  readonly restore?: true;
  readonly force?: true;
  /** The value of `--limit` as typed: how long to wait for recovery, in seconds. */
  readonly limit: string;
}

/** For each fault, the `quorate` subcommand that undoes it, or null if there is none. */
const undoVerbByFault: Readonly<Record<DrillFault, string | null>> = {
  kill: 'start',
  pause: 'resume',
  cut: 'reconnect',
  process: null,
};

/**
 * Runs `quorate drill`: breaks a node while a client writes, and prints the measurements, even if a later step failed.
 * If the node stays broken and the command runs on a terminal, it offers to repair the node.
 * @throws LabError 'input/*' before anything was broken; the error of the run; 'cancelled'
 */
export async function runDrillCommand(cli: CliContext, lab: string, options: DrillOptions): Promise<void> {
  const timeoutSeconds = parseOptionAmount('limit', options.limit, drillTimeoutSeconds);
  await requireEngine(cli);
  const { fault, target, restore = false, force = false } = options;
  const { runId } = await cli.client.call('lab.drill', { lab, fault, target, limit: timeoutSeconds, restore, force });
  const printDrill = (drillResult: DrillView) =>
    printResult(cli, 'drill', drillResult, () => formatDrillResult(drillResult));
  // The measurements are valid even if the node could not be repaired afterwards.
  const printIfMeasured = ({ drill: drillResult }: RunView) => {
    if (drillResult !== undefined && drillResult.outcome !== null) printDrill(drillResult);
  };
  const { drill: drillResult } = await followRun(cli, runId, {
    keepsFailedRun: false,
    printsJsonLines: false,
    onFailure: printIfMeasured,
  });
  if (drillResult === undefined) throw new LabError('internal', 'The run has no drill result.');
  printDrill(drillResult);
  await offerDrillRepair(cli, drillResult, runId);
}

/** Prints how to repair the node that a drill has left broken. On a terminal, it offers to run the repair. */
export async function offerDrillRepair(cli: CliContext, drill: DrillView, runId: string): Promise<void> {
  const { lab, fault, target, restored: wasRepaired, remedy: repairCommands } = drill;
  if (wasRepaired || repairCommands.length === 0) return;
  const problem = fault === 'process' ? `The server on ${target.node} is down` : `${target.node} is still broken`;
  const undoVerb = undoVerbByFault[fault];
  // Each repair command runs `on` the engine or in a node. If all are the engine's, one `quorate` command does the
  // same.
  const isUndoVerbEnough = undoVerb !== null && repairCommands.every(({ on }) => on === 'engine');
  // If another node was promoted by hand meanwhile, the commands also demote the broken one.
  const roleNote = willReturnAsSecondPrimary(drill) ? ' as a follower (only starting it causes a split brain)' : '';
  const instructions = isUndoVerbEnough
    ? `${problem}: \`quorate ${undoVerb} ${lab} ${target.node}\` brings it back.`
    : [
        `${problem}. Run these commands to bring it back${roleNote}:`,
        ...repairCommands.map(({ on, line }) => `  ${on}$ ${line}`),
      ].join('\n');
  printNote(cli, instructions);
  const isInteractive = !cli.json && canPrompt(cli);
  if (!isInteractive || !(await askYesOrNo(cli, 'Bring it back now?'))) return;
  const started = await cli.client.call('drill.repair', { runId });
  await followRun(cli, started.runId, { keepsFailedRun: false, printsJsonLines: false });
}

/** Formats the result of a drill. Times are in seconds after the fault. */
export function formatDrillResult(drill: DrillView): readonly string[] {
  const { writes, outcome, laps: events, left: leftoverRowsNote } = drill;
  const hasTimedOut = outcome === 'limit';
  return [
    formatHeading(drill),
    ...events.map(({ ms, title }) => `${formatAsSeconds(ms).padStart(9)}  ${title}`),
    formatOutcome(drill),
    formatWriteCounts(drill),
    ...formatLostWrites(drill),
    ...formatUnacknowledgedWrites(drill),
    ...formatPings(drill),
    ...describeChangedTimers(drill),
    ...(hasTimedOut && writes.why !== null ? [`Last failed write: ${writes.why}`] : []),
    ...(leftoverRowsNote === null ? [] : [`${leftoverRowsNote} The next drill removes them.`]),
  ];
}

/** E.g. `kill node-1 (leads OVN NB), 2026-01-31T14:05:00.000Z; node-2 writes every 100 ms over haproxy`. */
function formatHeading({ fault, target, database, at: faultAt, canary, way }: DrillView): string {
  const role = target.led ? `leads ${database}` : `does not lead ${database}`;
  const when = faultAt === null ? '' : `, ${new Date(faultAt).toISOString()}`;
  const route = way === undefined ? '' : ` over ${way}`;
  return `${fault} ${target.node} (${role})${when}; ${canary.from} writes every ${canary.every} ms${route}`;
}

function formatWriteCounts({ writes }: DrillView): string {
  const counts = `The canary sent ${writes.attempted} writes: ${writes.acknowledged} acknowledged, ${writes.failed} failed`;
  return writes.longestGap === null
    ? counts
    : `${counts}; longest time without an acknowledged write: ${formatAsSeconds(writes.longestGap)}`;
}

/** Formats the number of writes that the database has, although the client was never told so. */
function formatUnacknowledgedWrites({ writes: { unacknowledged } }: DrillView): readonly string[] {
  if (unacknowledged === null || unacknowledged === 0) return [];
  return [
    `${unacknowledged} ${unacknowledged === 1 ? 'write exists that was' : 'writes exist that were'} never acknowledged.`,
  ];
}

/** Formats the pings between two workloads, which show whether the fault also stopped their traffic. */
function formatPings({ path: pings, at: faultAt }: DrillView): readonly string[] {
  if (pings === null || faultAt === null) return [];
  return [
    `Data path during the drill: ${pings.answered} of ${pings.sent} pings from ${pings.from} to ${pings.to} were answered.`,
    ...(pings.gap === undefined ? [] : [`Longest time without a reply: ${(pings.gap / 1000).toFixed(1)} s.`]),
  ];
}

/**
 * Formats the acknowledged writes that were lost. The canary loses few, so each is listed. A drill can also run a
 * client on each node. One on a disconnected node can lose hundreds, so those are summarised per client.
 */
function formatLostWrites({ writes: { lost }, clients = [] }: DrillView): readonly string[] {
  if (lost === null) return ['It is unknown whether acknowledged writes were lost, because they could not be checked.'];
  if (lost.length === 0) return ['No acknowledged write was lost.'];
  // A lost write names the `node` of its client, unless it is the canary's.
  const canaryLosses = lost.flatMap(({ node, n: writeNumber, ms }) =>
    node === undefined ? [`${writeNumber} (${formatAsSeconds(ms)})`] : [],
  );
  const clientLosses = clients.flatMap(({ node, acknowledged }) => {
    const times = lost.flatMap((write) => (write.node === node ? [formatAsSeconds(write.ms)] : []));
    const when = times.length === 1 ? `at ${times[0]}` : `between ${times[0]} and ${times.at(-1)}`;
    return times.length === 0 ? [] : [`${times.length} of ${acknowledged} from the client on ${node}, ${when}`];
  });
  const losses = [...(canaryLosses.length === 0 ? [] : [canaryLosses.join(', ')]), ...clientLosses];
  return [`${lost.length} acknowledged ${lost.length === 1 ? 'write was' : 'writes were'} lost: ${losses.join('; ')}`];
}

function formatOutcome({ outcome, unsettled }: DrillView): string {
  switch (outcome) {
    case 'recovered':
      return 'Writes work again, and the roles are stable.';
    case 'uninterrupted':
      return 'No write failed.';
    case 'limit':
      return unsettled === undefined
        ? 'The time limit was reached before writes worked again and the roles were stable.'
        : `Writes work, but the time limit was reached. ${unsettled}`;
    case null:
      return 'The drill did not finish.';
  }
}

const formatAsSeconds = (ms: number) => `${(ms / 1000).toFixed(2).replace('-0.00', '0.00')} s`;
