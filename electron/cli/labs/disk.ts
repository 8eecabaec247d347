import { diskWords } from '../../../shared/model/disk.ts';
import { listed } from '../../../shared/text/sentences.ts';
import { diskFaultOf, type DiskFlags } from '../../core/requests/disk-fault.ts';
import { needEngine, print, requireConsent, type Cli } from '../cli.ts';
import { namedNodes } from '../nodes/find-node.ts';
import { allNodes } from './change.ts';
import { followRun } from './follow-run.ts';
import type { CallInput } from '../../../shared/rpc/rpc.ts';

/** The options of `quorate disk`. */
export interface DiskOptions extends DiskFlags {
  readonly force?: true;
  readonly yes?: true;
}

/** Runs `quorate disk`: injects a fault into the disks of the named nodes. A wipe asks for confirmation first. */
export async function disk(cli: Cli, lab: string, nodeArgs: readonly string[], options: DiskOptions): Promise<void> {
  const fault = diskFaultOf(options);
  await needEngine(cli);
  const nodes = await namedNodes(cli, lab, nodeArgs);
  if (fault.is === 'wipe')
    await requireConsent(cli, options, `Erase the data of ${listed(nodes)} in ${lab}?`, 'Nothing was erased.');
  await breakDisks(cli, { lab, nodes: [...nodes], fault, force: options.force === true });
  const result =
    fault.is === 'bad' ? `the disk ${diskWords(fault)}, until \`quorate heal ${lab}\`` : 'has lost its data';
  print(cli, 'node-change', { lab, nodes, action: fault.is === 'bad' ? 'disk' : 'wipe' }, () =>
    nodes.map((node) => `${lab} ${node}: ${result}`),
  );
}

/**
 * Runs `quorate kill --power`: kills one node, or all nodes at once, and discards the writes that they have not synced
 * to disk.
 */
export async function cutPower(cli: Cli, lab: string, nodeArg: string | undefined): Promise<void> {
  await needEngine(cli);
  const nodes = nodeArg === undefined ? await allNodes(cli, lab) : await namedNodes(cli, lab, [nodeArg]);
  const nodesBefore = (await cli.engine.list(lab)).nodes;
  await breakDisks(cli, { lab, nodes: [...nodes], fault: { is: 'power' } });
  const wasUp = (name: string) => nodesBefore.some(({ node, state }) => node === name && state !== 'stopped');
  print(cli, 'node-change', { lab, nodes, action: 'kill' }, () =>
    nodes.map(
      (node) => `${lab} ${node}: ${wasUp(node) ? 'lost its power, and what was not synced' : 'was not running'}`,
    ),
  );
}

async function breakDisks(cli: Cli, request: CallInput<'disk.break'>): Promise<void> {
  const { runId } = await cli.client.call('disk.break', request);
  await followRun(cli, runId, { keep: true, lines: false });
}
