import type { EntityView } from '../../../shared/model/entity.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { shellProbe } from '../../core/recipes/by-hand.ts';
import { commandsStep, nodeCommand, withOwnTimeout } from '../../core/recipes/commands.ts';
import { getNodeAddresses } from '../../core/recipes/lab-objects.ts';
import type { LabContext } from '../../core/recipes/lab.ts';
import { guided, onlyByProbe, type GuideStep } from '../../core/steps/guide.ts';
import type { NodeCommand, Step, StepOf } from '../../core/steps/step.ts';
import { isDatabaseLocked } from '../lxd/commands.ts';
import { getMemberName } from '../lxd/members.ts';
import { toOvnSubnets } from '../ovn/info.ts';
import { formatClientAddress, raftDatabases } from '../ovn/raft/commands.ts';
import { withObservedAddresses } from '../ovn/raft/observed-addresses.ts';
import { listNetworks } from './observe/objects.ts';
import { connectUplinkArgv, defaultNetwork, uplink } from './uplink.ts';
import { northboundKey } from '../lxd/observe/cluster-config.ts';
import { formatCommandLine } from '../../core/steps/command-line.ts';

/** Builds a command of Incus's client from a line whose words have no spaces. */
export const incusCommand = (node: string, line: string): NodeCommand => nodeCommand(node, 'incus', ...line.split(' '));

/** Builds the step that connects nodes to the uplink. @param getResult the result of each node's other guided steps */
export function connectUplinkStep(
  nodes: readonly string[],
  getResult: (node: string) => Pick<GuideStep, 'id' | 'result' | 'subject'>,
): StepOf<'commands'> {
  const buildChain = (node: string) => [
    withOwnTimeout(nodeCommand(node, 'wait-for', '/sys/class/net/br-phy')),
    ...guided(
      {
        ...getResult(node),
        title: `Connect ${node} to the uplink`,
        explanation: `The spare interface provider becomes the port of a bridge, through which ${node} can be a gateway.`,
        probe: nodeCommand(node, 'ovs-vsctl', '--timeout=2', 'iface-to-br', 'provider'),
        isDone: onlyByProbe,
      },
      [nodeCommand(node, ...connectUplinkArgv)],
    ),
  ];
  return commandsStep(`uplink:${nodes.join()}`, 'Connect the uplink', nodes.map(buildChain));
}

/** Builds the command that tells Incus that the Northbound's servers are on these nodes. */
export function buildNorthboundCommand(
  { subnets, view }: LabContext,
  peer: string,
  servers: readonly string[],
): NodeCommand {
  const addresses = raftDatabases
    .filter(({ id }) => id === 'nb')
    .flatMap((database) =>
      servers.map((node) =>
        formatClientAddress(
          database,
          withObservedAddresses(view, getNodeAddresses(node, toOvnSubnets(subnets))),
          'tcp',
        ),
      ),
    );
  return incusCommand(peer, `config set ${northboundKey}=${addresses.join(',')}`);
}

/** Without a terminal, `incus network create` reads YAML from its input, and so would hang in a user's script. */
const withoutInput = (command: NodeCommand): NodeCommand =>
  command.words[2] === 'create' ? { ...command, byHand: () => `${formatCommandLine(command)} </dev/null` } : command;

const findNetwork = (view: LabView | null, type: 'physical' | 'ovn'): EntityView | undefined =>
  listNetworks(view?.entities).find((network) => network.type === type)?.entity;

const isCreated = (network: EntityView | undefined) => network?.state === 'Created';

/**
 * Plans the uplink and the OVN network, as "How to set up OVN with Incus" does for a cluster. What exists is left out,
 * unless the user types the steps, whose list must stay whole.
 */
export function planNetworkSteps(lab: LabContext, nodes: readonly string[]): readonly Step[] {
  const [peer = ''] = nodes;
  const currentView = lab.byHand?.view ?? lab.view;
  const uplinkName = findNetwork(currentView, 'physical')?.name ?? uplink.name;
  const networkName = findNetwork(currentView, 'ovn')?.name ?? defaultNetwork.name;
  const step = (guide: Omit<GuideStep, 'result' | 'subject'>, command: NodeCommand) =>
    lab.view !== null && guide.isDone?.(lab.view, () => false) === true
      ? []
      : guided({ ...guide, result: 'Create the OVN network', subject: peer }, [withoutInput(command)]);
  const hasNic = `incus profile device show default | grep -q 'type: nic'`;
  const addNic = incusCommand(peer, `profile device add default eth0 nic network=${networkName} name=eth0`);
  const chain = [
    ...step(
      {
        id: 'northbound',
        title: 'Tell Incus where OVN is',
        explanation: 'Incus writes its networks into the Northbound, and tries the servers of this list.',
        isDone: ({ config }) => config?.[northboundKey] !== undefined,
      },
      buildNorthboundCommand(lab, peer, nodes.toSorted()),
    ),
    ...nodes.flatMap((node) =>
      step(
        {
          id: `parent:${node}`,
          title: `Name the uplink's bridge on ${node}`,
          explanation: 'The parent can differ between members, so each is named before the network exists.',
          isDone: (view) => findNetwork(view, 'physical')?.on.some((one) => one.node === node) === true,
        },
        nodeCommand(
          peer,
          ...`incus network create ${uplinkName} --type=physical parent=${uplink.bridge}`.split(' '),
          `--target=${getMemberName(currentView, node)}`,
        ),
      ),
    ),
    ...step(
      {
        id: 'uplink',
        title: `Create ${uplinkName}`,
        explanation: `Its gateway is the host ${uplink.host.node}. The routers of OVN networks get their addresses from the range.`,
        isDone: (view) => isCreated(findNetwork(view, 'physical')),
      },
      incusCommand(
        peer,
        `network create ${uplinkName} --type=physical ipv4.gateway=${uplink.gateway} ipv4.ovn.ranges=${uplink.routerRange} ipv4.routes=${uplink.routes} dns.nameservers=${uplink.host.address}`,
      ),
    ),
    ...step(
      {
        id: 'network',
        title: `Create the network ${networkName}`,
        explanation: 'Incus creates a switch for the instances, and a router whose gateway can move between the nodes.',
        isDone: (view) => isCreated(findNetwork(view, 'ovn')),
      },
      incusCommand(
        peer,
        `network create ${networkName} --type=ovn network=${uplinkName} ipv4.address=${defaultNetwork.address} ipv4.nat=true ipv6.address=none`,
      ),
    ),
    ...step(
      {
        id: 'profile',
        title: 'Connect new instances to it',
        explanation: 'Each instance with the default profile gets a port in that network.',
        probe: shellProbe(peer, hasNic),
        isDone: onlyByProbe,
      },
      lab.view === null ? addNic : nodeCommand(peer, 'sh', '-c', `${hasNic} || "$@"`, 'sh', ...addNic.words),
    ),
  ];
  return [commandsStep('network', 'Create the OVN network', [chain], { isTemporaryRefusal: isDatabaseLocked })];
}
