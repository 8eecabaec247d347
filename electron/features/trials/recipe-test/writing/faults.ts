import { LabError } from '../../../../../shared/errors.ts';
import { listed } from '../../../../../shared/text/sentences.ts';
import { canWrite, type Writability } from '../../../../../shared/verdict/can-write.ts';
import { tallyOf } from '../../../../../shared/verdict/quorum.ts';
import { headlineOf } from '../../checks/prediction.ts';
import type { Trying } from '../case.ts';
import type { Shape } from '../../scripted/shape.ts';
import type { TestedLab } from '../../scripted/tested-lab.ts';
import { secondsSince } from '../report.ts';
import { CanaryClient } from '../../scripted/canary-client.ts';
import { judgeFault, lackWords, lostWords, type Evidence, type Rows } from './judge.ts';
import { silentServers, silentStatuses } from './status-run.ts';
import { watchWrites, type Watched } from './watch-writes.ts';
import { runScripted } from '../../scripted/run-scripted.ts';

/** The headline with its second line, for the details of a check. */
export function headlineWords({ view }: Pick<TestedLab, 'view'>): string {
  const { text, detail } = headlineOf(view);
  return detail === '' ? `"${text}"` : `"${text}" (${detail})`;
}

/**
 * A healthy lab, in which a write has reached all copies.
 * @throws LabError if there is no such write, or of the deploy
 */
export async function writtenLab({ recipe, bench, note }: Trying, shape: Shape): Promise<CanaryClient> {
  const client = new CanaryClient(recipe, await bench.healthy(shape));
  note('writing to the healthy lab');
  const failed = (message: string) =>
    new LabError('command/failed', message, { detail: client.lastFailure.join('\n') });
  if ((await client.succeed('prepare')) === null) throw failed('canary.prepare fails in a healthy lab.');
  const n = await client.write();
  if (n === null) throw failed(`No write works, although the verdict is ${headlineWords(client.lab)}.`);
  const lacking = await client.lacking(n);
  if (lacking.length > 0) throw failed(`${lackWords(lacking)} in a healthy lab.`);
  client.rows.add(n);
  return client;
}

/**
 * Kills, pauses or disconnects nodes, and compares the writes with what the verdict has said about their loss.
 * @returns whether writes have gone on, and none was lost
 */
export async function tryLoss(
  trying: Trying,
  client: CanaryClient,
  action: 'kill' | 'pause' | 'cut',
  nodes: readonly string[],
  /** Whether a later kill shows if these writes last, so that it is enough to see them work. */
  isFirstStep = false,
): Promise<boolean> {
  const { lab, roles } = client;
  const { view } = lab;
  const what = `${action} ${listed(nodes.map((node) => roles.named(node)))}`;
  const before = canWrite(view, nodes);
  const said = `The verdict was ${headlineWords(lab)}${before.can ? '' : `: ${before.why}`}.`;
  const silent = silentServers(lab);
  trying.note(what);
  await lab.act(action, nodes);
  // A new leader has needed the quorum that the old one may only not have missed yet.
  const needsNewLeader = roles.leader !== null && nodes.includes(roles.leader);
  const watched = await watchWrites(client, !needsNewLeader && !(isFirstStep && before.can));
  const lost = await reportFault(trying, client, { what, before, said: [said], silent }, watched);
  const hasSurvived = watched.writes !== 'stop' && lost === 0;
  trying.witness({ is: 'before kill', view, nodes, hasSurvived });
  trying.witness({ is: 'after kill', view: watched.view, writes: watched.writes });
  return hasSurvived;
}

/** Compares the writes with what the verdict says now, after a fault that it does not predict. */
export async function tryState(trying: Trying, client: CanaryClient, what: string): Promise<void> {
  trying.note(what);
  const watched = await watchWrites(client, !canWrite(client.lab.view, []).can);
  await reportFault(trying, client, { what, before: null, said: [], silent: [] }, watched);
}

interface Fault extends Pick<Evidence, 'before'> {
  readonly what: string;
  /** Lines about the verdict before it. */
  readonly said: readonly string[];
  /** The nodes whose servers did not respond before it, e.g. because they hang. */
  readonly silent: readonly string[];
}

/** @returns how many earlier writes are known to be gone */
async function reportFault(trying: Trying, client: CanaryClient, fault: Fault, watched: Watched) {
  const { what, before, said, silent } = fault;
  const { writes, pause, last, view } = watched;
  const now = canWrite(view, []);
  const rows = writes === 'stop' || last === null ? {} : { rows: await rowsAfter(client, last, now) };
  const outcome = judgeFault({ before, now, writes, pause, ...rows });
  const printed = outcome.result === 'failed' ? client.lastFailure : [];
  trying.report({ what, ...outcome, details: [...said, `Afterwards it was ${headlineWords(watched)}.`, ...printed] });
  for (const check of await silentStatuses(trying.recipe, client.lab, silent)) trying.report(check);
  return rows.rows?.lost ?? 0;
}

async function rowsAfter(client: CanaryClient, last: number, now: Writability): Promise<Rows> {
  const { lab } = client;
  const late = now.can ? await client.lacking(last) : [];
  const running = lab.view.nodes.filter(({ state }) => state === 'running').map(({ name }) => name);
  const having = await client.having(last, running);
  if (having.length === 0) return { stored: false, lacking: [], lost: null };
  if (!now.can && now.cause === 'split') {
    const { leaders } = tallyOf(client.roles.database);
    return { stored: true, lacking: leaders.filter((node) => !having.includes(node)), lost: null };
  }
  const lost = await client.lostRows();
  if (now.can) client.rows.add(last);
  return { stored: true, lacking: late, lost };
}

/**
 * Runs a trial, ends its faults, and waits until the lab is healthy. A lab that stays broken is destroyed. That is only
 * a warning, since no verdict promises that nodes come back by themselves.
 * @param schedule returns false to leave the lab as it is
 */
export async function tryFaults(
  { bench, report, note }: Trying,
  client: CanaryClient,
  schedule: () => Promise<boolean>,
): Promise<void> {
  let isSpoiled = false;
  const warn = (happened: string, details: readonly string[] = []) => {
    isSpoiled = true;
    report({ what: 'end the faults', claimed: 'the lab recovers', result: 'warning', happened, details });
  };
  await runScripted(client, {
    schedule,
    undo: async (isWanted) => {
      if (!isWanted || bench.lab !== client.lab || !client.lab.isBroken) return false;
      note('ending the faults');
      const began = Date.now();
      await client.lab.repair();
      const why = await bench.whyNotBack();
      if (why !== null) warn(`not after ${secondsSince(began).toFixed(0)} s`, [`${why}.`]);
      return why === null;
    },
    check: async () => {
      const lost = await client.lostRows();
      if (lost === null) warn('no node can list the writes', client.lastFailure);
      else if (lost > 0) warn(lostWords(lost));
    },
  });
  if (isSpoiled) await bench.discard();
}
