import type { FactId } from '../../../../shared/model/entity.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Step } from '../../../core/steps/step.ts';
import { commandsStep, nodeCommand } from '../../../core/recipes/commands.ts';
import { ovndbClone, pcs, ovndbResource, virtualIpResource, buildCibProbe } from './commands.ts';
import type { PacemakerSettings } from './settings.ts';
import { listAgentCertificateParameters } from './tls.ts';
import { guided, onlyByProbe, type GuideStep } from '../../../core/steps/guide.ts';
import { shellProbe } from '../../../core/recipes/by-hand.ts';

/** The files with the old and the new CIB. Both stay on the node, so that users can read them. */
const [originalCibFile, preparedCibFile] = ['/root/cluster-before.xml', '/root/cluster.xml'];

/**
 * Longer timeouts for starting and stopping resources. The agents' defaults of 20 to 30 s are too short for a busy
 * machine.
 */
const operationTimeouts = 'op start timeout=90s op stop timeout=60s';
const timeoutsNote =
  'The longer timeouts are for busy machines, because Pacemaker does not repeat a start or stop that took too long.';

/** One change of the prepared CIB file. It becomes one step. */
interface CibEdit {
  readonly id: string;
  readonly title: string;
  /** The arguments of `pcs`. */
  readonly pcsLine: string;
  readonly note: string;
  /** What it does, and the XPath of its result in the CIB. Missing for an edit that only repairs an older lab. */
  readonly guide?: { readonly explanation: string; readonly xpath: string };
}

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
  const edits = [
    ...(findResource(view, ovndbResource) === undefined
      ? [buildDatabaseResourceEdit(masterIp, settings)]
      : listDatabaseRepairEdits(view)),
    // A lab with a load balancer needs no virtual IP address.
    ...(settings.hasLoadBalancer ? [] : listVirtualIpEdits(view, masterIp, settings)),
  ];
  const describe = (id: string, title: string, explanation: string, probeLine: string): GuideStep => ({
    id,
    result: 'Prepare the resources',
    subject: executingNode,
    title,
    explanation,
    probe: shellProbe(executingNode, probeLine),
    isDone: (_, hasPassedProbe) => hasPassedProbe(pushStepId),
  });
  const title = isClusterRunning ? 'Save the configuration to a file' : 'Create an empty configuration in a file';
  const note = 'The next steps change this file. It is then pushed to the cluster as a whole.';
  const saveCommands = [
    nodeCommand(executingNode, 'sh', '-c', `cibadmin ${isClusterRunning ? '--query' : '--empty'} >${originalCibFile}`),
    nodeCommand(executingNode, 'cp', originalCibFile, preparedCibFile),
  ];
  return [
    commandsStep(
      'prepare',
      title,
      [guided(describe('prepare', title, note, `test -s ${preparedCibFile}`), saveCommands, 0)],
      { note },
    ),
    ...edits.map(({ id, title, pcsLine, note, guide }) => {
      const commands = [pcs(executingNode, `-f ${preparedCibFile} ${pcsLine}`)];
      if (guide === undefined) return commandsStep(id, title, [commands], { note });
      const step = describe(
        id,
        title,
        guide.explanation,
        `CIB_file=${preparedCibFile} cibadmin --query --xpath "${guide.xpath}"`,
      );
      return commandsStep(id, title, [guided(step, commands)], { note });
    }),
  ];
}

const pushStepId = 'push';

/**
 * A step that pushes the prepared CIB to the cluster. It pushes only the differences, because the nodes add themselves
 * to the cluster's CIB in the meantime.
 */
export function pushCibStep(executingNode: string, { hasLoadBalancer }: PacemakerSettings): Step {
  const title = 'Push the configuration to the cluster';
  const guide: GuideStep = {
    id: pushStepId,
    result: 'Start the resources',
    subject: executingNode,
    title,
    explanation: 'Pacemaker gets all resources at once, so it never promotes a server that its backups cannot reach.',
    probe: buildCibProbe(
      executingNode,
      `/cib[.//primitive[@type='ovndb-servers']${hasLoadBalancer ? '' : ' and .//rsc_colocation'}]`,
    ),
    isDone: onlyByProbe,
  };
  const command = pcs(executingNode, `cluster cib-push ${preparedCibFile} diff-against=${originalCibFile}`);
  return commandsStep(pushStepId, title, [guided(guide, [command])], {
    note: 'The documentation changes the cluster one command at a time.',
  });
}

/** Finds a Pacemaker resource of the lab. The view lists the resources as its entities. */
const findResource = (view: LabView | null, name: string) =>
  view?.entities?.entities.find((resource) => resource.name === name);

/** Finds one observed property of a resource, such as the clone that it belongs to. */
const findResourceFact = (view: LabView | null, name: string, id: FactId) =>
  findResource(view, name)?.facts.find((fact) => fact.id === id);

