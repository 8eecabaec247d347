import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeCommand, Step, StepOf } from '../../core/steps/step.ts';
import { commandsStep, nodeCommand, runConcurrently } from '../../core/recipes/commands.ts';
import { ovnInstalledCondition, getDemoPortName, buildWaitForPortCommand } from './workloads/demo-ports.ts';
import { withQuickArp } from './workloads/quick-arp.ts';
import type { OvnLab, OvnNodeAddresses } from './info.ts';

/** How long to wait for a packet. Delivery takes milliseconds, but a busy machine installs its flows late. */
const packetTimeoutSeconds = 30;

/**
 * The ping payload size that makes a packet of 1500 bytes. A workload fragments it at its MTU, so the ping fails if a
 * full-size packet does not fit the tunnel.
 */
const fullSizeArgs = ['-s', '1472'] as const;

/**
 * Plans the last step of a deploy, which sends a packet through a tunnel of each node. There are three cases:
 * - A single node has no tunnel, and gets no step.
 * - A new lab with demo workloads is tested with pings between the workloads.
 * - Any other lab is tested with the probe packets that the observer sends through the tunnels.
 * @param healthStep the step that waits for the lab to be healthy. If the lab is unhealthy again, that is reported
 *   instead of the missing packet.
 */
export function planPacketSteps(
  lab: OvnLab,
  nodes: readonly OvnNodeAddresses[],
  hasDemoWorkloads: boolean,
  healthStep: StepOf<'wait'>,
): readonly Step[] {
  const [first, ...others] = nodes;
  if (first === undefined || others.length === 0) return [];
  const isNewLab = lab.view === null;
  if (hasDemoWorkloads && isNewLab) return [buildPingStep(lab.request.name, first, others)];
  const script = others.flatMap((other) => listProbeCommands(first, other));
  const step = buildProbeStep('Send a packet through the tunnels', nodes, script);
  return [{ ...step, unmet: (view) => healthStep.unmet(view) ?? step.unmet(view) }];
}

/** Matches what `ping` and `ovs-vsctl` print when they time out. */
const timeoutPattern = /100% packet loss|Alarm clock/;

/**
 * Plans `healthStep` and {@link planPacketSteps} to run concurrently. On a slow machine, the lab can take longer to
 * form than the ping waits. So after a timeout, the commands of `healthStep` wait for the lab, and the failed command
 * is retried.
 */
export function planHealthAndPacketSteps(
  lab: OvnLab,
  nodes: readonly OvnNodeAddresses[],
  hasDemoWorkloads: boolean,
  healthStep: StepOf<'wait'>,
): readonly Step[] {
  const noRetry = null;
  const getCommandsBeforeRetry = (_command: NodeCommand, output: string) =>
    timeoutPattern.test(output) ? healthStep.exportedCommands : noRetry;
  const retryingSteps = planPacketSteps(lab, nodes, hasDemoWorkloads, healthStep).map((step) =>
    step.kind === 'commands' ? { ...step, prepareRetry: getCommandsBeforeRetry } : step,
  );
  return runConcurrently([healthStep, ...retryingSteps]);
}

/**
 * The last step of adding a node: waits until a packet has crossed a tunnel between that node and any other chassis.
 * @param peer the chassis that the command history shows as the sender. The wait itself accepts any chassis.
 */
export function planPacketStepAfterJoin(labNode: OvnNodeAddresses, peer: OvnNodeAddresses): StepOf<'wait'> {
  return buildProbeStep(
    `Send a packet through a tunnel of ${labNode.node}`,
    [labNode],
    listProbeCommands(peer, labNode),
  );
}

/**
 * A step that pings the demo workloads of the `others` from the demo workload of `from`. The workload of node N is
 * called `vmN` and has the address 10.0.0.N.
 */
