import type { FactId } from '../../../../shared/model/entity.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Step } from '../../../core/steps/step.ts';
import { commandsStep, nodeCommand } from '../../../core/recipes/commands.ts';
import { ovndbClone, pcs, ovndbResource, virtualIpResource } from './commands.ts';
import type { PacemakerSettings } from './settings.ts';
import { listAgentCertificateParameters } from './tls.ts';

/** The files with the old and the new CIB. Both stay on the node, so that users can read them. */
const [originalCibFile, preparedCibFile] = ['/root/cluster-before.xml', '/root/cluster.xml'];

/**
 * Longer timeouts for starting and stopping resources. The agents' defaults of 20 to 30 s are too short for a busy
 * machine.
 */
const operationTimeouts = 'op start timeout=90s op stop timeout=60s';
const timeoutsNote =
  'The longer timeouts are for busy machines, because Pacemaker does not repeat a start or stop that took too long.';

/** The value of `isDone` for a step that is always planned. */
const neverDone = false;

/**
 * Plans the creation of the Pacemaker resources that OVN's documentation describes. The documentation is for pcs 0.9,
 * and each step's note says how its command differs for pcs 0.11.
 * The steps only change a file, which {@link pushCibStep} then pushes as a whole, as pcs(8) recommends. So Pacemaker
 * reacts only once, and an interrupted plan leaves the cluster unchanged.
 * @param isClusterRunning false for a new cluster, which is configured before it starts
 * @param view shows which resources exist already. With null, all are created
 */
export function planResourceSteps(
  executingNode: string,
  masterIp: string,
  settings: PacemakerSettings,
  isClusterRunning: boolean,
  view: LabView | null,
): readonly Step[] {
  const resources = view?.entities?.entities ?? [];
  const resourceExists = (name: string) => resources.some((resource) => resource.name === name);
  const findFact = (name: string, id: FactId) =>
    resources.find((resource) => resource.name === name)?.facts.find((fact) => fact.id === id);
  const virtualIpConstraints = findFact(virtualIpResource, 'constraints')?.parts ?? {};
  const hasOrderConstraint = virtualIpConstraints['afterPromotion'] === ovndbClone;
  const hasColocationConstraint = virtualIpConstraints['colocated'] !== undefined;
  const isDatabasePromotable = findFact(ovndbResource, 'clone')?.value === ovndbClone;
  const { monitorIntervalSeconds } = settings;
  // Returns a step that runs a `pcs` line against the prepared file, or no step if the cluster already has that change.
  const stepUnlessDone = (isDone: boolean, id: string, title: string, pcsLine: string, note: string): readonly Step[] =>
    isDone ? [] : [commandsStep(id, title, [[pcs(executingNode, `-f ${preparedCibFile} ${pcsLine}`)]], { note })];
  // Create the virtual IP address, and tie it to the promoted server. A lab with a load balancer needs neither.
  const planVirtualIpSteps = () => [
    ...stepUnlessDone(
      resourceExists(virtualIpResource),
      'address',
      'Create the resource for the address',
      `resource create ${virtualIpResource} ocf:heartbeat:IPaddr2 ip=${masterIp} ${operationTimeouts} op monitor interval=${monitorIntervalSeconds.address}s`,
      `In the documentation: op monitor interval=30s. ${timeoutsNote}`,
    ),
    ...stepUnlessDone(
      hasOrderConstraint,
      'order',
      'Promote first, then start the address',
      `constraint order promote ${ovndbClone} then ${virtualIpResource}`,
      'As in the documentation.',
    ),
    ...stepUnlessDone(
      hasColocationConstraint,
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
          nodeCommand(
            executingNode,
            'sh',
            '-c',
            `cibadmin ${isClusterRunning ? '--query' : '--empty'} >${originalCibFile}`,
          ),
          nodeCommand(executingNode, 'cp', originalCibFile, preparedCibFile),
        ],
      ],
      { note: 'The next steps change this file. It is then pushed to the cluster as a whole.' },
    ),
    ...(resourceExists(ovndbResource)
      ? planResourceRepairSteps(stepUnlessDone, isDatabasePromotable)
      : stepUnlessDone(
          neverDone,
          'resource',
          'Create the promotable resource for the databases',
          [
            `resource create ${ovndbResource} ocf:ovn:ovndb-servers`,
            ...listAgentParameters(masterIp, settings),
            operationTimeouts,
            `op monitor interval=${monitorIntervalSeconds.unpromoted}s`,
            `op monitor role=Promoted interval=${monitorIntervalSeconds.promoted}s`,
            `promotable ${ovndbClone} notify=true`,
          ].join(' '),
          `In the documentation: pcs resource create ${ovndbResource} ocf:ovn:ovndb-servers master_ip=x.x.x.x ${settings.hasLoadBalancer ? 'listen_on_master_ip_only="no" ' : ''}ovn_ctl=<path of the ovn-ctl script> op monitor interval="10s" op monitor role=Master interval="15s", then pcs resource master ${ovndbClone} ${ovndbResource} meta notify="true". Both words for the promoted role no longer exist, nor does the documented path of ovn_ctl in /usr/share/openvswitch. notify must not follow the word meta in a single command: it would be set on the resource instead of the clone and have no effect. ${timeoutsNote}`,
        )),
    ...(settings.hasLoadBalancer ? [] : planVirtualIpSteps()),
  ];
}

/**
 * A step that pushes the prepared CIB to the cluster. It pushes only the differences, because the nodes add themselves
 * to the cluster's CIB in the meantime.
 */
export const pushCibStep = (executingNode: string): Step =>
  commandsStep(
    'push',
    'Push the configuration to the cluster',
    [[pcs(executingNode, `cluster cib-push ${preparedCibFile} diff-against=${originalCibFile}`)]],
    { note: 'The documentation changes the cluster one command at a time.' },
  );

/**
 * Plans the repair of the existing database resource, which may be disabled and not promotable if an older Quorate left
 * the lab incomplete.
 */
const planResourceRepairSteps = (
  stepUnlessDone: (isDone: boolean, id: string, title: string, pcsLine: string, note: string) => readonly Step[],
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
function listAgentParameters(masterIp: string, settings: PacemakerSettings): readonly string[] {
  const { ovnCtlPath, nbPort, sbPort, nbProtocol, sbProtocol, manageNorthd, inactivityProbeMs } = settings;
  return [
    `master_ip=${masterIp}`,
    ...(settings.hasLoadBalancer ? ['listen_on_master_ip_only=no'] : []),
    `ovn_ctl=${ovnCtlPath}`,
    // The agent's defaults are the ports 6641 and 6642, TCP, and a probe interval of 5000 ms.
    ...(nbPort === 6641 ? [] : [`nb_master_port=${nbPort}`]),
    ...(nbProtocol === 'tcp' ? [] : [`nb_master_protocol=${nbProtocol}`, ...listAgentCertificateParameters('nb')]),
    ...(sbPort === 6642 ? [] : [`sb_master_port=${sbPort}`]),
    ...(sbProtocol === 'tcp' ? [] : [`sb_master_protocol=${sbProtocol}`, ...listAgentCertificateParameters('sb')]),
    ...(manageNorthd ? ['manage_northd=yes'] : []),
    ...(inactivityProbeMs === 5000 ? [] : [`inactive_probe_interval=${inactivityProbeMs}`]),
  ];
}
