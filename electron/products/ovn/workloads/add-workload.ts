import { LabError } from '../../../../shared/errors.ts';
import type { LogicalPortView } from '../../../../shared/model/logical-view.ts';
import type { ActionInfo } from '../../../../shared/model/recipe.ts';
import { isInSubnet } from '../../../lib/ip.ts';
import type { NodeCommand, Step } from '../../../core/steps/step.ts';
import { commandsStep, on, procedureStep } from '../../../core/recipes/commands.ts';
import { hasNoLeader, describeMissingChassis } from '../health.ts';
import type { ActionRequest } from '../../../core/recipes/lab.ts';
import type { RecipeAction } from '../../../core/recipes/recipe.ts';
import { chooseWorkload } from './choose-workload.ts';
import {
  installedCommand,
  getWorkloadInterfaceName,
  buildLogicalPortArgs,
  plugCommands,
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
export const addWorkloadAction = (prefix: OvnProgramPrefix): RecipeAction => ({
  info,
  needs: 'nb',
  plan: (actionRequest) => planAddWorkload(actionRequest, prefix),
});

/**
 * Checks that the node is a running chassis, and plans the workload. The steps create its logical port, or release an
 * existing port for this node, and then plug in its interface. `again` is true if the action is being retried.
 */
function planAddWorkload(
  { request, view, node, settings, isRetry }: ActionRequest,
  prefix: OvnProgramPrefix,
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
    { node, onSwitch: readSetting('switch'), name: readSetting('name'), address: readSetting('address') },
    isRetry === true,
  );
  const { name, address, gateway, onSwitch, known: existingPort } = workload;
  const nbctl = (...args: readonly string[]) => on(node, `${prefix}ovn-nbctl`, '--timeout=20', ...args);
  const device = getWorkloadInterfaceName(name);
  return [
    ...(gateway === null ? [] : [routesStep(node)]),
    ...(request.settings['demo'] === true ? planDemoLeftoverRemoval(view.logical.ports, workload, prefix) : []),
    ...(existingPort !== null
      ? planPortRelease(existingPort, node, nbctl)
      : [
          commandsStep(
            'port',
            `Create the port ${name} on ${onSwitch}`,
            [[nbctl(...buildLogicalPortArgs(onSwitch, workload))]],
            {
              isTemporaryRefusal: hasNoLeader,
              undo: [nbctl('--if-exists', 'lsp-del', name)],
            },
          ),
        ]),
    commandsStep(
      'plug',
      `Connect ${existingPort?.alias ?? name} on ${node}`,
      [
        [
          ...plugCommands(request, prefix, { ...workload, version: existingPort?.interfaceVersion }),
          installedCommand(prefix, workload),
        ],
      ],
      {
        note: `${address}; try \`ping -I ${device} ${gateway ?? 'ADDRESS'}\` on ${node}`,
        undo: [on(node, `${prefix}ovs-vsctl`, '--timeout=20', '--if-exists', 'del-port', 'br-int', device)],
      },
    ),
  ];
}

/**
 * Plans the steps that let an existing port be bound on this node. A port that was loaded from a real cloud may request
 * a chassis of that cloud (`asksFor`). A port in a trunk is only bound through its parent (`childOf`).
 */
function planPortRelease(
  { name, alias = name, asksFor, childOf }: LogicalPortView,
  node: string,
  nbctl: (...args: readonly string[]) => NodeCommand,
): readonly Step[] {
  const setPortColumn = (value: string) => nbctl('set', 'Logical_Switch_Port', name, value);
  const requestChassis = (one: string) => setPortColumn(`options:requested-chassis=${JSON.stringify(one)}`);
  const steps: Step[] = [];
  if (asksFor !== undefined && asksFor !== node)
    steps.push(
      commandsStep('chassis', `Let ${alias} ask for ${node} instead of ${asksFor}`, [[requestChassis(node)]], {
        isTemporaryRefusal: hasNoLeader,
        undo: [requestChassis(asksFor)],
      }),
    );
  if (childOf !== undefined)
    steps.push(
      commandsStep('trunk', `Take ${alias} out of its trunk`, [[setPortColumn('parent_name=[]')]], {
        isTemporaryRefusal: hasNoLeader,
        undo: [setPortColumn(`parent_name=${JSON.stringify(childOf)}`)],
      }),
    );
  return steps;
}

/**
 * Plans the removal of the demo workload's interface if its logical port no longer exists, as happens when a user's
 * file is loaded. The node would otherwise treat packets for that interface's address as its own.
 */
function planDemoLeftoverRemoval(
  ports: readonly LogicalPortView[],
  { node, address }: Workload,
  prefix: OvnProgramPrefix,
): readonly Step[] {
  const [demoPort, demoAddress] = [getDemoPortName(node), node.replace('node-', '10.0.0.')];
  if (ports.some(({ name }) => name === demoPort) || !isInSubnet(address, demoAddress)) return [];
  const vsctl = (...args: readonly string[]) => on(node, `${prefix}ovs-vsctl`, '--timeout=20', ...args);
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
 * A step that checks that the node's image can route workloads. The images of earlier versions give a workload its
 * address, but no routes.
 */
function routesStep(node: string): Step {
  return commandsStep(
    'routes',
    `Check that ${node} can route workloads`,
    [[on(node, 'grep', '-q', 'quorate-gateway', '/usr/local/sbin/workload-ports')]],
    {
      explainFailure: () => ({
        message: `${node} has the image of an earlier Quorate, which cannot give a workload a router.`,
        fix: 'Deploy a new lab, or choose a switch without a router.',
      }),
    },
  );
}
