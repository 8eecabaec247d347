import { Option, type Command } from 'commander';
import { drillTimeoutSeconds, drillFaults } from '../../../shared/model/drill.ts';
import type { NodeAction } from '../../../shared/model/node-action.ts';
import { bringsNodeBack } from '../../../shared/verdict/second-primary.ts';
import { proofTimeoutSeconds } from '../../../shared/model/proof.ts';
import type { DrillOptions } from '../labs/drill.ts';
import type { ProveOptions } from '../labs/prove.ts';
import type { RepairOptions } from '../repair/repair.ts';
import { addLinkVerbs } from './link-verbs.ts';
import {
  addApprovalOptions,
  jsonOption,
  wantsJson,
  yesOption,
  type WithJsonOption,
  type CommandRunner,
  nodeArgumentHelp,
  targetArgumentHelp,
} from './verb-parts.ts';
import type { DiskOptions } from '../labs/disk.ts';

/** The help text of each command that acts on nodes, in the order in which `--help` lists them. */
const nodeCommandHelp: Readonly<Record<NodeAction, string>> = {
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
export function addFaultVerbs(program: Command, runner: CommandRunner): void {
  for (const action of Object.keys(nodeCommandHelp) as NodeAction[]) {
    const command = program
      .command(action)
      .aliases(action === 'reconnect' ? ['restore'] : [])
      .description(nodeCommandHelp[action])
      .argument('<lab>')
      .argument('[node]', `${targetArgumentHelp}; default: all nodes of the lab`);
    if (bringsNodeBack(action))
      command.option('--force', 'even if the other nodes would replicate its empty or stale data');
    if (action === 'stop') command.option('--force', 'even if some writes exist only in the memory of these nodes');
    if (action === 'kill')
      command.option('--power', 'cut their power: the servers also lose what they have not synced');
    command
      .addOption(jsonOption())
      .action((lab: string, node: string | undefined, options: WithJsonOption<{ force: true; power: true }>) =>
        runner.withWorkbench(wantsJson(options), (cli, verbs) =>
          options.power ? verbs.cutPower(cli, lab, node) : verbs.runNodeActionCommand(cli, action, lab, node, options),
        ),
      );
  }
  program
    .command('disk')
    .description('make the disk of a node slow, full or failing, or erase its data')
    .argument('<lab>')
    .argument('<node...>', targetArgumentHelp)
    .option('--slow <duration>', 'each sync takes this much longer, in ms or with a unit')
    .option('--full', 'make the disk full: the servers cannot grow any file')
    .option('--errors', 'each sync fails with an I/O error')
    .option('--wipe', 'erase the data of its servers, and restart the node; asks first')
    .option('--force', 'with --wipe: even if the node may hold the only copy of some data')
    .addOption(yesOption())
    .addOption(jsonOption())
    .action((lab: string, nodes: readonly string[], options: WithJsonOption<DiskOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runDiskCommand(cli, lab, nodes, options)),
    );
  addLinkVerbs(program, runner);
  addApprovalOptions(
    program
      .command('repair')
      .description('run a repair that `quorate inspect` advises, and see whether the lab recovers')
      .argument('<lab>')
      .argument('[number]', 'the number that `quorate inspect` shows; default: the first repair, if it is safe')
      .option('--timeout <duration>', 'wait this long for the lab to be healthy, in seconds or with a unit', '60'),
  )
    .addOption(jsonOption())
    .action((lab: string, number: string | undefined, options: WithJsonOption<RepairOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runRepairCommand(cli, lab, number, options)),
    );
  program
    .command('drill')
    .description('break a node while a client writes, and measure the failover')
    .argument('<lab>')
    .addOption(new Option('--fault <fault>', 'how to break the node').choices([...drillFaults]).default('kill'))
    .option('--target <target>', nodeArgumentHelp, 'leader')
    .option('--restore', 'bring the node back at the end, and check the writes again')
    .option('--force', 'even if your own data would be lost, e.g. because a stale replica could be promoted')
    .option(
      '--limit <duration>',
      'end the drill after this time, in seconds or with a unit, even if writes still fail',
      String(drillTimeoutSeconds.usual),
    )
    .addOption(jsonOption())
    .action((lab: string, options: WithJsonOption<DrillOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runDrillCommand(cli, lab, options)),
    );
  program
    .command('prove')
    .description('test the headline: kill each node and zone while a client writes, and bring each back')
    .argument('<lab>')
    .argument('[node...]', 'the nodes, roles or zones to kill; default: all')
    .option(
      '--limit <duration>',
      'time in which writes must work again after a kill, in seconds or with a unit',
      String(proofTimeoutSeconds.default),
    )
    .option(
      '--force',
      'even if your own data would be lost, e.g. unlogged tables, or writes missing from a stale replica',
    )
    .addOption(yesOption())
    .addOption(jsonOption())
    .action((lab: string, nodes: readonly string[], options: WithJsonOption<ProveOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runProveCommand(cli, lab, nodes, options)),
    );
}
