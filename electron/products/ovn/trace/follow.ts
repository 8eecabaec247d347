import type { TunnelView } from '../../../../shared/model/lab-network.ts';
import type { LogicalNetwork } from '../../../../shared/network/network.ts';
import { stopOf, type Hop, type Trace } from '../../../../shared/network/trace.ts';
import { answerTo, checkedForNat, doubtsOf, undoingNat } from './answer.ts';
import { blockedArp } from './arp.ts';
import { backendsOf, faithful } from './backends.ts';
import { settled } from './draft.ts';
import { hopsOf } from './hops.ts';
import type { Probe } from './probe.ts';
import { followedBy, inGatewayRouter, simulate, type OvnTrace, type Simulated } from './simulate.ts';
import { readRouterAnswer, readUnparsed, type Passage } from './trace-output.ts';

/** What ovn-trace and the state of the lab say about a packet. */
export type Followed = Pick<
  Trace,
  'delivered' | 'verdict' | 'headline' | 'hops' | 'answer' | 'simulation' | 'rulesMayDiffer'
> & {
  readonly passages: readonly Passage[];
};

/** How many backends of a load balancer are followed. */
const mostBackends = 8;

/**
 * Follows a packet and its answer. ovn-trace would pick a backend at random, so each gets its own run.
 * @param tunnels null to ask only the rules
 */
export async function follow(
  network: LogicalNetwork,
  tunnels: readonly TunnelView[] | null,
  probe: Probe,
  ovnTrace: OvnTrace,
): Promise<Followed> {
  const wayThere = (run: OvnTrace) => simulate(network, probe, run, (...way) => inGatewayRouter(network, ...way));
  const first = await wayThere(ovnTrace);
  const backends = backendsOf(first);
  const ways: (Followed & { readonly backend: string })[] = [];
  for (const backend of backends.slice(0, mostBackends)) {
    const simulated = faithful(first, await wayThere((words) => ovnTrace([`--lb-dst=${backend}`, ...words])));
    if (simulated === null) break;
    ways.push({ ...(await judge(network, tunnels, probe, simulated, ovnTrace)), backend });
  }
  const working = ways.filter(({ verdict }) => verdict === 'works');
  const shown = ways.find(({ verdict }) => verdict !== 'works') ?? ways[0];
  const { backend, ...way } = shown ?? { ...(await judge(network, tunnels, probe, first, ovnTrace)), backend: '' };
  const part = ways.length < backends.length ? ` (followed to ${ways.length || 1} of ${backends.length} backends)` : '';
  if (ways.every(({ verdict }) => verdict === way.verdict)) return { ...way, headline: `${way.headline}${part}` };
  const headline = `Works for ${working.length} of ${ways.length} backends${part}. For ${backend}: ${way.headline}`;
  return { ...way, verdict: 'unknown', headline };
}

async function judge(
  network: LogicalNetwork,
  tunnels: readonly TunnelView[] | null,
  probe: Probe,
  { passages, simulation }: Simulated,
  ovnTrace: OvnTrace,
): Promise<Followed> {
  const unparsed = readUnparsed(simulation?.output ?? '');
  // What is dropped anyway stays so.
  const checkedForArp = async (packet: Probe, way: readonly Hop[]) => {
    const why = stopOf(way) === undefined ? await blockedArp(network, packet, ovnTrace) : null;
    if (why === null) return way;
    return settled(way.map((hop, at) => (at === 1 ? { ...hop, text: why, stops: 'maybe' } : { ...hop, stops: false })));
  };
  const traced = hopsOf(network, tunnels, probe, passages, { unparsed });
  const hops = await checkedForArp(probe, traced);
  const there = { probe, passages, hops };
  const reply = stopOf(hops) === undefined ? answerTo(network, there) : null;
  const rulesMayDiffer = stopOf(traced)?.text !== stopOf(hopsOf(network, null, probe, passages))?.text;
  const judged = (answer: readonly Hop[]) => ({
    hops,
    answer,
    passages,
    rulesMayDiffer,
    ...verdictOf(probe, hops, answer, tunnels === null),
  });
  if (reply === null || simulation === null) return { ...judged([]), simulation };
  const last = hops.at(-1);
  const own = last?.kind === 'router' ? readRouterAnswer(simulation.output, last.inPort ?? '') : undefined;
  if (own !== undefined && !own.outputs.includes(own.inPort)) {
    const doubt = () => (own.outputs.length === 0 ? null : 'It sends its answer another way than the ping came');
    return { ...judged(hopsOf(network, tunnels, reply, [own], { unparsed, doubt })), simulation };
  }
  const back = await simulate(network, reply, ovnTrace, undoingNat(network, there));
  const doubt = doubtsOf(network, there, back.passages);
  const answer = checkedForNat(network, there, hopsOf(network, tunnels, reply, back.passages, { unparsed, doubt }));
  return {
    ...judged(await checkedForArp(reply, answer)),
    simulation: back.simulation === null ? simulation : followedBy(simulation, 'The answer', back.simulation),
  };
}

function verdictOf(
  { protocol }: Probe,
  hops: readonly Hop[],
  answer: readonly Hop[],
  onlyRules: boolean,
): Pick<Trace, 'delivered' | 'verdict' | 'headline'> {
  const [stop, back, last] = [stopOf(hops), stopOf(answer), hops.at(-1)];
  if (stop?.state === 'unknown')
    return { delivered: false, verdict: 'unknown', headline: `Not known beyond ${stop.name}` };
  if (stop !== undefined)
    return {
      delivered: false,
      verdict: 'fails',
      headline: `${onlyRules ? 'The rules drop it' : 'Dropped'} at ${stop.name}`,
    };
  const to = last?.kind === 'switch' ? `the ports of ${last.name}` : last?.name;
  const there = `${onlyRules ? 'The rules let it through' : 'Delivered'} to ${to}`;
  if (back === undefined) return { delivered: true, verdict: 'works', headline: there };
  const isKnown = back.state === 'dropped';
  const what = `${protocol === 'udp' ? 'an' : 'the'} answer is ${isKnown ? 'dropped at' : 'not known beyond'} ${back.name}`;
  // Much UDP needs no answer.
  return {
    delivered: true,
    verdict: protocol === 'udp' ? 'works' : isKnown ? 'fails' : 'unknown',
    headline: `${there}, but ${what}`,
  };
}
