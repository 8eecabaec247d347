import { LabError } from '../../../shared/errors.ts';
import { dotOf, graphOf, mermaidOf } from '../../../shared/network/graph-text.ts';
import { stopOf, warningsOf, type Hop, type TraceInput } from '../../../shared/network/trace.ts';
import { needEngine, note, print, table, type Cli } from '../cli.ts';

/** The options of `quorate trace`. */
export interface TraceOptions {
  readonly tcp?: string;
  readonly udp?: string;
  readonly source?: string;
  readonly rules?: true;
  readonly send?: true;
  readonly verbose?: true;
}

const marks = { passed: '✓', dropped: '✗', unknown: '?', unreached: '·' } as const;

/**
 * Runs `quorate trace`: prints the path of a simulated packet through the lab's OVN network, and the path of the reply.
 * @returns the exit code: 0 if the path works and the real packet, if one was sent, has arrived; otherwise 1
 */
export async function trace(
  cli: Cli,
  endpoints: { lab: string; from: string; to: string },
  options: TraceOptions,
): Promise<number> {
  const packet = parsePacketOptions(options);
  await needEngine(cli);
  const result = await cli.client.call(
    'network.trace',
    {
      ...endpoints,
      ...packet,
      send: options.send === true,
      ...(options.rules && { rules: true }),
      ...(options.source !== undefined && { source: options.source }),
    },
    cli.signal,
  );
  const { simulation, hops, answer, headline, sent } = result;
  const formatHops = (path: readonly Hop[]) =>
    table(path.map((hop) => [marks[hop.state], hop.name, describeHopKind(hop), hop.text]));
  print(cli, 'trace', result, () => [
    ...(options.verbose && simulation !== null ? [`${simulation.node}$ ${simulation.command}`, simulation.output] : []),
    ...formatHops(hops),
    ...(answer.length === 0
      ? []
      : stopOf(answer) === undefined
        ? ['The answer gets back.']
        : ['The answer:', ...formatHops(answer)]),
    `${headline} (simulated).`,
    ...(sent === null ? [] : [sent.text]),
    ...warningsOf([...hops, ...answer]),
    ...(result.rulesMayDiffer ? ['`--rules` asks whether the rules would let it through.'] : []),
  ]);
  return result.verdict === 'works' && (sent === null || sent.arrived === true) ? 0 : 1;
}

const describeHopKind = ({ kind, node }: Hop) => (node === null ? kind : `${kind} on ${node}`);

function parsePacketOptions({ tcp, udp }: TraceOptions): Pick<TraceInput, 'protocol' | 'port'> {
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

/** Runs `quorate graph`: prints the logical switches, routers and ports of a lab as a DOT or Mermaid graph. */
export async function graph(cli: Cli, lab: string, format: string): Promise<void> {
  await needEngine(cli);
  const network = await cli.client.call('network.inspect', { lab }, cli.signal);
  if (!network.northbound.answers) note(cli, 'The Northbound has no quorum, so this may be out of date.');
  const drawn = graphOf(network);
  print(cli, 'graph', { ...drawn, network }, () => [format === 'mermaid' ? mermaidOf(drawn) : dotOf(drawn)]);
}
