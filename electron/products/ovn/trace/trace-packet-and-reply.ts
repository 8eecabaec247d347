import type { TunnelView } from '../../../../shared/model/lab-network.ts';
import type { LogicalNetwork } from '../../../../shared/network/network.ts';
import { findStoppingHop, type TraceHop, type PacketTrace } from '../../../../shared/network/trace.ts';
import {
  buildReplyProbe,
  checkReplyPassesNat,
  createReplyUncertaintyCheck,
  createNatReversal,
  type ForwardPath,
} from './reply.ts';
import { explainBlockedArp } from './arp.ts';
import { listTracedBackends, validateForcedBackendPath } from './backends.ts';
import { finaliseHops } from './draft.ts';
import { buildTraceHops } from './hops.ts';
import type { TraceProbe } from './probe.ts';
import { appendTraceRun, emulateGatewayDnat, simulatePacket, type OvnTrace, type SimulatedPath } from './simulate.ts';
import { parseRouterReply, parseUnparsedFlows, type DatapathTraversal, type UnparsedFlow } from './trace-output.ts';

/**
 * What ovn-trace and the state of the lab show about a packet and its reply. `hops` is the path of the packet, and
 * `answer` is that of the reply. `simulation` is the raw output of ovn-trace. `rulesMayDiffer` says that the packet
 * might get further if only the logical rules counted, e.g. because it has stopped at a port that is not bound.
 */
export type PacketTraceResult = Pick<
  PacketTrace,
  'delivered' | 'verdict' | 'headline' | 'hops' | 'answer' | 'simulation' | 'rulesMayDiffer'
> & {
  /** The packet's way through each switch or router, with the logical flows that it matched there. */
  readonly traversals: readonly DatapathTraversal[];
};

/** The maximum number of a load balancer's backends that are traced. */
const maxBackends = 8;

/**
 * Traces a packet and its reply through the logical network, and judges whether they arrive. ovn-trace picks a load
 * balancer's backend at random. So a first, *unforced* run finds the backends, and one more run is *forced* to each of
 * them. If the backends have different verdicts, the overall verdict is `unknown`.
 * @param tunnels the state of the tunnels. With null, the whole state of the lab is ignored, and only the rules count
 * @param probe the packet to trace
 */
export async function tracePacketAndReply(
  network: LogicalNetwork,
  tunnels: readonly TunnelView[] | null,
  probe: TraceProbe,
  ovnTrace: OvnTrace,
): Promise<PacketTraceResult> {
  // ovn-trace stops before the DNAT stage of a gateway router, so that stage is emulated.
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
    // Forcing a backend has distorted the path, e.g. other ACLs now match. So the remaining backends are skipped too.
    if (forcedPath === null) break;
    backendResults.push({ ...(await evaluateSimulatedPath(network, tunnels, probe, forcedPath, ovnTrace)), backend });
  }
  const coverageNote = describeCoverage(backendResults.length, backends.length);
  // Show the first backend that does not work, if there is one.
  const shownResult = backendResults.find(({ verdict }) => verdict !== 'works') ?? backendResults[0];
  if (shownResult === undefined) {
    // The path has no load balancer, or no backend could be forced.
    const unforcedResult = await evaluateSimulatedPath(network, tunnels, probe, unforcedPath, ovnTrace);
    return { ...unforcedResult, headline: `${unforcedResult.headline}${coverageNote}` };
  }
  const { backend, ...result } = shownResult;
  if (backendResults.every(({ verdict }) => verdict === result.verdict))
    return { ...result, headline: `${result.headline}${coverageNote}` };
  const workingResults = backendResults.filter(({ verdict }) => verdict === 'works');
  const headline = `Works for ${workingResults.length} of ${backendResults.length} backends${coverageNote}. For ${backend}: ${result.headline}`;
  return { ...result, verdict: 'unknown', headline };
}

/** Returns a note for the headline if some backends were not traced, and otherwise an empty text. */
function describeCoverage(forcedCount: number, backendCount: number): string {
  // Even if no backend was forced, the unforced path leads to one.
  const tracedCount = Math.max(forcedCount, 1);
  return forcedCount < backendCount ? ` (followed to ${tracedCount} of ${backendCount} backends)` : '';
}

