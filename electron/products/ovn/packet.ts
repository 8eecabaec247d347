import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeCommand, Step, StepOf } from '../../core/steps/step.ts';
import { commandsStep, on, together } from '../../core/recipes/commands.ts';
import { installed, portOf, waitForPort } from './workloads/demo-ports.ts';
import { withQuickArp } from './workloads/quick-arp.ts';
import type { OvnLab, OvnPlace } from './info.ts';

/** Seconds for a packet to arrive. It takes milliseconds, but a busy machine installs its flows late. */
const limit = 30;

/**
 * Data of a ping that makes a packet of 1500 bytes. A workload splits it at its MTU, so the ping fails if a full packet
 * does not fit the tunnel.
 */
const fullSize = ['-s', '1472'] as const;

/**
 * The last step of a deploy: a packet through a tunnel of each node. Empty for one node, which has no tunnel.
 * @param demo whether the nodes have workload ports
 * @param health the step that waited for the lab. If what it waited for is lost again, that explains a missing packet
 *   best.
 */
export function packetSteps(
  lab: OvnLab,
  places: readonly OvnPlace[],
  demo: boolean,
  health: StepOf<'wait'>,
): readonly Step[] {
  const [first, ...others] = places;
  if (first === undefined || others.length === 0) return [];
  if (demo && lab.view === null) return [pingStep(lab.request.name, first, others)];
  const script = others.flatMap((other) => probeCommands(first, other));
  const step = probeStep('Send a packet through the tunnels', places, script);
  return [{ ...step, unmet: (view) => health.unmet(view) ?? step.unmet(view) }];
}

/** What `ping` and `ovs-vsctl` print at their time limits. */
const timedOut = /100% packet loss|Alarm clock/;

/**
 * The step `health`, and {@link packetSteps} beside it. On a slow machine the lab can form later than the ping waits,
 * so the ping gets a second try.
 */
export function healthAndPacketSteps(
  lab: OvnLab,
  places: readonly OvnPlace[],
  demo: boolean,
  health: StepOf<'wait'>,
): readonly Step[] {
  const again = (_command: NodeCommand, output: string) => (timedOut.test(output) ? health.script : null);
  const packets = packetSteps(lab, places, demo, health);
  return together([health, ...packets.map((step) => (step.kind === 'commands' ? { ...step, again } : step))]);
}

/** The last step when a node is added: a packet between it and `peer`, or any other chassis. */
export function joinedPacketStep(place: OvnPlace, peer: OvnPlace): StepOf<'wait'> {
  return probeStep(`Send a packet through a tunnel of ${place.node}`, [place], probeCommands(peer, place));
}

function pingStep(lab: string, from: OvnPlace, others: readonly OvnPlace[]): Step {
  const port = portOf(from.node);
  const seconds = Math.max(limit, others.length * 3);
  // Open vSwitch drops the first packet in each direction while it looks up the other end, so ping repeats quickly.
  const ping = ({ number }: OvnPlace) =>
    on(
      from.node,
      'ping',
      '-q',
      ...fullSize,
      '-c',
      '1',
      '-i',
      '0.02',
      '-w',
      String(seconds),
      '-I',
      port,
      `10.0.0.${number}`,
    );
  const chain = [waitForPort(from.node, seconds), ...withQuickArp(from.node, port, seconds, others.map(ping))];
  return commandsStep('packet', 'Ping through the tunnels', [chain], {
    timeout: (2 * seconds + 10) * 1000,
    explain: (_output, { node, words }) => {
      if (words.at(-1) === installed)
        return { message: `ovn-controller on ${node} did not install the flows of ${portOf(node)}.` };
      const to = others.find(({ number }) => words.at(-1) === `10.0.0.${number}`);
      if (to === undefined) return null;
      return {
        message: `No packet came back through the tunnel between ${from.node} and ${to.node}: ${port} cannot ping vm${to.number} with packets of full size.`,
        fix: `The network ${lab}-underlay must pass ARP, and UDP port 6081 up to its MTU. Home and \`quorate doctor\` show whether the firewall of this machine blocks it.`,
      };
    },
  });
}

/**
 * Waits until the observer's own packets cross a tunnel of each node. A ping would not do in a lab that has been in
 * use: its user may have added ACLs or moved the workload ports, and a failure undoes the run.
 */
function probeStep(title: string, places: readonly OvnPlace[], script: readonly NodeCommand[]): StepOf<'wait'> {
  return {
    kind: 'wait',
    id: 'packet',
    title,
    timeout: Math.max(2 * limit, places.length * 3) * 1000,
    unmet: (view) => places.map(({ node }) => missingPacket(view, node)).find((words) => words !== null) ?? null,
    script,
  };
}

/** Null if packets cross a tunnel of this node, or if there is no other chassis that could answer. */
function missingPacket(view: LabView, node: string): string | null {
  if (view.tunnels.some(({ from, to, state }) => state === 'up' && (from === node || to === node))) return null;
  const chassis = new Set(view.logical.chassis.flatMap(({ name, hostname }) => [name, hostname]));
  const peers = view.nodes.filter(
    ({ name, state, cut }) => name !== node && state === 'running' && !cut && chassis.has(name),
  );
  if (peers.length === 0 && view.logical.sb.answers) return null;
  const names = peers.length === 1 ? peers[0]?.name : 'any other node';
  return `no packet has crossed the tunnel between ${node} and ${names}`;
}

/** The same by hand: one end sends an empty frame into the tunnel, and the other end has counted it. */
function probeCommands(from: OvnPlace, to: OvnPlace): readonly NodeCommand[] {
  const withPort = (place: OvnPlace, peer: OvnPlace, then: string) => {
    const find = `ovs-vsctl --bare --columns=ofport find interface options:remote_ip=${peer.address.underlay} "ofport>0"`;
    const wait = `until port=$(${find} | grep .); do sleep 0.1; done`;
    return on(place.node, 'timeout', String(limit), 'sh', '-ec', `${wait}; ${then}`);
  };
  const send = 'ovs-ofctl packet-out br-int controller output:$port ffffffffffff02000000000088b5';
  return [
    withPort(to, from, 'echo "tunnel port $port"'),
    withPort(from, to, `for i in 1 2 3 4 5; do ${send}; sleep 0.1; done`),
    withPort(to, from, 'until ovs-ofctl dump-ports br-int $port | grep "rx pkts=[1-9]"; do sleep 0.1; done'),
  ];
}
