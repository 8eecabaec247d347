import type { FactId } from '../../../../shared/model/entity.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Step } from '../../../core/steps/step.ts';
import { commandsStep, on } from '../../../core/recipes/commands.ts';
import { ovndbClone, pcs, ovndbResource, virtualIpResource } from './commands.ts';
import type { PacemakerSettings } from './settings.ts';
import { agentCertificates } from './tls.ts';

/** The files with the old and the new cluster configuration. Both stay on the node, so that users can read them. */
const [originalCibFile, preparedCibFile] = ['/root/cluster-before.xml', '/root/cluster.xml'];

/**
 * Longer timeouts for starting and stopping resources. The agents' defaults of 20 to 30 s are too short for a busy
 * machine.
 */
const operationTimeouts = 'op start timeout=90s op stop timeout=60s';
const operationsNote =
  'The longer timeouts are for busy machines, because Pacemaker does not repeat a start or stop that took too long.';

/** The value of `isDone` for a step that is always planned. */
const neverDone = false;

/**
 * Plans the creation of the Pacemaker resources from OVN's documentation (for pcs 0.9), in the syntax of pcs 0.11. The
 * notes of the steps show the differences. The configuration is prepared in a file and pushed as a whole
 * ({@link pushCibStep}), as pcs(8) recommends. So Pacemaker decides only once, and an interrupted plan leaves nothing
 * behind.
 * @param isClusterRunning false for a new cluster, which is configured before it starts
 * @param view the lab's state, which shows the resources that need not be created again. Null if there are none
 */
export function prepareResourcesSteps(
  executingNode: string,
  ip: string,
  settings: PacemakerSettings,
  isClusterRunning: boolean,
  view: LabView | null,
): readonly Step[] {
  const entities = view?.entities?.entities ?? [];
  const exists = (name: string) => entities.some((one) => one.name === name);
  const findFact = (name: string, id: FactId) =>
    entities.find((one) => one.name === name)?.facts.find((fact) => fact.id === id);
  const addressConstraints = findFact(virtualIpResource, 'constraints')?.parts ?? {};
  const { monitor } = settings;
  // Returns a step that runs a `pcs` line against the prepared file, or no step if the cluster already has that change.
  const stepUnlessDone = (isDone: boolean, id: string, title: string, line: string, note: string): readonly Step[] =>
    isDone ? [] : [commandsStep(id, title, [[pcs(executingNode, `-f ${preparedCibFile} ${line}`)]], { note })];
  // Create the virtual IP address, and tie it to the promoted server. A lab with a load balancer needs neither.
  const addressSteps = () => [
    ...stepUnlessDone(
      exists(virtualIpResource),
      'address',
      'Create the resource for the address',
      `resource create ${virtualIpResource} ocf:heartbeat:IPaddr2 ip=${ip} ${operationTimeouts} op monitor interval=${monitor.address}s`,
      `In the documentation: op monitor interval=30s. ${operationsNote}`,
    ),
    ...stepUnlessDone(
      addressConstraints['afterPromotion'] === ovndbClone,
      'order',
      'Promote first, then start the address',
      `constraint order promote ${ovndbClone} then ${virtualIpResource}`,
      'As in the documentation.',
    ),
    ...stepUnlessDone(
      addressConstraints['colocated'] !== undefined,
      'colocation',
      'Keep the address with the promoted server',
      `constraint colocation add ${virtualIpResource} with Promoted ${ovndbClone} score=INFINITY`,
      `In the documentation: pcs constraint colocation add ${virtualIpResource} with master ${ovndbClone} score=INFINITY. The word "master" is deprecated.`,
    ),
  ];
  return [
    commandsStep(
      'prepare',
      isClusterRunning ? 'Save the configuration to a file' : 'Create an empty configuration in a file',
      [
        [
          on(executingNode, 'sh', '-c', `cibadmin ${isClusterRunning ? '--query' : '--empty'} >${originalCibFile}`),
          on(executingNode, 'cp', originalCibFile, preparedCibFile),
        ],
      ],
      { note: 'The next steps change this file. It is then pushed to the cluster as a whole.' },
    ),
    ...(exists(ovndbResource)
      ? repairSteps(stepUnlessDone, findFact(ovndbResource, 'clone')?.value === ovndbClone)
      : stepUnlessDone(
          neverDone,
          'resource',
          'Create the promotable resource for the databases',
          [
            `resource create ${ovndbResource} ocf:ovn:ovndb-servers`,
            ...agentParameters(ip, settings),
            operationTimeouts,
            `op monitor interval=${monitor.unpromoted}s`,
            `op monitor role=Promoted interval=${monitor.promoted}s`,
            `promotable ${ovndbClone} notify=true`,
          ].join(' '),
          `In the documentation: pcs resource create ${ovndbResource} ocf:ovn:ovndb-servers master_ip=x.x.x.x ${settings.hasLoadBalancer ? 'listen_on_master_ip_only="no" ' : ''}ovn_ctl=<path of the ovn-ctl script> op monitor interval="10s" op monitor role=Master interval="15s", then pcs resource master ${ovndbClone} ${ovndbResource} meta notify="true". Both words for the promoted role no longer exist, nor does the documented path of ovn_ctl in /usr/share/openvswitch. notify must not follow the word meta in a single command: it would be set on the resource instead of the clone and have no effect. ${operationsNote}`,
        )),
    ...(settings.hasLoadBalancer ? [] : addressSteps()),
  ];
}

