import { Option, type Command } from 'commander';
import type { CaptureOptions } from '../capture/capture-request.ts';
import type { TraceOptions } from '../labs/network.ts';
import { jsonOption, wantsJson, type WithJsonOption, type CommandRunner } from './verb-parts.ts';

/** Declares `quorate capture`, `quorate trace` and `quorate graph`, with their help texts. */
export function addNetworkVerbs(program: Command, runner: Pick<CommandRunner, 'withWorkbench'>): void {
  program
    .command('capture')
    .description('capture packets: as a live list, into a pcap file, or for Wireshark')
    .argument('<lab>')
    .argument('<node>', 'a name or a role, a comma-separated list of them, or `all`')
    .argument('[filter...]', 'as for tcpdump, e.g. `tcp port 6643`')
    .option('-w, --write <file>', 'write pcap to this file, or with `-` to stdout')
    .option('--list', 'print a line for each packet, even into a pipe or together with `-w`')
    .option('--link', 'only packets between these nodes')
    .option('--network <role>', 'only this network of the lab, e.g. mgmt or underlay')
    .option('--for <duration>', 'stop after this time, e.g. 30s or 2h (default: 10m)')
    .option('--max-size <size>', 'stop when the pcap reaches this size, e.g. 500kB or 2GB (default: 100MB)')
    .option('-c, --count <packets>', 'stop after this many packets')
    .addOption(jsonOption())
    .action((lab: string, nodes: string, filter: string[], options: WithJsonOption<CaptureOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) =>
        verbs.runCaptureCommand(cli, { lab, nodes, filter }, options),
      ),
    );
  program
    .command('trace')
    .description('follow a packet through the switches and routers of OVN')
    .argument('<lab>')
    .argument('<from>', 'the name or address of a port, or an external address')
    .argument('<to>', 'the name of a port, or any IP address')
    .addOption(new Option('--tcp <port>', 'open a TCP connection to this port').conflicts('udp'))
    .option('--udp <port>', 'send UDP to this port')
    .option('--source <address>', 'send from this address, e.g. for a port that has none')
    .addOption(new Option('--rules', 'check only the rules, as if all ports were bound').conflicts('send'))
    .option('--send', 'also send a real packet, and compare')
    .option('-v, --verbose', 'also print the command and output of ovn-trace')
    .addOption(jsonOption())
    .action((lab: string, from: string, to: string, options: WithJsonOption<TraceOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runTraceCommand(cli, { lab, from, to }, options)),
    );
  program
    .command('graph')
    .description('print the switches, routers and ports of OVN as a graph')
    .argument('<lab>')
    .addOption(new Option('--format <format>', 'the format').choices(['dot', 'mermaid', 'json']).default('dot'))
    .addOption(jsonOption())
    .action((lab: string, options: WithJsonOption<{ format: string }>) =>
      runner.withWorkbench(wantsJson(options) || options.format === 'json', (cli, verbs) =>
        verbs.runGraphCommand(cli, lab, options.format),
      ),
    );
}
