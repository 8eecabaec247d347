import type { TunnelView } from '../../../../shared/model/lab-network.ts';
import type { LogicalNetwork } from '../../../../shared/network/network.ts';
import { findStoppingHop, type TraceHop, type PacketTrace } from '../../../../shared/network/trace.ts';
import { buildReplyProbe, checkReplyPassesNat, createReplyUncertaintyCheck, createNatReversal } from './reply.ts';
import { explainBlockedArp } from './arp.ts';
import { listTracedBackends, validateForcedBackendPath } from './backends.ts';
import { finaliseHops } from './draft.ts';
import { buildTraceHops } from './hops.ts';
import type { TraceProbe } from './probe.ts';
import { appendTraceRun, emulateGatewayDnat, simulatePacket, type OvnTrace, type SimulatedPath } from './simulate.ts';
import { parseRouterReply, parseUnparsedFlows, type DatapathTraversal } from './trace-output.ts';

/**
 * What ovn-trace and the state of the lab show about a packet and its reply. `hops` is the path of the packet, and
 * `answer` is that of the reply. `simulation` is the raw output of ovn-trace.
 */
export type PacketTraceResult = Pick<
  PacketTrace,
  'delivered' | 'verdict' | 'headline' | 'hops' | 'answer' | 'simulation' | 'rulesMayDiffer'
> & {
  /** The flows that the packet matched in each switch or router. */
  readonly traversals: readonly DatapathTraversal[];
};

/** The maximum number of a load balancer's backends that are traced. */
const maxBackends = 8;

/**
 * Traces a packet and its reply through the logical network, and judges whether they arrive. ovn-trace would pick a
 * load balancer's backend at random, so it is run once without forcing a backend, and then once for each backend. If
 * the backends have different verdicts, the overall verdict is `unknown`.
 * @param tunnels the state of the tunnels, or null to judge by the rules alone
 * @param probe the packet to trace
 */
export async function tracePacketAndReply(
  network: LogicalNetwork,
  tunnels: readonly TunnelView[] | null,
  probe: TraceProbe,
  ovnTrace: OvnTrace,
): Promise<PacketTraceResult> {
  const simulateForward = (runOvnTrace: OvnTrace) =>
    simulatePacket(network, probe, runOvnTrace, (...args) => emulateGatewayDnat(network, ...args));
  const unforcedPath = await simulateForward(ovnTrace);
  const backends = listTracedBackends(unforcedPath);
  const backendResults: (PacketTraceResult & { readonly backend: string })[] = [];
  for (const backend of backends.slice(0, maxBackends)) {
    const forcedPath = validateForcedBackendPath(
      unforcedPath,
      await simulateForward((traceArgs) => ovnTrace([`--lb-dst=${backend}`, ...traceArgs])),
    );
    // ovn-trace cannot be forced to a backend faithfully on this path, so the remaining backends are skipped.
    if (forcedPath === null) break;
    backendResults.push({ ...(await evaluateSimulatedPath(network, tunnels, probe, forcedPath, ovnTrace)), backend });
  }
  const workingResults = backendResults.filter(({ verdict }) => verdict === 'works');
  // Show the first backend that does not work, if there is one.
  const shownResult = backendResults.find(({ verdict }) => verdict !== 'works') ?? backendResults[0];
  // If no backend was traced on its own, the unforced path is the result.
  const { backend, ...result } = shownResult ?? {
    ...(await evaluateSimulatedPath(network, tunnels, probe, unforcedPath, ovnTrace)),
    backend: '',
  };
  // The unforced path also leads to one backend.
  const tracedCount = Math.max(backendResults.length, 1);
  const coverageNote =
    backendResults.length < backends.length ? ` (followed to ${tracedCount} of ${backends.length} backends)` : '';
  if (backendResults.every(({ verdict }) => verdict === result.verdict))
    return { ...result, headline: `${result.headline}${coverageNote}` };
  const headline = `Works for ${workingResults.length} of ${backendResults.length} backends${coverageNote}. For ${backend}: ${result.headline}`;
  return { ...result, verdict: 'unknown', headline };
}

