import { LabError, suggestValue } from '../../../../shared/errors.ts';
import type { LabRequest, Parameter } from '../../../../shared/model/request.ts';
import { demoParameter, namespacesParameter } from '../info.ts';
import type { OvsdbTransport } from '../raft/commands.ts';
import { statsPort } from './haproxy-config.ts';

/** The parsed settings of the recipe `ovn-pacemaker`. */
export interface PacemakerSettings {
  /** Corosync considers a node lost after this long without a response. */
  readonly tokenTimeoutMs: number;
  /** The last octet of the shared address, to which clients and backups connect. */
  readonly masterIpLastOctet: number;
  /** The shared address as it was observed in an existing lab. It takes precedence over `masterIpLastOctet`. */
  readonly masterIp?: string;
  /**
   * If true, the shared address belongs to a load balancer on its own node. If false, it is a virtual IP address that
   * moves with the promoted server.
   */
  readonly hasLoadBalancer: boolean;
  readonly ovnCtlPath: string;
  readonly nbPort: number;
  readonly sbPort: number;
  readonly nbProtocol: OvsdbTransport;
  readonly sbProtocol: OvsdbTransport;
  readonly manageNorthd: boolean;
  readonly inactivityProbeMs: number;
  /** How often Pacemaker checks the backup servers, the promoted servers and the shared address. */
  readonly monitorIntervalSeconds: { readonly unpromoted: number; readonly promoted: number; readonly address: number };
  readonly noQuorumPolicy: string;
  /** Whether the nodes have a power switch, and a deploy sets Pacemaker up to fence with it. */
  readonly hasFencing: boolean;
  /** If false, a deploy leaves Corosync and Pacemaker to the user. */
  readonly formsCluster: boolean;
  readonly demo: boolean;
}

const integerParameter = (
  key: string,
  title: string,
  help: string,
  range: { default: number; min: number; max: number; unit: string },
): Parameter => ({
  key,
  title,
  help,
  type: 'integer' as const,
  ...range,
});

const protocolParameter = (key: string, databaseTitle: string): Parameter => ({
  key,
  title: `${databaseTitle} protocol`,
  help: `Protocol between the ${databaseTitle} server and its clients and backups (${key}). With ssl, every node gets a certificate, issued by ovs-pki on node-1.`,
  type: 'choice',
  default: 'tcp',
  choices: [
    { value: 'tcp', title: 'tcp' },
    { value: 'ssl', title: 'ssl' },
  ],
});

/**
 * The recipe's settings. Those that are parameters of the resource agent `ocf:ovn:ovndb-servers` (OVN 23.03) keep their
 * original names.
 */
const allParameters: readonly Parameter[] = [
  {
    key: 'form',
    title: 'Form the cluster',
    help: 'Otherwise you run `pcs host auth` and `pcs cluster setup`, and create the resources yourself. The lab then has no demo workloads.',
    type: 'boolean',
    default: true,
  },
  {
    key: 'fencing',
    title: 'Turn off lost nodes',
    help: 'Gives the nodes a power switch, with which Pacemaker turns off a node that it has lost before it promotes another. Needs Docker or Podman.',
    type: 'boolean',
    default: false,
  },
  integerParameter(
    'token',
    'Token timeout',
    'If a node does not respond for this long, Corosync considers it lost. The third node adds 650 ms. The default of Corosync is 3000 ms.',
    {
      default: 1000,
      min: 500,
      max: 60_000,
      unit: 'ms',
    },
  ),
  integerParameter(
    'master_ip',
    'Last number of the shared address',
    'The address that clients and backups connect to, in the management network (master_ip). It moves with the promoted server, or belongs to the load balancer.',
    {
      default: 100,
      min: 20,
      max: 250,
      unit: '',
    },
  ),
  {
    key: 'address',
    title: 'Who has the shared address',
    help: 'The two setups in the documentation of OVN. HAProxy runs on its own node, and checks which server is active. The agent then gets listen_on_master_ip_only=no.',
    type: 'choice',
    default: 'vip',
    choices: [
      { value: 'vip', title: 'vip: the promoted node, by IPaddr2' },
      { value: 'haproxy', title: 'haproxy: a load balancer' },
    ],
  },
  {
    key: 'ovn_ctl',
    title: 'Path of ovn-ctl',
    help: 'The script with which the agent starts and stops the servers (ovn_ctl).',
    type: 'text',
    default: '/usr/share/ovn/scripts/ovn-ctl',
    max: 200,
    required: true,
  },
  integerParameter(
    'nb_master_port',
    'Northbound port',
    'The port on which clients and backups reach the Northbound server (nb_master_port).',
    {
      default: 6641,
      min: 1024,
      max: 65_535,
      unit: '',
    },
  ),
  protocolParameter('nb_master_protocol', 'Northbound'),
  integerParameter(
    'sb_master_port',
    'Southbound port',
    'The port on which clients and backups reach the Southbound server (sb_master_port).',
    {
      default: 6642,
      min: 1024,
      max: 65_535,
      unit: '',
    },
  ),
  protocolParameter('sb_master_protocol', 'Southbound'),
  {
    key: 'manage_northd',
    title: 'Let Pacemaker run ovn-northd',
    help: 'The agent runs ovn-northd on the promoted node (manage_northd). Otherwise every node runs one, and all but one of them wait.',
    type: 'boolean',
    default: false,
  },
  integerParameter(
    'inactive_probe_interval',
    'Probe interval for idle clients',
    'After this time without a message, the servers check whether a client still responds (inactive_probe_interval).',
    {
      default: 5000,
      min: 1000,
      max: 600_000,
      unit: 'ms',
    },
  ),
  integerParameter('monitorInterval', 'Monitor interval, backups', 'How often Pacemaker checks the backup servers.', {
    default: 10,
    min: 1,
    max: 600,
    unit: 's',
  }),
  integerParameter(
    'monitorPromoted',
    'Monitor interval, promoted',
    'How often Pacemaker checks the promoted servers. It can take this long until it notices a killed server. The value must differ from that for backups.',
    {
      default: 15,
      min: 1,
      max: 600,
      unit: 's',
    },
  ),
  integerParameter(
    'monitorAddress',
    'Monitor interval, address',
    'How often Pacemaker checks that the address is still on its node. It can take this long until a disconnected node notices that it lost it. If the network returns earlier, either of two promoted nodes can win.',
    {
      default: 30,
      min: 1,
      max: 600,
      unit: 's',
    },
  ),
  {
    key: 'noQuorumPolicy',
    title: 'What nodes without quorum do',
    help: 'The cluster property no-quorum-policy. It has no effect with two nodes, because each of them has quorum alone (two_node).',
    type: 'choice',
    default: 'stop',
    choices: [
      { value: 'stop', title: 'stop: stops all resources' },
      { value: 'demote', title: 'demote: demotes promoted resources, stops the rest' },
      { value: 'freeze', title: 'freeze: keeps running resources, starts no others' },
      { value: 'ignore', title: 'ignore: continues, so a network failure leaves two promoted nodes' },
    ],
  },
  demoParameter,
  namespacesParameter,
];
/** The settings that are commonly changed. All others are marked as `rare`. */
const commonKeys: readonly string[] = ['form', 'fencing', 'address', 'demo'];
export const pacemakerParameters = allParameters.map((one): Parameter =>
  commonKeys.includes(one.key) ? one : { ...one, rare: true },
);

