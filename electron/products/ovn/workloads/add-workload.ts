import { LabError } from '../../../../shared/errors.ts';
import type { LogicalPortView } from '../../../../shared/model/logical-view.ts';
import type { ActionInfo } from '../../../../shared/model/recipe.ts';
import { subnetContains } from '../../../lib/ip.ts';
import type { NodeCommand, Step } from '../../../core/steps/step.ts';
import { commandsStep, nodeCommand, procedureStep } from '../../../core/recipes/commands.ts';
import { hasNoLeader, describeMissingChassis } from '../health.ts';
import type { ActionRequest } from '../../../core/recipes/lab.ts';
import type { RecipeAction } from '../../../core/recipes/recipe.ts';
import { chooseWorkload } from './choose-workload.ts';
import {
  waitUntilInstalledCommand,
  getWorkloadInterfaceName,
  buildLogicalPortArgs,
  buildPlugCommands,
  type OvnProgramPrefix,
  type Workload,
} from './workload.ts';
import { getDemoPortName } from './demo-ports.ts';

const textParameter = { type: 'text', default: '', max: 200 } as const;

const info: ActionInfo = {
  id: 'add-workload',
  title: 'Add a workload',
  help: 'Creates a port on a logical switch, and an interface for it on this node, in place of a virtual machine. It is there again after a restart.',
  group: 'Network',
  on: 'node',
  parameters: [
    {
      ...textParameter,
      key: 'switch',
      title: 'Logical switch',
      help: 'Its name, as in `ovn-nbctl ls-list` or in Neutron.',
      required: true,
    },
    {
      ...textParameter,
      key: 'name',
      title: 'Name of the port',
      help: 'A new one, or one that is not bound yet. Empty: the name of the switch with a number.',
    },
    {
      ...textParameter,
      key: 'address',
      title: 'IPv4 address',
      help: 'E.g. 10.1.0.20 or 10.1.0.20/24. Empty: the first free one in the subnet of the switch.',
    },
  ],
};

/** The action `add-workload`: creates a port on any logical switch, and an interface for it on a node. */
export const addWorkloadAction = (programPrefix: OvnProgramPrefix): RecipeAction => ({
  info,
  requiredDatabaseId: 'nb',
  plan: (actionRequest) => planAddWorkload(actionRequest, programPrefix),
});

/**
 * Plans a workload on a node. The steps are:
 * 1. If the switch has a router, check that the node's image can give the workload a route to it.
 * 2. In a lab with the demo network, remove a leftover interface that would get in the way.
 * 3. Create the logical port. If the user has named an existing port, make that one bindable on this node instead.
 * 4. Plug in the interface, and wait until OVN has installed the port.
 */
function planAddWorkload(
  { request, view, node, settings, isRetry }: ActionRequest,
  programPrefix: OvnProgramPrefix,
): readonly Step[] {
  if (node === null) throw new LabError('internal', 'This action needs a node.');
  if (view === null || !view.logical.nb.answers || !view.logical.sb.answers)
    throw new LabError('source/silent', "OVN's databases do not respond, or have no quorum.", {
      fix: 'Repair the lab first.',
    });
  if (view.nodes.find(({ name }) => name === node)?.state !== 'running')
    throw new LabError('node/not-running', `${node} is not running.`, { field: 'node' });
  if (describeMissingChassis(view, [node]) !== null)
    throw new LabError('input/invalid', `${node} is not a chassis.`, { field: 'node' });
  const readSetting = (key: string) => String(settings[key] ?? '').trim();
  const workload = chooseWorkload(
    view.logical,
    { node, switchName: readSetting('switch'), name: readSetting('name'), address: readSetting('address') },
    isRetry === true,
  );
  const { name, address, gateway, switchName, existingPort } = workload;
  const switchHasRouter = gateway !== null;
  const hasDemoNetwork = request.settings['demo'] === true;
  const nbctl = (...args: readonly string[]) => nodeCommand(node, `${programPrefix}ovn-nbctl`, '--timeout=20', ...args);
  const interfaceDevice = getWorkloadInterfaceName(name);
  const createPortStep = () =>
    commandsStep(
      'port',
      `Create the port ${name} on ${switchName}`,
      [[nbctl(...buildLogicalPortArgs(switchName, workload))]],
      {
        isTemporaryRefusal: hasNoLeader,
        undo: [nbctl('--if-exists', 'lsp-del', name)],
      },
    );
  return [
    ...(switchHasRouter ? [checkRoutingSupportStep(node)] : []),
    ...(hasDemoNetwork ? planDemoLeftoverRemoval(view.logical.ports, workload, programPrefix) : []),
    ...(existingPort === null ? [createPortStep()] : planMakingPortBindable(existingPort, node, nbctl)),
    commandsStep(
      'plug',
      `Connect ${existingPort?.alias ?? name} on ${node}`,
      [
        [
          ...buildPlugCommands(request, programPrefix, {
            ...workload,
            // An existing port may only accept an interface with a certain version (`iface-id-ver`).
            interfaceVersion: existingPort?.interfaceVersion,
          }),
          waitUntilInstalledCommand(programPrefix, workload),
        ],
      ],
      {
        note: `${address}; try \`ping -I ${interfaceDevice} ${gateway ?? 'ADDRESS'}\` on ${node}`,
        undo: [
          nodeCommand(
            node,
            `${programPrefix}ovs-vsctl`,
            '--timeout=20',
            '--if-exists',
            'del-port',
            'br-int',
            interfaceDevice,
          ),
        ],
      },
    ),
  ];
}

