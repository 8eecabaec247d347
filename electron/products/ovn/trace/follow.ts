import type { TunnelView } from '../../../../shared/model/lab-network.ts';
import type { LogicalNetwork } from '../../../../shared/network/network.ts';
import { findStoppingHop, type TraceHop, type PacketTrace } from '../../../../shared/network/trace.ts';
import { buildReplyProbe, checkReplyPassesNat, createReplyUncertaintyCheck, createNatReversal } from './reply.ts';
import { explainBlockedArp } from './arp.ts';
import { listTracedBackends, validateForcedBackendRun } from './backends.ts';
import { finaliseHops } from './draft.ts';
import { buildTraceHops } from './hops.ts';
import type { TraceProbe } from './probe.ts';
import { appendTraceRun, emulateGatewayDnat, simulatePacket, type OvnTrace, type SimulatedPath } from './simulate.ts';
import { parseRouterReply, parseUnparsedFlows, type DatapathTraversal } from './trace-output.ts';

/** What ovn-trace and the state of the lab show about a packet and its reply. */
export type PacketTraceResult = Pick<
  PacketTrace,
  'delivered' | 'verdict' | 'headline' | 'hops' | 'answer' | 'simulation' | 'rulesMayDiffer'
> & {
  readonly passages: readonly DatapathTraversal[];
};

/** The maximum number of a load balancer's backends that are traced. */
const maxBackends = 8;

/**
 * Traces a packet and its reply through the logical network, and judges whether they arrive. ovn-trace would pick a
 * load balancer's backend at random, so each backend gets its own run.
 * @param tunnels the state of the tunnels, or null to judge by the rules alone
 */
export async function tracePacketAndReply(
  network: LogicalNetwork,
  tunnels: readonly TunnelView[] | null,
  probe: TraceProbe,
  ovnTrace: OvnTrace,
): Promise<PacketTraceResult> {
  const simulateForward = (run: OvnTrace) =>
    simulatePacket(network, probe, run, (...args) => emulateGatewayDnat(network, ...args));
  const first = await simulateForward(ovnTrace);
  const backends = listTracedBackends(first);
  const backendResults: (PacketTraceResult & { readonly backend: string })[] = [];
  for (const backend of backends.slice(0, maxBackends)) {
    const simulated = validateForcedBackendRun(
      first,
      await simulateForward((traceArgs) => ovnTrace([`--lb-dst=${backend}`, ...traceArgs])),
    );
    if (simulated === null) break;
    backendResults.push({ ...(await judge(network, tunnels, probe, simulated, ovnTrace)), backend });
  }
  const working = backendResults.filter(({ verdict }) => verdict === 'works');
  // Show the first backend that does not work, if there is one.
  const shown = backendResults.find(({ verdict }) => verdict !== 'works') ?? backendResults[0];
  const { backend, ...result } = shown ?? { ...(await judge(network, tunnels, probe, first, ovnTrace)), backend: '' };
  const coverageNote =
    backendResults.length < backends.length
      ? ` (followed to ${backendResults.length || 1} of ${backends.length} backends)`
      : '';
  if (backendResults.every(({ verdict }) => verdict === result.verdict))
    return { ...result, headline: `${result.headline}${coverageNote}` };
  const headline = `Works for ${working.length} of ${backendResults.length} backends${coverageNote}. For ${backend}: ${result.headline}`;
  return { ...result, verdict: 'unknown', headline };
}

