import { portsByName } from '../../../../shared/network/graph.ts';
import type { LogicalNetwork } from '../../../../shared/network/network.ts';
import type { Trace } from '../../../../shared/network/trace.ts';
import { contains, endpointOf } from '../../../lib/ip.ts';
import { microflowOf, type Packet, type Probe } from './probe.ts';
import { readTrace, type MatchedFlow, type Passage } from './trace-output.ts';

type Simulation = NonNullable<Trace['simulation']>;

/** ovn-trace takes one `--ct` for each lookup in the connection tracker, and assumes an established connection when they run out. */
const options = ['--no-friendly-names', ...Array.from({ length: 16 }, () => '--ct=new')];

/** How many gateway routers may translate the destination of one packet. It ends a loop between them. */
const mostRuns = 5;

/**
 * Follows a packet with ovn-trace.
 * @param ovnTrace runs it with these arguments
 */
export async function simulate(
  network: LogicalNetwork,
  probe: Probe,
  ovnTrace: (words: readonly string[]) => Promise<Simulation>,
): Promise<{ readonly passages: readonly Passage[]; readonly simulation: Simulation | null }> {
  if ('missing' in probe.next) return { passages: [], simulation: null };
  let packet: Packet = probe;
  let simulation = await ovnTrace([...options, microflowOf(packet, probe.from.port.name, probe.next.mac)]);
  let passages = readTrace(simulation.output);
  for (let runs = 1; runs < mostRuns; runs += 1) {
    const last = passages.at(-1);
    const rest = translated(network, packet, passages);
    if (last === undefined || rest === null) break;
    packet = rest.packet;
    const more = await ovnTrace([...options, microflowOf(packet, last.inPort, rest.mac)]);
    const [again = last, ...later] = readTrace(more.output);
    passages = [...passages.slice(0, -1), { ...again, flows: [...last.flows, rest.flow, ...again.flows] }, ...later];
    const note = `# ovn-trace stops here in a gateway router. Quorate goes on with the translated destination:\n$ ${more.command}`;
    simulation = { ...simulation, output: `${simulation.output}\n${note}\n${more.output}` };
  }
  return { passages, simulation };
}

/**
 * ovn-trace 25.03 ends at the `ct_snat;` with which a gateway router looks at each packet for one of its NAT addresses, although the real packet
 * goes on to the load balancers and DNAT rules. This is that next stage. Null if the trace ended elsewhere, or nothing translates the packet.
 */
function translated(network: LogicalNetwork, sent: Packet, passages: readonly Passage[]) {
  const flows = passages.flatMap((passage) => passage.flows);
  const at = portsByName(network).get(passages.at(-1)?.inPort ?? '');
  const [, address] = /ip[46]\.dst == ([\da-f.:]+)/.exec(flows.at(-1)?.match ?? '') ?? [];
  if (flows.at(-1)?.stage !== 'lr_in_unsnat' || at?.kind !== 'router' || address === undefined) return null;
  const source = flows.flatMap(({ actions }) => /^ct_snat\w*\(([\da-f.:]+)[,)]/m.exec(actions)?.[1] ?? []).at(-1);
  const as = (to: string, actions: string) => {
    const { address: destination, port } = endpointOf(to);
    const match = `ip.dst == ${address} && ${sent.protocol}.dst == ${sent.port}`;
    const flow: MatchedFlow = { stage: 'lr_in_dnat', priority: 0, match, actions };
    return {
      flow,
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