/** Turns the simulated forward path into hops, traces the reply if the packet arrives, and judges both. */
async function evaluateSimulatedPath(
  network: LogicalNetwork,
  tunnels: readonly TunnelView[] | null,
  probe: TraceProbe,
  { traversals, simulation }: SimulatedPath,
  ovnTrace: OvnTrace,
): Promise<PacketTraceResult> {
  const unparsedFlows = parseUnparsedFlows(simulation?.output ?? '');
  // A packet that nothing drops may still never be sent, if an ACL drops the sender's ARP request. The hop of the
  // sender's switch is then marked as uncertain.
  const markBlockedArp = async (packet: TraceProbe, pathHops: readonly TraceHop[]) => {
    const isDelivered = findStoppingHop(pathHops) === undefined;
    const blockedArpText = isDelivered ? await explainBlockedArp(network, packet, ovnTrace) : null;
    if (blockedArpText === null) return pathHops;
    const senderSwitchIndex = 1;
    return finaliseHops(
      pathHops.map((hop, index) =>
        index === senderSwitchIndex
          ? { ...hop, text: blockedArpText, stopsPacket: 'maybe' }
          : { ...hop, stopsPacket: false },
      ),
    );
  };
  const hopsBeforeArpCheck = buildTraceHops(network, tunnels, probe, traversals, { unparsed: unparsedFlows });
  const hops = await markBlockedArp(probe, hopsBeforeArpCheck);
  const forwardPath = { probe, passages: traversals, hops };
  const replyProbe = findStoppingHop(hops) === undefined ? buildReplyProbe(network, forwardPath) : null;
  // A trace without the state of the tunnels goes by the rules alone, and also ignores the state of ports and gateways.
  const rulesOnlyHops = buildTraceHops(network, /* tunnels */ null, probe, traversals);
  const rulesMayDiffer = findStoppingHop(hopsBeforeArpCheck)?.text !== findStoppingHop(rulesOnlyHops)?.text;
  const buildResult = (replyHops: readonly TraceHop[]) => ({
    hops,
    answer: replyHops,
    traversals,
    rulesMayDiffer,
    ...deriveVerdict(probe, hops, replyHops, /* isRulesOnly */ tunnels === null),
  });
  if (replyProbe === null || simulation === null) return { ...buildResult([]), simulation };
  // If a router is pinged, the output already shows the reply's way through that router. If the reply is dropped, or
  // leaves by another port than the ping came in on, the trace ends there.
  const lastHop = hops.at(-1);
  const routerReply =
    lastHop?.kind === 'router' ? parseRouterReply(simulation.output, lastHop.inPort ?? '') : undefined;
  if (routerReply !== undefined && !routerReply.outputPorts.includes(routerReply.inPort)) {
    const isDroppedByRouter = routerReply.outputPorts.length === 0;
    const explainUncertainty = () => (isDroppedByRouter ? null : 'It sends its answer another way than the ping came');
    return {
      ...buildResult(
        buildTraceHops(network, tunnels, replyProbe, [routerReply], {
          unparsed: unparsedFlows,
          explainUncertainty,
        }),
      ),
      simulation,
    };
  }
  // Trace the reply from the receiver, with the NAT of the forward path undone.
  const replySimulation = await simulatePacket(network, replyProbe, ovnTrace, createNatReversal(network, forwardPath));
  const explainUncertainty = createReplyUncertaintyCheck(network, forwardPath, replySimulation.traversals);
  const replyHops = checkReplyPassesNat(
    network,
    forwardPath,
    buildTraceHops(network, tunnels, replyProbe, replySimulation.traversals, {
      unparsed: unparsedFlows,
      explainUncertainty,
    }),
  );
  return {
    ...buildResult(await markBlockedArp(replyProbe, replyHops)),
    simulation:
      replySimulation.simulation === null
        ? simulation
        : appendTraceRun(simulation, 'The answer', replySimulation.simulation),
  };
}

/** Derives the verdict and headline of a trace from where the packet and its reply stop. */
function deriveVerdict(
  { protocol }: TraceProbe,
  hops: readonly TraceHop[],
  replyHops: readonly TraceHop[],
  isRulesOnly: boolean,
): Pick<PacketTrace, 'delivered' | 'verdict' | 'headline'> {
  const stoppingHop = findStoppingHop(hops);
  const replyStoppingHop = findStoppingHop(replyHops);
  const lastHop = hops.at(-1);
  if (stoppingHop?.state === 'unknown')
    return { delivered: false, verdict: 'unknown', headline: `Not known beyond ${stoppingHop.name}` };
  if (stoppingHop !== undefined)
    return {
      delivered: false,
      verdict: 'fails',
      headline: `${isRulesOnly ? 'The rules drop it' : 'Dropped'} at ${stoppingHop.name}`,
    };
  const receiverText = lastHop?.kind === 'switch' ? `the ports of ${lastHop.name}` : lastHop?.name;
  const deliveredText = `${isRulesOnly ? 'The rules let it through' : 'Delivered'} to ${receiverText}`;
  if (replyStoppingHop === undefined) return { delivered: true, verdict: 'works', headline: deliveredText };
  const isReplyDropped = replyStoppingHop.state === 'dropped';
  const replyText = `${protocol === 'udp' ? 'an' : 'the'} answer is ${isReplyDropped ? 'dropped at' : 'not known beyond'} ${replyStoppingHop.name}`;
  // A lost reply does not fail a UDP trace, because much UDP traffic needs none.
  const replyVerdict = isReplyDropped ? 'fails' : 'unknown';
  return {
    delivered: true,
    verdict: protocol === 'udp' ? 'works' : replyVerdict,
    headline: `${deliveredText}, but ${replyText}`,
  };
}