/** Returns the edit that creates the promotable resource for the databases. */
function buildDatabaseResourceEdit(masterIp: string, settings: PacemakerSettings): CibEdit {
  const { monitorIntervalSeconds } = settings;
  return {
    id: 'resource',
    title: 'Create the promotable resource for the databases',
    guide: {
      explanation: "Pacemaker runs OVN's two servers on every node, and promotes those of one node.",
      xpath: "//primitive[@type='ovndb-servers']",
    },
    pcsLine: [
      `resource create ${ovndbResource} ocf:ovn:ovndb-servers`,
      ...listAgentParameters(masterIp, settings),
      operationTimeouts,
      `op monitor interval=${monitorIntervalSeconds.unpromoted}s`,
      `op monitor role=Promoted interval=${monitorIntervalSeconds.promoted}s`,
      `promotable ${ovndbClone} notify=true`,
    ].join(' '),
    note: `In the documentation: pcs resource create ${ovndbResource} ocf:ovn:ovndb-servers master_ip=x.x.x.x ${settings.hasLoadBalancer ? 'listen_on_master_ip_only="no" ' : ''}ovn_ctl=<path of the ovn-ctl script> op monitor interval="10s" op monitor role=Master interval="15s", then pcs resource master ${ovndbClone} ${ovndbResource} meta notify="true". Both words for the promoted role no longer exist, nor does the documented path of ovn_ctl in /usr/share/openvswitch. notify must not follow the word meta in a single command: it would be set on the resource instead of the clone and have no effect. ${timeoutsNote}`,
  };
}

/**
 * Lists the edits that repair the existing database resource. It may be disabled and not promotable if an older Quorate
 * left the lab incomplete.
 */
function listDatabaseRepairEdits(view: LabView | null): readonly CibEdit[] {
  const isPromotable = findResourceFact(view, ovndbResource, 'clone')?.value === ovndbClone;
  const makePromotable = {
    id: 'promotable',
    title: 'Make it promotable',
    pcsLine: `resource promotable ${ovndbResource} ${ovndbClone} meta notify=true`,
    note: `In the documentation: pcs resource master ${ovndbClone} ${ovndbResource} meta notify="true". The command no longer exists, and the order of the arguments has changed.`,
  };
  const enable = {
    id: 'enable',
    title: 'Enable it',
    pcsLine: `resource enable ${ovndbResource}`,
    note: 'It may have been created in a disabled state.',
  };
  return isPromotable ? [enable] : [makePromotable, enable];
}

/**
 * Lists the edits that create the virtual IP address and tie it to the promoted server, except those that the cluster
 * already has.
 */
function listVirtualIpEdits(
  view: LabView | null,
  masterIp: string,
  { monitorIntervalSeconds }: PacemakerSettings,
): readonly CibEdit[] {
  const hasAddress = findResource(view, virtualIpResource) !== undefined;
  // For each kind of constraint on the address, the resource that the address depends on.
  const dependencyByKind = findResourceFact(view, virtualIpResource, 'constraints')?.parts ?? {};
  const hasOrderConstraint = dependencyByKind['afterPromotion'] === ovndbClone;
  const hasColocationConstraint = dependencyByKind['colocated'] !== undefined;
  const createAddress = {
    id: 'address',
    title: 'Create the resource for the address',
    guide: {
      explanation: 'Clients and backups connect to this address, on whichever node it is.',
      xpath: "//primitive[@type='IPaddr2']",
    },
    pcsLine: `resource create ${virtualIpResource} ocf:heartbeat:IPaddr2 ip=${masterIp} ${operationTimeouts} op monitor interval=${monitorIntervalSeconds.address}s`,
    note: `In the documentation: op monitor interval=30s. ${timeoutsNote}`,
  };
  const addOrder = {
    id: 'order',
    title: 'Promote first, then start the address',
    guide: { explanation: 'Clients then never reach a server that is still a backup.', xpath: '//rsc_order' },
    pcsLine: `constraint order promote ${ovndbClone} then ${virtualIpResource}`,
    note: 'As in the documentation.',
  };
  const addColocation = {
    id: 'colocation',
    title: 'Keep the address with the promoted server',
    guide: { explanation: 'After a failover, the address moves to the new active node.', xpath: '//rsc_colocation' },
    pcsLine: `constraint colocation add ${virtualIpResource} with Promoted ${ovndbClone} score=INFINITY`,
    note: `In the documentation: pcs constraint colocation add ${virtualIpResource} with master ${ovndbClone} score=INFINITY. The word "master" is deprecated.`,
  };
  return [
    ...(hasAddress ? [] : [createAddress]),
    ...(hasOrderConstraint ? [] : [addOrder]),
    ...(hasColocationConstraint ? [] : [addColocation]),
  ];
}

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
