import { LabError } from '../../../shared/errors.ts';
import { startsWholeLab } from '../../../shared/incident/advised-repairs.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { startRemedyRun, type RunRemedy } from '../../../shared/rpc/remedy-calls.ts';
import { chooseCommandNode } from '../../../shared/verdict/command-node.ts';
import type { Remedy } from '../../../shared/verdict/remedy.ts';
import { DirectEntry } from '../../core/runs/history/direct-entry.ts';
import { requireRunningNode } from '../../engines/nodes/running-node.ts';
import { maskPasswords } from '../../lib/secrets/mask-passwords.ts';
import { waitForAll } from '../../lib/wait-for-all.ts';
import type { CliContext } from '../cli.ts';
import { followRun } from '../labs/follow-run.ts';
import { listSnapshots } from '../labs/snapshot.ts';
import { withApproval, type ApprovalOptions } from '../recipes/approve.ts';

/** How long a command in a node may take. It can restart a server, or wait for an election. */
const commandTimeoutMs = 300_000;

/**
 * Applies a remedy with the same calls as its button, so the same guard can refuse it. Prints its progress to stderr.
 * @throws LabError of the guard or the remedy; 'cancelled'
 */
export async function applyRemedy(
  cli: CliContext,
  view: LabView,
  remedy: Remedy,
  options: ApprovalOptions,
): Promise<{ readonly isLabRemoved: boolean }> {
  const { client } = cli;
  const { name: lab } = view;
  if (cli.signal.aborted) throw new LabError('cancelled', 'Cancelled; nothing was changed.');
  if (startsWholeLab(view, remedy)) await client.call('lab.act', { lab, action: 'start' });
  else if ('nodes' in remedy)
    await waitForAll(remedy.nodes.map((node) => client.call('node.act', { lab, node, action: remedy.do })));
  else if (remedy.do === 'heal') await client.call('links.heal', { lab }, cli.signal);
  else if (remedy.do === 'type') await runInNode(cli, lab, remedy.node ?? chooseCommandNode(view), remedy.command);
  else if (remedy.do !== 'snapshots')
    return { isLabRemoved: (await run(cli, lab, remedy, options)).kind === 'destroy' };
  else if (remedy.remove !== undefined) await client.call('snapshot.remove', { lab, name: remedy.remove });
  else await listSnapshots({ ...cli, json: false, write: (text) => void cli.stderr.write(text) }, lab);
  return { isLabRemoved: false };
}

async function run(cli: CliContext, lab: string, remedy: RunRemedy, options: ApprovalOptions) {
  const { runId } = await withApproval(cli, options, () => startRemedyRun(cli.client, lab, remedy));
  // Like the remedy's own verb, undo a failed action or addition. A removal or a `finish` cannot be undone.
  const keepsFailedRun = remedy.do !== 'action' && remedy.do !== 'add-member';
  return followRun(cli, runId, { keepsFailedRun, printsJsonLines: false });
}

/** Runs a command in a login shell, as the app's terminal has one, and records it in the command history. */
async function runInNode(cli: CliContext, lab: string, node: string | undefined, command: string): Promise<void> {
  if (node === undefined) throw new LabError('node/not-running', `${lab} has no member that could run the command.`);
  const { id } = await requireRunningNode(cli.engine, lab, node);
  const execute = async () => {
    const { exitCode, timedOut } = await cli.engine.exec(id, ['bash', '-lc', command], {
      timeoutMs: commandTimeoutMs,
      signal: cli.signal,
      onOutput: (text) => void cli.stderr.write(text),
    });
    if (timedOut)
      throw new LabError('command/timeout', `The command did not end on ${node} within ${commandTimeoutMs / 1000} s.`);
    if (exitCode !== 0)
      throw new LabError('command/failed', `The command ended with exit code ${exitCode} on ${node}.`);
  };
  const entry = new DirectEntry(`Repair ${node} with a command`, (updated) => cli.history.store(lab, updated));
  const execution = execute();
  entry.addRow([maskPasswords(command)], execution, node);
  await entry.completeWith(execution);
}
