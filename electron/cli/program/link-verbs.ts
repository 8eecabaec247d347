import { Option, type Command } from 'commander';
import { linkLimits } from '../../../shared/model/link.ts';
import type { LinkOptions, PartitionOptions } from '../labs/link.ts';
import { json, wantsJson, type Options, type Runner, nodeHelp } from './verb-parts.ts';

const networkOption = () => new Option('--network <role>', 'only in this network, e.g. mgmt');
const forecastOption = () => new Option('--forecast', 'only say what would happen to the databases');
const forceOption = () =>
  new Option('--force', 'also if a node that is no longer cut off would be promoted with its old data');
const durationOption = () =>
  new Option('--for <duration>', 'end it after this time, e.g. 30s or 5m, also if Quorate has exited');

/** Declares `quorate link`, `partition` and `heal`, which break and repair network links, with their help texts. */
export function addLinkVerbs(program: Command, runner: Runner): void {
  program
    .command('link')
    .description('delay, lose, slow or cut the packets between two nodes; without options, repair their link')
    .argument('<lab>')
    .argument('<from>', nodeHelp)
    .argument('<to>', 'another node')
    .option('--delay <duration>', `in each direction, up to ${linkLimits.delayMs / 1000}s; a number alone is in ms`)
    .option('--jitter <duration>', 'vary the delay by up to this much')
    .option('--loss <percent>', 'percentage of packets to drop')
    .option('--rate <rate>', 'the most that passes, e.g. 500kbit or 10mbit')
    .option('--cut', 'drop all packets')
    .option('--one-way', 'only from the first node to the second')
    .option('--port <port>', 'only TCP and UDP from or to this port')
    .addOption(networkOption())
    .addOption(durationOption())
    .addOption(forecastOption())
    .addOption(forceOption())
    .addOption(json())
    .action((lab: string, from: string, to: string, options: Options<LinkOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.link(cli, { lab, from, to }, options)),
    );
  program
    .command('partition')
    .description('split the network of a lab into sides, or into a shape; replaces earlier cuts')
    .argument('<lab>')
    .argument('[side...]', 'nodes with commas between them; members that are not named form one more side')
    .option('--isolate [node]', 'cut a node off from the other members: a name, leader (the default) or follower')
    .option('--bridge [node]', 'two halves that only this node reaches both')
    .option(
      '--one-way [node]',
      'this node receives nothing; after sides, only packets from the first side to the next are lost',
    )
    .option('--ring', 'each member only reaches its neighbours')
    .addOption(networkOption())
    .addOption(durationOption())
    .addOption(forecastOption())
    .addOption(forceOption())
    .addOption(json())
    .action((lab: string, sides: readonly string[], options: Options<PartitionOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.partition(cli, lab, sides, options)),
    );
  program
    .command('heal')
    .description('end all partitions, and the faults of links and disks')
    .argument('<lab>')
    .addOption(forceOption())
    .addOption(json())
    .action((lab: string, options: Options<{ force: true }>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.heal(cli, lab, options)),
    );
}