/**
 * A step that pushes the prepared configuration to the cluster. It pushes only the differences, because the nodes add
 * themselves to the configuration in the meantime.
 */
export const pushCibStep = (executingNode: string): Step =>
  commandsStep(
    'push',
    'Push the configuration to the cluster',
    [[pcs(executingNode, `cluster cib-push ${preparedCibFile} diff-against=${originalCibFile}`)]],
    { note: 'The documentation changes the cluster one command at a time.' },
  );

/**
 * Plans the repair of an existing resource. In an incomplete lab of an older Quorate, it may be disabled and not
 * promotable.
 */
const repairSteps = (
  stepUnlessDone: (isDone: boolean, id: string, title: string, line: string, note: string) => readonly Step[],
  isPromotable: boolean,
): readonly Step[] => [
  ...stepUnlessDone(
    isPromotable,
    'promotable',
    'Make it promotable',
    `resource promotable ${ovndbResource} ${ovndbClone} meta notify=true`,
    `In the documentation: pcs resource master ${ovndbClone} ${ovndbResource} meta notify="true". The command no longer exists, and the order of the arguments has changed.`,
  ),
  ...stepUnlessDone(
    neverDone,
    'enable',
    'Enable it',
    `resource enable ${ovndbResource}`,
    'It may have been created in a disabled state.',
  ),
];

/** Returns the required parameters of the resource agent, and those that differ from its defaults. */
function agentParameters(ip: string, settings: PacemakerSettings): readonly string[] {
  const { ovnCtl, nbPort, sbPort, nbProtocol, sbProtocol, manageNorthd, probeInterval } = settings;
  return [
    `master_ip=${ip}`,
    ...(settings.hasLoadBalancer ? ['listen_on_master_ip_only=no'] : []),
    `ovn_ctl=${ovnCtl}`,
    // The agent's defaults are the ports 6641 and 6642, TCP, and a probe interval of 5000 ms.
    ...(nbPort === 6641 ? [] : [`nb_master_port=${nbPort}`]),
    ...(nbProtocol === 'tcp' ? [] : [`nb_master_protocol=${nbProtocol}`, ...agentCertificates('nb')]),
    ...(sbPort === 6642 ? [] : [`sb_master_port=${sbPort}`]),
    ...(sbProtocol === 'tcp' ? [] : [`sb_master_protocol=${sbProtocol}`, ...agentCertificates('sb')]),
    ...(manageNorthd ? ['manage_northd=yes'] : []),
    ...(probeInterval === 5000 ? [] : [`inactive_probe_interval=${probeInterval}`]),
  ];
}
