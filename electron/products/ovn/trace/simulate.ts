import { portsByName } from '../../../../shared/network/graph.ts';
import type { LogicalNetwork } from '../../../../shared/network/network.ts';
import type { Trace } from '../../../../shared/network/trace.ts';
import { contains, endpointOf } from '../../../lib/ip.ts';
import { toNextRouter } from './next-router.ts';
import { microflowOf, type Packet, type Probe } from './probe.ts';
import { readTrace, type MatchedFlow, type Passage } from './trace-output.ts';

type Simulation = NonNullable<Trace['simulation']>;

/** Runs ovn-trace with these arguments. */
export type OvnTrace = (words: readonly string[]) => Promise<Simulation>;

/** The way of a packet through the logical flows. Both are empty if a workload would not send it. */
export interface Simulated {
  readonly passages: readonly Passage[];
  readonly simulation: Simulation | null;
}

/**
 * A translation that ovn-trace does not make. The packet enters the router of the passage `at` again, as it is
 * afterwards.
 */
export interface Translation {
  readonly at: number;
  /** The flows that it has matched in that router so far. */
  readonly flows: readonly MatchedFlow[];
  readonly packet: Packet;
  /** Of the port by which it enters. */
  readonly mac: string;
  /** Why ovn-trace runs again. */
  readonly note: string;
}

/**
 * ovn-trace takes one `--ct` for each lookup in the connection tracker, and assumes an established connection when they
 * run out.
 */
const optionsFor = ({ isAnswer }: Packet) => [
  '--no-friendly-names',
  ...Array.from({ length: 16 }, () => `--ct=${isAnswer ? 'est,rpl' : 'new'}`),
];

/** The arguments of ovn-trace for a packet at its sender. Null if a workload would not send it. */
export const firstWords = (probe: Probe): readonly string[] | null =>
  'missing' in probe.next ? null : [...optionsFor(probe), microflowOf(probe, probe.from.port.name, probe.next.mac)];

/** How many routers may translate one packet in that way. It ends a loop between them. */
const mostRuns = 5;

/**
 * Follows a packet with ovn-trace.
 * @param translate finds the next translation that is missing in the passages so far
 */
export async function simulate(
  network: LogicalNetwork,
  probe: Probe,
  ovnTrace: OvnTrace,
  translate: (packet: Packet, passages: readonly Passage[]) => Translation | null,
): Promise<Simulated> {
  const words = firstWords(probe);
  if (words === null) return { passages: [], simulation: null };
  const options = optionsFor(probe);
  let packet: Packet = probe;
  let simulation = await ovnTrace(words);
  let passages = readTrace(simulation.output);
  for (let runs = 1; runs < mostRuns; runs += 1) {
    const onward = toNextRouter(network, packet, passages);
    if (onward !== null) {
      packet = onward.packet;
      const more = await ovnTrace([...options, microflowOf(packet, onward.inPort, onward.mac)]);
      passages = [...passages.with(-1, onward.passage), ...readTrace(more.output)];
      simulation = followedBy(simulation, onward.note, more);
      continue;
    }
    const rest = translate(packet, passages);
    const router = passages[rest?.at ?? -1];
    if (rest === null || router === undefined) break;
    packet = rest.packet;
    const more = await ovnTrace([...options, microflowOf(packet, router.inPort, rest.mac)]);
    const [again = router, ...later] = readTrace(more.output);
    passages = [...passages.slice(0, rest.at), { ...again, flows: [...rest.flows, ...again.flows] }, ...later];
    simulation = followedBy(simulation, rest.note, more);
  }
  return { passages, simulation };
}

/** The output of one run of ovn-trace, and below it that of the next. */
export const followedBy = (first: Simulation, note: string, next: Simulation): Simulation => ({
  ...first,
  output: `${first.output}\n# ${note}:\n$ ${next.command}\n${next.output}`,
});

/** The address that these flows have last given to the source of a packet by NAT. */
export const natSource = (flows: readonly MatchedFlow[]): string | undefined =>
  flows.flatMap(({ actions }) => /^ct_snat\w*\(([\da-f.:]+)[,)]/m.exec(actions)?.[1] ?? []).at(-1);

/**
 * ovn-trace 25.03 ends at the `ct_snat;` with which a gateway router looks at each packet for one of its NAT addresses,
 * although the real packet goes on to the load balancers and DNAT rules. This is that next stage. Null if the trace
 * ended elsewhere, or nothing translates the packet.
 */
export function inGatewayRouter(
  network: LogicalNetwork,
  sent: Packet,
  passages: readonly Passage[],
): Translation | null {
  const flows = passages.flatMap((passage) => passage.flows);
  const at = portsByName(network).get(passages.at(-1)?.inPort ?? '');
  const [, address] = /ip[46]\.dst == ([\da-f.:]+)/.exec(flows.at(-1)?.match ?? '') ?? [];
  if (flows.at(-1)?.stage !== 'lr_in_unsnat' || at?.kind !== 'router' || address === undefined) return null;
  const source = natSource(flows);
  const as = (to: string, actions: string) => {
    const { address: destination, port } = endpointOf(to);
    const match = `ip.dst == ${address} && ${sent.protocol}.dst == ${sent.port}`;
    const flow: MatchedFlow = { stage: 'lr_in_dnat', priority: 0, match, actions };
    return {
      at: passages.length - 1,
      flows: [...(passages.at(-1)?.flows ?? []), flow],
      note: 'ovn-trace stops here in a gateway router. Quorate goes on with the translated destination',
      mac: at.port.mac,
      packet: { ...sent, source: source ?? sent.source, destination, port: port ?? sent.port },
    };
  };
  for (const { id, protocol, vips } of network.loadBalancers)
    for (const { vip, backends } of at.owner.loadBalancers.includes(id) ? vips : []) {
      const { address: virtual, port } = endpointOf(vip);
      const fits = contains(virtual, address) && (port === null || (port === sent.port && protocol === sent.protocol));
      if (fits && backends[0] !== undefined) return as(backends[0], `ct_lb_mark(backends=${backends.join()});`);
    }
  const rule = at.owner.nat.find(({ type, externalIp }) => type !== 'snat' && contains(externalIp, address));
  return rule === undefined ? null : as(rule.logicalIp, `ct_dnat(${rule.logicalIp});`);
}
