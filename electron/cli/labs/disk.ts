import { describeDiskFaults } from '../../../shared/model/disk.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import { parseDiskFault, type DiskFlags } from '../../core/requests/disk-fault.ts';
import { requireEngine, printResult, requireConsent, type CliContext } from '../cli.ts';
import { resolveNodeArguments } from '../nodes/find-node.ts';
import { listLabNodeNames } from './change.ts';
import { followRun } from './follow-run.ts';
import type { CallInput } from '../../../shared/rpc/rpc.ts';

/** The options of `quorate disk`. */
export interface DiskOptions extends DiskFlags {
  readonly force?: true;
  readonly yes?: true;
}

/** Runs `quorate disk`: injects a fault into the disks of the named nodes. A wipe asks for confirmation first. */
export async function runDiskCommand(
  cli: CliContext,
  lab: string,
  nodeArgs: readonly string[],
  options: DiskOptions,
): Promise<void> {
  const fault = parseDiskFault(options);
  await requireEngine(cli);
  const nodes = await resolveNodeArguments(cli, lab, nodeArgs);
  if (fault.is === 'wipe')
    await requireConsent(cli, options, `Erase the data of ${formatList(nodes)} in ${lab}?`, 'Nothing was erased.');
  await breakDisks(cli, { lab, nodes: [...nodes], fault, force: options.force === true });
  const lastsUntilHealed = fault.is === 'bad';
  const resultText = lastsUntilHealed
    ? `the disk ${describeDiskFaults(fault)}, until \`quorate heal ${lab}\``
    : 'has lost its data';
  printResult(cli, 'node-change', { lab, nodes, action: lastsUntilHealed ? 'disk' : 'wipe' }, () =>
    nodes.map((node) => `${lab} ${node}: ${resultText}`),
  );
}

/**
 * Runs `quorate kill --power`: kills one node, or all nodes at once, and discards the writes that they have not synced
 * to disk.
 */
export async function cutPower(cli: CliContext, lab: string, nodeArg: string | undefined): Promise<void> {
  await requireEngine(cli);
  const nodes =
    nodeArg === undefined ? await listLabNodeNames(cli, lab) : await resolveNodeArguments(cli, lab, [nodeArg]);
  const nodesBefore = (await cli.engine.list(lab)).nodes;
  await breakDisks(cli, { lab, nodes: [...nodes], fault: { is: 'power' } });
  const wasUp = (name: string) => nodesBefore.some(({ node, state }) => node === name && state !== 'stopped');
  printResult(cli, 'node-change', { lab, nodes, action: 'kill' }, () =>
    nodes.map(
      (node) => `${lab} ${node}: ${wasUp(node) ? 'lost its power, and what was not synced' : 'was not running'}`,
    ),
  );
}

async function breakDisks(cli: CliContext, request: CallInput<'disk.break'>): Promise<void> {
  const { runId } = await cli.client.call('disk.break', request);
  await followRun(cli, runId, { keepsFailedRun: true, printsJsonLines: false });
}