/** Turns the simulated forward path into hops, traces the reply if the packet arrives, and judges both. */
async function evaluateSimulatedPath(
  network: LogicalNetwork,
  tunnels: readonly TunnelView[] | null,
  probe: TraceProbe,
  { traversals, simulation }: SimulatedPath,
  ovnTrace: OvnTrace,
): Promise<PacketTraceResult> {
  // ovn-trace ignores the flows that it cannot parse. Each hop lists the rules that this affects.
  const unparsedFlows = parseUnparsedFlows(simulation?.output ?? '');
  const hopsBeforeArpCheck = buildTraceHops(network, tunnels, probe, traversals, { unparsed: unparsedFlows });
  const hops = await markBlockedArp(network, probe, hopsBeforeArpCheck, ovnTrace);
  const forwardPath = { probe, traversals, hops };
  const isDelivered = findStoppingHop(hops) === undefined;
  const replyProbe = isDelivered ? buildReplyProbe(network, forwardPath) : null;
  // Without the state of the lab, would the packet stop somewhere else?
  const rulesOnlyHops = buildTraceHops(network, /* tunnels */ null, probe, traversals);
  const rulesMayDiffer = findStoppingHop(hopsBeforeArpCheck)?.text !== findStoppingHop(rulesOnlyHops)?.text;
  const buildResult = (replyHops: readonly TraceHop[]) => ({
    hops,
    answer: replyHops,
    traversals,
    rulesMayDiffer,
    ...deriveVerdict(probe, hops, replyHops, /* isRulesOnly */ tunnels === null),
  });
  // There is no reply if the packet is not sent, does not arrive, or has no single receiver.
  if (replyProbe === null || simulation === null) return { ...buildResult([]), simulation };
  const replyContext: ReplyContext = { network, tunnels, forwardPath, replyProbe, unparsedFlows };
  const hopsEndingInRouter = findReplyEndingInRouter(replyContext, simulation.output);
  if (hopsEndingInRouter !== null) return { ...buildResult(hopsEndingInRouter), simulation };
  const reply = await traceReply(replyContext, ovnTrace);
  return {
    ...buildResult(reply.hops),
    simulation: reply.simulation === null ? simulation : appendTraceRun(simulation, 'The answer', reply.simulation),
  };
}

/** What is needed to follow the reply to a delivered packet. */
interface ReplyContext {
  readonly network: LogicalNetwork;
  readonly tunnels: readonly TunnelView[] | null;
  readonly forwardPath: ForwardPath;
  /** The packet that the receiver sends back. */
  readonly replyProbe: TraceProbe;
  readonly unparsedFlows: readonly UnparsedFlow[];
}

/**
 * Returns the hops of a pinged router's reply if its trace ends in that router: the router drops it, or sends it out by
 * another port than the ping came in on. Otherwise returns null. This needs no further run of ovn-trace, because the
 * output for the ping already shows the reply's way through the router.
 */
function findReplyEndingInRouter(
  { network, tunnels, forwardPath, replyProbe, unparsedFlows }: ReplyContext,
  forwardOutput: string,
): readonly TraceHop[] | null {
  const lastHop = forwardPath.hops.at(-1);
  const routerReply = lastHop?.kind === 'router' ? parseRouterReply(forwardOutput, lastHop.inPort ?? '') : undefined;
  if (routerReply === undefined || routerReply.outputPorts.includes(routerReply.inPort)) return null;
  const isDroppedByRouter = routerReply.outputPorts.length === 0;
  const explainUncertainty = () => (isDroppedByRouter ? null : 'It sends its answer another way than the ping came');
  return buildTraceHops(network, tunnels, replyProbe, [routerReply], { unparsed: unparsedFlows, explainUncertainty });
}

/**
 * Runs ovn-trace for the reply, starting at the receiver. ovn-trace knows nothing of the forward path. So that path's
 * NAT is undone here, and hops that depend on connection tracking can be uncertain.
 */
async function traceReply(
  { network, tunnels, forwardPath, replyProbe, unparsedFlows }: ReplyContext,
  ovnTrace: OvnTrace,
): Promise<Pick<PacketTrace, 'hops' | 'simulation'>> {
  const { traversals, simulation } = await simulatePacket(
    network,
    replyProbe,
    ovnTrace,
    createNatReversal(network, forwardPath),
  );
  const explainUncertainty = createReplyUncertaintyCheck(network, forwardPath, traversals);
  const hopsBeforeArpCheck = checkReplyPassesNat(
    network,
    forwardPath,
    buildTraceHops(network, tunnels, replyProbe, traversals, { unparsed: unparsedFlows, explainUncertainty }),
  );
  return { hops: await markBlockedArp(network, replyProbe, hopsBeforeArpCheck, ovnTrace), simulation };
}

/**
 * Marks the hop of the sender's switch as uncertain if an ACL drops the sender's ARP request. A packet that nothing
 * drops may then still never be sent. Any other path is returned unchanged.
 */
async function markBlockedArp(
  network: LogicalNetwork,
  probe: TraceProbe,
  hops: readonly TraceHop[],
  ovnTrace: OvnTrace,
): Promise<readonly TraceHop[]> {
  const isDelivered = findStoppingHop(hops) === undefined;
  const blockedArpText = isDelivered ? await explainBlockedArp(network, probe, ovnTrace) : null;
  if (blockedArpText === null) return hops;
  // The first hop is the sender itself.
  const senderSwitchIndex = 1;
  // `finaliseHops` turns `stopsPacket` into each hop's state, and marks the hops after a stop as not reached.
  return finaliseHops(
    hops.map((hop, index) =>
      index === senderSwitchIndex
        ? { ...hop, text: blockedArpText, stopsPacket: 'maybe' }
        : { ...hop, stopsPacket: false },
    ),
  );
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
