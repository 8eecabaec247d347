import { Option, type Command } from 'commander';
import { linkLimits } from '../../../shared/model/link.ts';
import type { LinkCommandOptions, PartitionOptions } from '../labs/link.ts';
import { jsonOption, wantsJson, type WithJsonOption, type CommandRunner, targetArgumentHelp } from './verb-parts.ts';

const networkOption = () => new Option('--network <role>', 'only in this network, e.g. mgmt');
const forecastOption = () => new Option('--forecast', 'change nothing, and only predict the effect on the databases');
const forceOption = () =>
  new Option('--force', 'even if a node that becomes reachable again would be promoted with stale data');
const durationOption = () =>
  new Option('--for <duration>', 'end the fault after this time, e.g. 30s or 5m, even if Quorate has exited');

/** Declares `quorate link`, `partition` and `heal`, which break and repair network links, with their help texts. */
export function addLinkVerbs(program: Command, runner: CommandRunner): void {
  program
    .command('link')
    .description('delay, drop or throttle the packets between two nodes; without options, repair their link')
    .argument('<lab>')
    .argument('<from>', targetArgumentHelp)
    .argument('<to>', 'another node or zone')
    .option('--delay <duration>', `in each direction, up to ${linkLimits.delayMs / 1000}s; a number alone is in ms`)
    .option('--jitter <duration>', 'vary the delay by up to this much')
    .option('--loss <percent>', 'percentage of packets to drop')
    .option('--rate <rate>', 'limit the bandwidth, e.g. to 500kbit or 10mbit')
    .option('--cut', 'drop all packets')
    .option('--one-way', 'only from the first node to the second')
    .option('--port <port>', 'only TCP and UDP from or to this port')
    .addOption(networkOption())
    .addOption(durationOption())
    .addOption(forecastOption())
    .addOption(forceOption())
    .addOption(jsonOption())
    .action((lab: string, from: string, to: string, options: WithJsonOption<LinkCommandOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runLinkCommand(cli, { lab, from, to }, options)),
    );
  program
    .command('partition')
    .description('partition the network of a lab into sides, or into a pattern such as a ring; replaces earlier cuts')
    .argument('<lab>')
    .argument('[side...]', 'comma-separated nodes or zones; members that are not named form one more side')
    .option(
      '--isolate [node]',
      'cut a node or zone off from the other members: a name, leader (the default) or follower',
    )
    .option('--bridge [node]', 'split the members into two halves, and let only this node reach both')
    .option(
      '--one-way [node]',
      'this node receives nothing; if sides are given, only packets from the first side to the next are dropped',
    )
    .option('--ring', 'each member only reaches its neighbours')
    .addOption(networkOption())
    .addOption(durationOption())
    .addOption(forecastOption())
    .addOption(forceOption())
    .addOption(jsonOption())
    .action((lab: string, sides: readonly string[], options: WithJsonOption<PartitionOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runPartitionCommand(cli, lab, sides, options)),
    );
  program
    .command('heal')
    .description('end all partitions, and the faults of links and disks')
    .argument('<lab>')
    .addOption(forceOption())
    .addOption(jsonOption())
    .action((lab: string, options: WithJsonOption<{ force: true }>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runHealCommand(cli, lab, options)),
    );
}
