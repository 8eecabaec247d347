import { LabError } from '../../../shared/errors.ts';
import type { LogicalView } from '../../../shared/model/logical-view.ts';
import { deriveMacAddress } from '../../../shared/network/mac-address.ts';
import { commandsStep, nodeCommand, procedureStep } from '../../core/recipes/commands.ts';
import type { ActionRequest } from '../../core/recipes/lab.ts';
import type { RecipeAction } from '../../core/recipes/recipe.ts';
import { serviceCommand } from '../../core/recipes/service-commands.ts';
import type { NodeCommand, Step } from '../../core/steps/step.ts';
import { findNodeAddress } from '../../engines/nodes/addresses.ts';
import { chassisOptionsStep } from './chassis-options.ts';
import { formatAllRemotes } from './client/remote-settings.ts';
import { getDatapathType } from './datapath.ts';
import { ovnServices } from './services.ts';
import { chooseWorkload } from './workloads/choose-workload.ts';
import { buildDemoInterfaceArgs, getDemoPortName } from './workloads/demo-ports.ts';
import { buildWorkloadMtuCommand } from './workloads/mtu.ts';
import { buildPlugCommands, waitUntilInstalledCommand, type OvnProgramPrefix } from './workloads/workload.ts';

/** The action `restore-chassis`: configures the Open vSwitch of a node again after the loss of its database. */
export const restoreChassisAction = (programPrefix: OvnProgramPrefix): RecipeAction => ({
  info: {
    id: 'restore-chassis',
    title: 'Restore the chassis',
    help: 'Configures Open vSwitch again after the loss of its database: the name of the chassis, the options that all other chassis share, and the workloads that Quorate has created.',
    group: 'Network',
    on: 'node',
    parameters: [],
  },
  hasNothingToDo: ({ view, node }) =>
    view?.warnings.some((warning) => warning.node === node && warning.code === 'chassis/not-working') !== true,
  plan: (actionRequest) => planRestore(actionRequest, programPrefix),
});

/** The workloads come first, because ovn-controller releases the ports without an interface as soon as it connects. */
function planRestore(actionRequest: ActionRequest, programPrefix: OvnProgramPrefix): readonly Step[] {
  const { request, view, resources, node } = actionRequest;
  const labNode = resources.nodes.find((one) => one.node === node && one.state === 'running');
  const underlayAddress = findNodeAddress(labNode, 'underlay');
  if (node === null || underlayAddress === null)
    throw new LabError('node/not-running', `${node} is not running as a chassis.`, { field: 'node' });
  const southbound = view?.databases.find(({ id }) => id === 'sb');
  const remotes = southbound && formatAllRemotes(southbound);
  if (view === null || remotes == null || !view.logical.nb.answers || !view.logical.sb.answers)
    throw new LabError('source/silent', "OVN's databases do not respond, or have no quorum.", {
      fix: 'Repair them first.',
    });
  const { logical } = view;
  const program = `${programPrefix}ovs-vsctl`;
  const vsctl = (...args: readonly string[]) => nodeCommand(node, program, '--timeout=20', ...args);
  // Unlike `set`, `add` keeps the value of a key that exists.
  const addSettings = (settings: Readonly<Record<string, string>>) =>
    vsctl(
      'add',
      'open_vswitch',
      '.',
      'external_ids',
      ...Object.entries(settings).map(([key, value]) => `${key}="${value}"`),
    );
  const datapath = getDatapathType(request);
  const demoPort = getDemoPortName(node);
  const hasDemoPort =
    request.settings['demo'] === true &&
    logical.ports.some((port) => port.name === demoPort && (port.node ?? node) === node);
  const plugCommandsByPort = new Map<string, readonly NodeCommand[]>(
    listAddedWorkloads(logical, node).map((one) => [one.name, buildPlugCommands(request, programPrefix, one)]),
  );
  if (hasDemoPort) {
    const interfaceArgs = buildDemoInterfaceArgs({ number: Number(node.replace('node-', '')) });
    plugCommandsByPort.set(demoPort, [vsctl(...interfaceArgs), nodeCommand(node, 'workload-ports')]);
  }
  const bridgeArgs = `--may-exist add-br br-int -- set bridge br-int datapath_type=${datapath} fail_mode=secure --`;
  const ownSettings = {
    'system-id': logical.chassis.find(({ hostname }) => hostname === node)?.name ?? node,
    hostname: node,
    'ovn-encap-ip': underlayAddress,
    'ovn-encap-type': 'geneve',
    'ovn-bridge-datapath-type': datapath,
  };
  const restoredPorts: string[] = [];
  return [
    commandsStep('bridges', `Create the bridges on ${node}`, [
      [
        nodeCommand(node, 'sh', '-c', `${program} br-exists br-phy || { underlay prepare && underlay address; }`),
        buildWorkloadMtuCommand(node, program, bridgeArgs.split(' ')),
      ],
    ]),
    procedureStep('workloads', 'Connect its workloads', async (operator) => {
      for (const [name, commands] of plugCommandsByPort) {
        const condition = `external_ids:iface-id=${JSON.stringify(name)}`;
        if ((await operator.run(vsctl('--bare', '--columns=name', 'find', 'interface', condition))) !== '') continue;
        for (const command of commands) await operator.run(command);
        restoredPorts.push(name);
      }
      return restoredPorts.join(', ') || 'None is missing.';
    }),
    commandsStep('identity', 'Set its name and its tunnel address', [[addSettings(ownSettings)]]),
    chassisOptionsStep(actionRequest, node, { programPrefix, copiesRemotes: true }),
    procedureStep('connect', 'Connect it to the Southbound', async (operator) => {
      await operator.run(addSettings({ 'ovn-remote': remotes }));
      for (const name of restoredPorts) await operator.run(waitUntilInstalledCommand(programPrefix, { name, node }));
      // In the image `ovn`, northd reads its remotes from these settings when it starts.
      const { exitCode } = await operator.attempt(nodeCommand(node, 'pgrep', '-f', '^ovn-northd .*--ovnnb-db= '));
      if (exitCode !== 0) return '';
      await operator.run(serviceCommand(resources.nodes, node, 'restart', ovnServices.northd));
      return 'ovn-northd had started without its remotes, and was restarted.';
    }),
  ];
}

/**
 * Lists the workloads that the Southbound binds to a node, and that Quorate has created, as their MAC addresses show.
 * Nothing tells what the interface of any other port was.
 */
function listAddedWorkloads(logical: LogicalView, node: string) {
  return logical.ports.flatMap(({ name, parent, node: boundNode, addresses: [addresses = ''] }) => {
    const [mac, address = ''] = addresses.split(' ');
    if (boundNode !== node || !/^[\d.]+$/.test(address) || mac !== deriveMacAddress(address)) return [];
    return chooseWorkload(logical, { node, switchName: parent, name, address: '' }, /* isRetry */ true);
  });
}
