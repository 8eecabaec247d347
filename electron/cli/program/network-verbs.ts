import { Option, type Command } from 'commander';
import type { TraceOptions } from '../labs/network.ts';
import { json, wantsJson, type Options, type Runner } from './verb-parts.ts';

/** Adds `quorate trace` and `quorate graph`. */
export function addNetworkVerbs(program: Command, runner: Pick<Runner, 'withWorkbench'>): void {
  program
    .command('trace')
    .description('follow a packet through the switches and routers of OVN')
    .argument('<lab>')
    .argument('<from>', 'the name or address of a port')
    .argument('<to>', 'the name of a port, or any IP address')
    .addOption(new Option('--tcp <port>', 'open a TCP connection to this port').conflicts('udp'))
    .option('--udp <port>', 'send UDP to this port')
    .option('--send', 'also send a real packet, and compare')
    .option('-v, --verbose', 'also print the command and output of ovn-trace')
    .addOption(json())
    .action((lab: string, from: string, to: string, options: Options<TraceOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.trace(cli, { lab, from, to }, options)),
    );
  program
    .command('graph')
    .description('print the switches, routers and ports of OVN as a graph')
    .argument('<lab>')
    .addOption(new Option('--format <format>', 'the format').choices(['dot', 'mermaid', 'json']).default('dot'))
    .addOption(json())
    .action((lab: string, options: Options<{ format: string }>) =>
      runner.withWorkbench(wantsJson(options) || options.format === 'json', (cli, verbs) =>
        verbs.graph(cli, lab, options.format),
      ),
    );
}