function buildPingStep(lab: string, from: OvnNodeAddresses, others: readonly OvnNodeAddresses[]): Step {
  const port = getDemoPortName(from.node);
  const timeoutSeconds = Math.max(packetTimeoutSeconds, others.length * 3);
  // Open vSwitch drops the first packet in each direction while it resolves the tunnel's other end, so ping repeats at
  // a short interval.
  const buildPingCommand = ({ number }: OvnNodeAddresses) =>
    nodeCommand(
      from.node,
      'ping',
      '-q',
      ...fullSizeArgs,
      '-c',
      '1',
      '-i',
      '0.02',
      '-w',
      String(timeoutSeconds),
      '-I',
      port,
      `10.0.0.${number}`,
    );
  const chain = [
    buildWaitForPortCommand(from.node, timeoutSeconds),
    ...withQuickArp(from.node, port, timeoutSeconds, others.map(buildPingCommand)),
  ];
  return commandsStep('packet', 'Ping through the tunnels', [chain], {
    timeout: (2 * timeoutSeconds + 10) * 1000,
    explainFailure: (_output, { node, words: argv }) => {
      const lastArgument = argv.at(-1);
      const isPortWait = lastArgument === ovnInstalledCondition;
      if (isPortWait)
        return { message: `ovn-controller on ${node} did not install the flows of ${getDemoPortName(node)}.` };
      const to = others.find(({ number }) => lastArgument === `10.0.0.${number}`);
      if (to === undefined) return null;
      return {
        message: `No packet came back through the tunnel between ${from.node} and ${to.node}: ${port} cannot ping vm${to.number} with packets of full size.`,
        fix: `The network ${lab}-underlay must pass ARP, and UDP port 6081 up to its MTU. Home and \`quorate doctor\` show whether the firewall of this machine blocks it.`,
      };
    },
  });
}

/**
 * A step that waits until the observer's probe packets cross a tunnel of each node. A ping is unsuitable in a lab that
 * has been in use: the user may have added ACLs or moved the workload ports, and a failure would roll back the run.
 */
function buildProbeStep(
  title: string,
  nodes: readonly OvnNodeAddresses[],
  script: readonly NodeCommand[],
): StepOf<'wait'> {
  return {
    kind: 'wait',
    id: 'packet',
    title,
    timeout: Math.max(2 * packetTimeoutSeconds, nodes.length * 3) * 1000,
    unmet: (view) =>
      nodes.map(({ node }) => describeMissingPacket(view, node)).find((reason) => reason !== null) ?? null,
    exportedCommands: script,
  };
}

/**
 * Returns null if packets cross a tunnel of this node, or if no other chassis could respond. Otherwise returns a text
 * that says which packet is missing.
 */
function describeMissingPacket(view: LabView, node: string): string | null {
  if (view.tunnels.some(({ from, to, state }) => state === 'up' && (from === node || to === node))) return null;
  const chassis = new Set(view.logical.chassis.flatMap(({ name, hostname }) => [name, hostname]));
  const peers = view.nodes.filter(
    ({ name, state, cut }) => name !== node && state === 'running' && !cut && chassis.has(name),
  );
  // The list of chassis comes from the Southbound, so it only counts while that database responds.
  const isOnlyRunningChassis = peers.length === 0 && view.logical.sb.answers;
  if (isOnlyRunningChassis) return null;
  const peerText = peers.length === 1 ? peers[0]?.name : 'any other node';
  return `no packet has crossed the tunnel between ${node} and ${peerText}`;
}

/**
 * Returns the manual equivalent of the observer's probe: one end sends an empty frame into the tunnel, and the other
 * end waits until it has counted it.
 */
function listProbeCommands(from: OvnNodeAddresses, to: OvnNodeAddresses): readonly NodeCommand[] {
  // Runs `command` on `labNode` once its tunnel to `peer` exists, with the tunnel's OpenFlow port number in `$port`.
  const withTunnelPort = (labNode: OvnNodeAddresses, peer: OvnNodeAddresses, command: string) => {
    const findPortCommand = `ovs-vsctl --bare --columns=ofport find interface options:remote_ip=${peer.addressByRole.underlay} "ofport>0"`;
    const waitForPortCommand = `until port=$(${findPortCommand} | grep .); do sleep 0.1; done`;
    return nodeCommand(
      labNode.node,
      'timeout',
      String(packetTimeoutSeconds),
      'sh',
      '-ec',
      `${waitForPortCommand}; ${command}`,
    );
  };
  // An empty broadcast frame with the experimental EtherType 0x88b5.
  const sendFrameCommand = 'ovs-ofctl packet-out br-int controller output:$port ffffffffffff02000000000088b5';
  return [
    withTunnelPort(to, from, 'echo "tunnel port $port"'),
    withTunnelPort(from, to, `for i in 1 2 3 4 5; do ${sendFrameCommand}; sleep 0.1; done`),
    withTunnelPort(to, from, 'until ovs-ofctl dump-ports br-int $port | grep "rx pkts=[1-9]"; do sleep 0.1; done'),
  ];
}
