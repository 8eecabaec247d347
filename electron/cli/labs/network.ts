import { LabError } from '../../../shared/errors.ts';
import { renderDot, buildNetworkGraph, renderMermaid } from '../../../shared/network/graph-text.ts';
import { findStoppingHop, listTraceWarnings, type TraceHop, type TraceInput } from '../../../shared/network/trace.ts';
import { requireEngine, printNote, printResult, formatTable, type CliContext } from '../cli.ts';

/** The options of `quorate trace`. */
export interface TraceOptions {
  readonly tcp?: string;
  readonly udp?: string;
  readonly source?: string;
  readonly rules?: true;
  /** Also sends a real packet. */
  readonly send?: true;
  readonly verbose?: true;
}

const hopStateSymbols = { passed: '✓', dropped: '✗', unknown: '?', unreached: '·' } as const;

/**
 * Runs `quorate trace`: prints the path of a simulated packet through the lab's OVN network, and the path of the reply.
 * @returns the exit code: 0 if the path works and the real packet, if one was sent, has arrived; otherwise 1
 */
export async function runTraceCommand(
  cli: CliContext,
  endpoints: { lab: string; from: string; to: string },
  options: TraceOptions,
): Promise<number> {
  const packet = parsePacketOptions(options);
  await requireEngine(cli);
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
  const { simulation, hops, answer: replyHops, headline, sent: realPacket } = result;
  const formatHops = (path: readonly TraceHop[]) =>
    formatTable(path.map((hop) => [hopStateSymbols[hop.state], hop.name, describeHopKind(hop), hop.text]));
  const formatReply = () => {
    if (replyHops.length === 0) return [];
    const doesReplyArrive = findStoppingHop(replyHops) === undefined;
    if (doesReplyArrive) return ['The answer gets back.'];
    return ['The answer:', ...formatHops(replyHops)];
  };
  printResult(cli, 'trace', result, () => [
    ...(options.verbose && simulation !== null ? [`${simulation.node}$ ${simulation.command}`, simulation.output] : []),
    ...formatHops(hops),
    ...formatReply(),
    `${headline} (simulated).`,
    ...(realPacket === null ? [] : [realPacket.text]),
    ...listTraceWarnings([...hops, ...replyHops]),
    ...(result.rulesMayDiffer ? ['`--rules` checks whether the rules would let it through.'] : []),
  ]);
  const isRealPacketLost = realPacket !== null && realPacket.arrived !== true;
  return result.verdict === 'works' && !isRealPacketLost ? 0 : 1;
}

const describeHopKind = ({ kind, node }: TraceHop) => (node === null ? kind : `${kind} on ${node}`);

/** Returns the protocol and port of `--tcp` or `--udp`. Without either option, the packet is a ping. */
function parsePacketOptions({ tcp, udp }: TraceOptions): Pick<TraceInput, 'protocol' | 'port'> {
  const [protocol, portText] = tcp === undefined ? (['udp', udp] as const) : (['tcp', tcp] as const);
  if (portText === undefined) return { protocol: 'icmp' };
  const port = Number(portText);
  const isValidPort = /^\d+$/.test(portText) && port >= 1 && port <= 65_535;
  if (!isValidPort)
    throw new LabError('input/invalid', `"${portText}" is not a valid port.`, {
      field: protocol,
      fix: 'Use a number from 1 to 65535.',
    });
  return { protocol, port };
}

/** Runs `quorate graph`: prints the logical switches, routers and ports of a lab as a DOT or Mermaid graph. */
export async function runGraphCommand(cli: CliContext, lab: string, format: string): Promise<void> {
  await requireEngine(cli);
  const network = await cli.client.call('network.inspect', { lab }, cli.signal);
  if (!network.northbound.answers) printNote(cli, 'The Northbound has no quorum, so this may be out of date.');
  const graph = buildNetworkGraph(network);
  printResult(cli, 'graph', { ...graph, network }, () => [
    format === 'mermaid' ? renderMermaid(graph) : renderDot(graph),
  ]);
}
