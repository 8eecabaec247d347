import { LabError } from '../../../shared/errors.ts';
import { dotOf, graphOf, mermaidOf } from '../../../shared/network/graph-text.ts';
import { warningsOf, type Hop, type TraceInput } from '../../../shared/network/trace.ts';
import { needEngine, note, print, table, type Cli } from '../cli.ts';

export interface TraceOptions {
  readonly tcp?: string;
  readonly udp?: string;
  readonly send?: true;
  readonly verbose?: true;
}

const marks = { passed: '✓', dropped: '✗', unreached: '·' } as const;

/** Prints the way of a packet. @returns 0 if it is delivered and a real one, if sent, has arrived; otherwise 1 */
export async function trace(
  cli: Cli,
  asked: { lab: string; from: string; to: string },
  options: TraceOptions,
): Promise<number> {
  const packet = packetOf(options);
  await needEngine(cli);
  const result = await cli.client.call(
    'network.trace',
    { ...asked, ...packet, send: options.send === true },
    cli.signal,
  );
  const { simulation, hops, headline, sent } = result;
  print(cli, 'trace', result, () => [
    ...(options.verbose && simulation !== null ? [`${simulation.node}$ ${simulation.command}`, simulation.output] : []),
    ...table(hops.map((hop) => [marks[hop.state], hop.name, kindOf(hop), hop.text])),
    `${headline} (simulated).`,
    ...(sent === null ? [] : [sent.text]),
    ...warningsOf(hops),
  ]);
  return result.delivered && (sent === null || sent.arrived === true) ? 0 : 1;
}

const kindOf = ({ kind, node }: Hop) => (node === null ? kind : `${kind} on ${node}`);

function packetOf({ tcp, udp }: TraceOptions): Pick<TraceInput, 'protocol' | 'port'> {
  const [protocol, text] = tcp === undefined ? (['udp', udp] as const) : (['tcp', tcp] as const);
  if (text === undefined) return { protocol: 'icmp' };
  const port = /^\d+$/.test(text) ? Number(text) : 0;
  if (port < 1 || port > 65_535)
    throw new LabError('input/invalid', `"${text}" is not a valid port.`, {
      field: protocol,
      fix: 'Use a number from 1 to 65535.',
    });
  return { protocol, port };
}

/** Prints the switches, routers and ports of a lab as a graph. */
export async function graph(cli: Cli, lab: string, format: string): Promise<void> {
  await needEngine(cli);
  const network = await cli.client.call('network.inspect', { lab }, cli.signal);
  if (!network.northbound.answers) note(cli, 'The Northbound has no quorum, so this may be out of date.');
  const drawn = graphOf(network);
  print(cli, 'graph', { ...drawn, network }, () => [format === 'mermaid' ? mermaidOf(drawn) : dotOf(drawn)]);
}