/** Turns the simulated forward path into hops, traces the reply if the packet arrives, and judges both. */
async function judge(
  network: LogicalNetwork,
  tunnels: readonly TunnelView[] | null,
  probe: TraceProbe,
  { passages, simulation }: SimulatedPath,
  ovnTrace: OvnTrace,
): Promise<PacketTraceResult> {
  const unparsed = parseUnparsedFlows(simulation?.output ?? '');
  // ARP is only checked for a packet that is not dropped anyway.
  const checkedForArp = async (packet: TraceProbe, pathHops: readonly TraceHop[]) => {
    const why = findStoppingHop(pathHops) === undefined ? await explainBlockedArp(network, packet, ovnTrace) : null;
    if (why === null) return pathHops;
    return finaliseHops(
      pathHops.map((hop, at) => (at === 1 ? { ...hop, text: why, stops: 'maybe' } : { ...hop, stops: false })),
    );
  };
  const traced = buildTraceHops(network, tunnels, probe, passages, { unparsed });
  const hops = await checkedForArp(probe, traced);
  const forwardPath = { probe, passages, hops };
  const reply = findStoppingHop(hops) === undefined ? buildReplyProbe(network, forwardPath) : null;
  const rulesMayDiffer =
    findStoppingHop(traced)?.text !== findStoppingHop(buildTraceHops(network, null, probe, passages))?.text;
  const judged = (answer: readonly TraceHop[]) => ({
    hops,
    answer,
    passages,
    rulesMayDiffer,
    ...judgeOutcome(probe, hops, answer, tunnels === null),
  });
  if (reply === null || simulation === null) return { ...judged([]), simulation };
  const last = hops.at(-1);
  const routerReply = last?.kind === 'router' ? parseRouterReply(simulation.output, last.inPort ?? '') : undefined;
  if (routerReply !== undefined && !routerReply.outputs.includes(routerReply.inPort)) {
    const doubt = () =>
      routerReply.outputs.length === 0 ? null : 'It sends its answer another way than the ping came';
    return { ...judged(buildTraceHops(network, tunnels, reply, [routerReply], { unparsed, doubt })), simulation };
  }
  const replySimulation = await simulatePacket(network, reply, ovnTrace, createNatReversal(network, forwardPath));
  const doubt = createReplyUncertaintyCheck(network, forwardPath, replySimulation.passages);
  const answer = checkReplyPassesNat(
    network,
    forwardPath,
    buildTraceHops(network, tunnels, reply, replySimulation.passages, { unparsed, doubt }),
  );
  return {
    ...judged(await checkedForArp(reply, answer)),
    simulation:
      replySimulation.simulation === null
        ? simulation
        : appendTraceRun(simulation, 'The answer', replySimulation.simulation),
  };
}

/** Derives the verdict and headline of a trace from where the packet and its reply stop. */
function judgeOutcome(
  { protocol }: TraceProbe,
  hops: readonly TraceHop[],
  answer: readonly TraceHop[],
  onlyRules: boolean,
): Pick<PacketTrace, 'delivered' | 'verdict' | 'headline'> {
  const [stop, replyStop, last] = [findStoppingHop(hops), findStoppingHop(answer), hops.at(-1)];
  if (stop?.state === 'unknown')
    return { delivered: false, verdict: 'unknown', headline: `Not known beyond ${stop.name}` };
  if (stop !== undefined)
    return {
      delivered: false,
      verdict: 'fails',
      headline: `${onlyRules ? 'The rules drop it' : 'Dropped'} at ${stop.name}`,
    };
  const to = last?.kind === 'switch' ? `the ports of ${last.name}` : last?.name;
  const deliveredText = `${onlyRules ? 'The rules let it through' : 'Delivered'} to ${to}`;
  if (replyStop === undefined) return { delivered: true, verdict: 'works', headline: deliveredText };
  const isKnown = replyStop.state === 'dropped';
  const replyText = `${protocol === 'udp' ? 'an' : 'the'} answer is ${isKnown ? 'dropped at' : 'not known beyond'} ${replyStop.name}`;
  // A lost reply does not fail a UDP trace, because much UDP traffic needs none.
  return {
    delivered: true,
    verdict: protocol === 'udp' ? 'works' : isKnown ? 'fails' : 'unknown',
    headline: `${deliveredText}, but ${replyText}`,
  };
}
