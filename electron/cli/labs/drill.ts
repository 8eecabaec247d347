import { optionAmount } from '../../../shared/amounts/read-amount.ts';
import { drillLimit, returnsActive, type DrillView, type Fault } from '../../../shared/model/drill.ts';
import { LabError } from '../../../shared/errors.ts';
import type { RunView } from '../../../shared/model/run.ts';
import { confirm, needEngine, note, print, type Cli } from '../cli.ts';
import { followRun } from './follow-run.ts';

export interface DrillOptions {
  readonly fault: Fault;
  readonly target: string;
  readonly restore?: true;
  readonly force?: true;
  /** Seconds. */
  readonly limit: string;
}

/** The command that undoes each fault. */
const remedies: Readonly<Record<Fault, string | null>> = {
  kill: 'start',
  pause: 'resume',
  cut: 'reconnect',
  process: null,
};

/**
 * Breaks a node while a client writes, and prints what was measured, even if a later step failed. If the node
 * stays broken, it offers on a terminal to bring it back.
 * @throws LabError 'input/*' before anything was broken; the error of the run; 'cancelled'
 */
export async function drill(cli: Cli, lab: string, options: DrillOptions): Promise<void> {
  const limit = optionAmount('limit', options.limit, drillLimit);
  await needEngine(cli);
  const { fault, target, restore = false, force = false } = options;
  const { runId } = await cli.client.call('lab.drill', { lab, fault, target, limit, restore, force });
  const printResult = (measured: DrillView) => print(cli, 'drill', measured, () => drillLines(measured));
  // The result is valid even if the node could not be brought back.
  const failed = ({ drill: measured }: RunView) => {
    if (measured !== undefined && measured.outcome !== null) printResult(measured);
  };
  const { drill: measured } = await followRun(cli, runId, { keep: false, lines: false, failed });
  if (measured === undefined) throw new LabError('internal', 'The run has no drill result.');
  printResult(measured);
  await offerRemedy(cli, measured, runId);
}

/** Prints how to repair what is still broken. On a terminal, it offers to do so. */
export async function offerRemedy(cli: Cli, drill: DrillView, runId: string): Promise<void> {
  const { lab, fault, target, restored, remedy } = drill;
  if (restored || remedy.length === 0) return;
  const what = fault === 'process' ? `The server on ${target.node} is down` : `${target.node} is still broken`;
  const action = remedies[fault];
  const how =
    action !== null && remedy.every(({ on }) => on === 'engine')
      ? `${what}: \`quorate ${action} ${lab} ${target.node}\` brings it back.`
      : [
          `${what}. Run these commands to bring it back${returnsActive(drill) ? ' as a follower (only starting it causes a split brain)' : ''}:`,
          ...remedy.map(({ on, line }) => `  ${on}$ ${line}`),
        ].join('\n');
  note(cli, how);
  if (cli.json || !cli.stdin.isTTY || !cli.stderr.isTTY || !(await confirm(cli, 'Bring it back now?'))) return;
  const started = await cli.client.call('drill.repair', { runId });
  await followRun(cli, started.runId, { keep: false, lines: false });
}

/** The result of a drill. Times are seconds after the fault. */
export function drillLines(drill: DrillView): readonly string[] {
  const { fault, target, way, database, at, laps, writes, canary, outcome, left, path } = drill;
  const role = target.led ? `leads ${database}` : `does not lead ${database}`;
  const when = at === null ? '' : `, ${new Date(at).toISOString()}`;
  const over = way === undefined ? '' : ` over ${way}`;
  return [
    `${fault} ${target.node} (${role})${when}; ${canary.from} writes every ${canary.every} ms${over}`,
    ...laps.map(({ ms, title }) => `${seconds(ms).padStart(9)}  ${title}`),
    outcomeLine(drill),
    `${writes.attempted} writes: ${writes.acknowledged} acknowledged, ${writes.failed} failed${
      writes.longestGap === null ? '' : `; longest time without an acknowledged write: ${seconds(writes.longestGap)}`
    }`,
    ...lostLines(drill),
    ...(writes.unacknowledged === null || writes.unacknowledged === 0
      ? []
      : [
          `${writes.unacknowledged} ${writes.unacknowledged === 1 ? 'write exists that was' : 'writes exist that were'} never acknowledged.`,
        ]),
    ...(path === null || at === null
      ? []
      : [
          `Data path during the drill: ${path.answered} of ${path.sent} pings from ${path.from} to ${path.to} were answered.`,
          ...(path.gap === undefined ? [] : [`Longest time without an answer: ${(path.gap / 1000).toFixed(1)} s.`]),
        ]),
    ...(outcome === 'limit' && writes.why !== null ? [`Last failed write: ${writes.why}`] : []),
    ...(left === null ? [] : [`${left} The next drill removes them.`]),
  ];
}

/** The canary's lost writes are few, so each is named. A client beyond a cut can lose hundreds. */
function lostLines({ writes: { lost }, clients = [] }: DrillView): readonly string[] {
  if (lost === null) return ['It is unknown whether acknowledged writes were lost, because they could not be checked.'];
  if (lost.length === 0) return ['No acknowledged write was lost.'];
  const named = lost.flatMap(({ node, n, ms }) => (node === undefined ? [`${n} (${seconds(ms)})`] : []));
  const ofClients = clients.flatMap(({ node, acknowledged }) => {
    const times = lost.flatMap((write) => (write.node === node ? [seconds(write.ms)] : []));
    const when = times.length === 1 ? `at ${times[0]}` : `between ${times[0]} and ${times.at(-1)}`;
    return times.length === 0 ? [] : [`${times.length} of ${acknowledged} from the client on ${node}, ${when}`];
  });
  const all = [...(named.length === 0 ? [] : [named.join(', ')]), ...ofClients];
  return [`${lost.length} acknowledged ${lost.length === 1 ? 'write was' : 'writes were'} lost: ${all.join('; ')}`];
}

function outcomeLine({ outcome }: DrillView): string {
  switch (outcome) {
    case 'recovered':
      return 'Writes work again, and the roles are stable.';
    case 'uninterrupted':
      return 'No write failed.';
    case 'limit':
      return 'The time limit was reached before writes worked again and the roles were stable.';
    case null:
      return 'The drill did not finish.';
  }
}

const seconds = (ms: number) => `${(ms / 1000).toFixed(2).replace('-0.00', '0.00')} s`;