/** Parses the settings of an existing lab. Unlike a new lab, it may have only one node. */
export function getPacemakerSettings(request: LabRequest): PacemakerSettings {
  return parsePacemakerSettings({ ...request, nodes: Math.max(2, request.nodes) });
}

/**
 * Parses and validates the settings for a new lab.
 * @throws LabError 'input/invalid' with field `nodes` or `settings.KEY` if they cannot form a lab
 */
export function parsePacemakerSettings(request: LabRequest): PacemakerSettings {
  const { settings, nodes } = request;
  if (nodes < 2) {
    throw new LabError('input/invalid', 'A cluster with one node cannot fail over.', {
      field: 'nodes',
      fix: 'Use 2 or 3.',
    });
  }
  const ovnCtl = String(settings['ovn_ctl']);
  if (!/^\/[\w./-]+$/.test(ovnCtl))
    throw new LabError('input/invalid', `"${ovnCtl.slice(0, 40)}" is not an absolute path.`, {
      field: 'settings.ovn_ctl',
      ...suggestValue('/usr/share/ovn/scripts/ovn-ctl'),
    });
  const [nbPort, sbPort] = [Number(settings['nb_master_port']), Number(settings['sb_master_port'])];
  if (nbPort === sbPort)
    throw new LabError('input/invalid', `Both servers cannot listen on port ${sbPort}.`, {
      field: 'settings.sb_master_port',
      ...suggestValue(nbPort + 1),
    });
  const monitor = {
    unpromoted: Number(settings['monitorInterval']),
    promoted: Number(settings['monitorPromoted']),
    // The fallback is the value in OVN's documentation.
    address: Number(settings['monitorAddress'] ?? 30),
  };
  if (monitor.unpromoted === monitor.promoted)
    throw new LabError(
      'input/invalid',
      'The monitors for backups and for promoted servers must have different intervals.',
      {
        field: 'settings.monitorPromoted',
        ...suggestValue(monitor.promoted + 1),
      },
    );
  const usesHaproxy = settings['address'] === 'haproxy';
  // Labs of earlier versions have no such setting.
  const formsCluster = settings['form'] !== false;
  if (usesHaproxy) checkBalancerSettings(request, nbPort, sbPort);
  return {
    hasLoadBalancer: usesHaproxy,
    tokenTimeoutMs: Number(settings['token']),
    masterIpLastOctet: Number(settings['master_ip']),
    ovnCtlPath: ovnCtl,
    nbPort,
    sbPort,
    monitorIntervalSeconds: monitor,
    nbProtocol: settings['nb_master_protocol'] === 'ssl' ? 'ssl' : 'tcp',
    sbProtocol: settings['sb_master_protocol'] === 'ssl' ? 'ssl' : 'tcp',
    manageNorthd: settings['manage_northd'] === true,
    inactivityProbeMs: Number(settings['inactive_probe_interval']),
    noQuorumPolicy: String(settings['noQuorumPolicy']),
    hasFencing: settings['fencing'] === true,
    formsCluster,
    // The logical ports of the workloads need a Northbound.
    demo: formsCluster && settings['demo'] === true,
  };
}

/**
 * Checks that the settings work with HAProxy. Its health check uses plain text, which rules out TLS, and no database
 * may use its statistics port.
 */
function checkBalancerSettings({ settings }: LabRequest, nbPort: number, sbPort: number): void {
  for (const key of ['nb_master_protocol', 'sb_master_protocol'])
    if (settings[key] === 'ssl')
      throw new LabError('input/invalid', 'HAProxy checks the servers in plain text, so they must use tcp.', {
        field: `settings.${key}`,
        fix: 'Use tcp, or address=vip.',
      });
  if (nbPort === statsPort || sbPort === statsPort)
    throw new LabError('input/invalid', `HAProxy uses port ${statsPort} for its statistics.`, {
      field: `settings.${nbPort === statsPort ? 'nb' : 'sb'}_master_port`,
      ...suggestValue(statsPort + 1),
    });
}
