import { Option, type Command } from 'commander';
import { drillLimit, faults } from '../../../shared/model/drill.ts';
import type { NodeAction } from '../../../shared/model/node-action.ts';
import { isWayBack } from '../../../shared/verdict/second-primary.ts';
import { proofLimit } from '../../../shared/model/proof.ts';
import type { DrillOptions } from '../labs/drill.ts';
import type { ProveOptions } from '../labs/prove.ts';
import { addLinkVerbs } from './link-verbs.ts';
import { json, wantsJson, yes, type Options, type Runner, nodeHelp } from './verb-parts.ts';
import type { DiskOptions } from '../labs/disk.ts';

/** The help text of each node command, in the order in which `--help` lists them. */
const actionHelp: Readonly<Record<NodeAction, string>> = {
  kill: 'kill nodes (SIGKILL): all their programs crash',
  stop: 'shut down nodes (SIGTERM)',
  start: 'start stopped nodes',
  restart: 'restart nodes',
  pause: 'freeze nodes: they keep running but do not respond',
  resume: 'resume paused nodes',
  cut: 'disconnect nodes from their networks',
  reconnect: 'reconnect nodes to their networks, with the same addresses',
};

/** Declares the commands that break and repair nodes, disks and links, with their help texts. */
export function addFaultVerbs(program: Command, runner: Runner): void {
  for (const action of Object.keys(actionHelp) as NodeAction[]) {
    const command = program
      .command(action)
      .aliases(action === 'reconnect' ? ['restore'] : [])
      .description(actionHelp[action])
      .argument('<lab>')
      .argument('[node]', `${nodeHelp}; default: all nodes of the lab`);
    if (isWayBack(action)) command.option('--force', 'also if the other nodes would copy its empty or old data');
    if (action === 'stop') command.option('--force', 'also if writes are only in the memory of these nodes');
    if (action === 'kill')
      command.option('--power', 'cut their power: the servers also lose what they have not synced');
    command
      .addOption(json())
      .action((lab: string, node: string | undefined, options: Options<{ force: true; power: true }>) =>
        runner.withWorkbench(wantsJson(options), (cli, verbs) =>
          options.power ? verbs.cutPower(cli, lab, node) : verbs.change(cli, action, lab, node, options),
        ),
      );
  }
  program
    .command('disk')
    .description('make the disk of a node slow, full or failing, or erase its data')
    .argument('<lab>')
    .argument('<node...>', nodeHelp)
    .option('--slow <duration>', 'each sync takes this much longer, in ms or with a unit')
    .option('--full', 'no file of the servers can grow')
    .option('--errors', 'each sync fails with an I/O error')
    .option('--wipe', 'erase the data of its servers, and restart the node; asks first')
    .option('--force', 'with --wipe: also if the node may have the only copy of something')
    .addOption(yes())
    .addOption(json())
    .action((lab: string, nodes: readonly string[], options: Options<DiskOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.disk(cli, lab, nodes, options)),
    );
  addLinkVerbs(program, runner);
  program
    .command('drill')
    .description('break a node while a client writes, and measure the failover')
    .argument('<lab>')
    .addOption(new Option('--fault <fault>', 'how to break the node').choices([...faults]).default('kill'))
    .option('--target <target>', nodeHelp, 'leader')
    .option('--restore', 'bring the node back at the end, and check the writes again')
    .option('--force', 'also if your own data would be lost, e.g. because a stale copy could be promoted')
    .option(
      '--limit <duration>',
      'end the drill after this time, in seconds or with a unit, even if writes still fail',
      String(drillLimit.usual),
    )
    .addOption(json())
    .action((lab: string, options: Options<DrillOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.drill(cli, lab, options)),
    );
  program
    .command('prove')
    .description('test the headline: kill each node while a client writes, and put the lab back')
    .argument('<lab>')
    .argument('[node...]', 'the nodes to kill, by name or role; default: all')
    .option(
      '--limit <duration>',
      'time in which writes must work again after a kill, in seconds or with a unit',
      String(proofLimit.usual),
    )
    .option('--force', 'also if your own data would be lost, e.g. unlogged tables, or what a stale copy lacks')
    .addOption(yes())
    .addOption(json())
    .action((lab: string, nodes: readonly string[], options: Options<ProveOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.prove(cli, lab, nodes, options)),
    );
}