/**
 * Plans the steps that remove what would keep this node from binding an existing port, e.g. one loaded from a real
 * cloud. There are two such obstacles:
 * - The port requests another chassis, and then only that chassis may bind it.
 * - The port is in a VLAN trunk, and is then only bound through its parent port.
 */
function planMakingPortBindable(
  { name, alias = name, asksFor: requestedChassis, childOf: parentPort }: LogicalPortView,
  node: string,
  nbctl: (...args: readonly string[]) => NodeCommand,
): readonly Step[] {
  const setPortColumn = (value: string) => nbctl('set', 'Logical_Switch_Port', name, value);
  const requestChassis = (chassis: string) => setPortColumn(`options:requested-chassis=${JSON.stringify(chassis)}`);
  const steps: Step[] = [];
  if (requestedChassis !== undefined && requestedChassis !== node)
    steps.push(
      commandsStep('chassis', `Let ${alias} ask for ${node} instead of ${requestedChassis}`, [[requestChassis(node)]], {
        isTemporaryRefusal: hasNoLeader,
        undo: [requestChassis(requestedChassis)],
      }),
    );
  if (parentPort !== undefined)
    steps.push(
      commandsStep('trunk', `Take ${alias} out of its trunk`, [[setPortColumn('parent_name=[]')]], {
        isTemporaryRefusal: hasNoLeader,
        undo: [setPortColumn(`parent_name=${JSON.stringify(parentPort)}`)],
      }),
    );
  return steps;
}

/**
 * Plans the removal of the demo's interface on the node, if it has lost its port and is in the new workload's subnet.
 * In a lab with the demo network, `node-2` has a demo workload with the address 10.0.0.2. Loading a user's file deletes
 * that logical port, but leaves the interface. The node then still treats packets for 10.0.0.2 as its own, although the
 * user's network may have given that address to another port.
 */
function planDemoLeftoverRemoval(
  ports: readonly LogicalPortView[],
  { node, address }: Workload,
  programPrefix: OvnProgramPrefix,
): readonly Step[] {
  const [demoPort, demoAddress] = [getDemoPortName(node), node.replace('node-', '10.0.0.')];
  const hasDemoPort = ports.some(({ name }) => name === demoPort);
  // The workload's address has a prefix length, e.g. 10.0.0.20/24, so it also names its subnet.
  if (hasDemoPort || !subnetContains(address, demoAddress)) return [];
  const vsctl = (...args: readonly string[]) => nodeCommand(node, `${programPrefix}ovs-vsctl`, '--timeout=20', ...args);
  const demoInterfaceConditions = [
    `name=${demoPort}`,
    `external-ids:iface-id=${demoPort}`,
    `external-ids:quorate-address=${demoAddress}/24`,
  ];
  return [
    procedureStep('leftover', `Check that the demo's ${demoPort} does not keep ${demoAddress}`, async (operator) => {
      const interfaceName = await operator.run(
        vsctl('--bare', '--columns=name', 'find', 'interface', ...demoInterfaceConditions),
      );
      if (interfaceName === '') return 'It is not there any more.';
      await operator.run(vsctl('--if-exists', 'del-port', 'br-int', demoPort));
      return 'It had no port any more, and was removed.';
    }),
  ];
}

/**
 * Returns a step that checks that the node's image can route workloads. Its script `workload-ports` then mentions
 * `quorate-gateway`. The images of earlier versions give a workload its address, but no routes.
 */
function checkRoutingSupportStep(node: string): Step {
  return commandsStep(
    'routes',
    `Check that ${node} can route workloads`,
    [[nodeCommand(node, 'grep', '-q', 'quorate-gateway', '/usr/local/sbin/workload-ports')]],
    {
      explainFailure: () => ({
        message: `${node} has the image of an earlier Quorate, which cannot give a workload a router.`,
        fix: 'Deploy a new lab, or choose a switch without a router.',
      }),
    },
  );
}
