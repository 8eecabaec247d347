import { diskWords } from '../../../shared/model/disk.ts';
import { listed } from '../../../shared/text/sentences.ts';
import { diskFaultOf, type DiskFlags } from '../../core/requests/disk-fault.ts';
import { needEngine, print, requireConsent, type Cli } from '../cli.ts';
import { namedNodes } from '../nodes/find-node.ts';
import { allNodes } from './change.ts';
import { followRun } from './follow-run.ts';
import type { CallInput } from '../../../shared/rpc/rpc.ts';

export interface DiskOptions extends DiskFlags {
  readonly force?: true;
  readonly yes?: true;
}

/** Gives the disks of nodes a fault. A wipe asks first. */
export async function disk(cli: Cli, lab: string, words: readonly string[], options: DiskOptions): Promise<void> {
  const fault = diskFaultOf(options);
  await needEngine(cli);
  const nodes = await namedNodes(cli, lab, words);
  if (fault.is === 'wipe')
    await requireConsent(cli, options, `Erase the data of ${listed(nodes)} in ${lab}?`, 'Nothing was erased.');
  await breakDisks(cli, { lab, nodes: [...nodes], fault, force: options.force === true });
  const result =
    fault.is === 'bad' ? `the disk ${diskWords(fault)}, until \`quorate heal ${lab}\`` : 'has lost its data';
  print(cli, 'node-change', { lab, nodes, action: fault.is === 'bad' ? 'disk' : 'wipe' }, () =>
    nodes.map((node) => `${lab} ${node}: ${result}`),
  );
}

/** Kills one node, or all at once, so that they lose what is not synced. */
export async function cutPower(cli: Cli, lab: string, word: string | undefined): Promise<void> {
  await needEngine(cli);
  const nodes = word === undefined ? await allNodes(cli, lab) : await namedNodes(cli, lab, [word]);
  const before = (await cli.engine.list(lab)).nodes;
  await breakDisks(cli, { lab, nodes: [...nodes], fault: { is: 'power' } });
  const wasUp = (name: string) => before.some(({ node, state }) => node === name && state !== 'stopped');
  print(cli, 'node-change', { lab, nodes, action: 'kill' }, () =>
    nodes.map(
      (node) => `${lab} ${node}: ${wasUp(node) ? 'lost its power, and what was not synced' : 'was not running'}`,
    ),
  );
}

async function breakDisks(cli: Cli, asked: CallInput<'disk.break'>): Promise<void> {
  const { runId } = await cli.client.call('disk.break', asked);
  await followRun(cli, runId, { keep: true, lines: false });
}
