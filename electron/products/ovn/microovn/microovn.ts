import { observeWith } from '../../../core/observers/life-cycle.ts';
import { watchOvn } from '../observe/observe-ovn.ts';
import type { OvnSources } from '../observe/sources.ts';
import { MembersWatch } from './observe/members-watch.ts';
import type { RecipeInfo } from '../../../../shared/model/recipe.ts';
import {
  demoParameter,
  namespacesParameter,
  northbound,
  ovnNetworks,
  southbound,
  openVswitchPrivileges,
} from '../info.ts';
import { waitForExitCommand } from '../../../core/recipes/commands.ts';
import { checkDatapath, datapathParameter } from '../datapath.ts';
import { restoreChassisAction } from '../restore-chassis.ts';
import { addWorkloadAction } from '../workloads/add-workload.ts';
import { exampleParameter } from '../workloads/example.ts';
import { northboundData } from '../data/northbound-data.ts';
import { defineRecipe } from '../../../core/recipes/define-recipe.ts';
import type { CanarySpec } from '../../../core/recipes/recipe.ts';
import { buildSwitchTemplateCommand, getDatabaseFile, microovnCommonFolder } from './commands.ts';
import { planMicroovnDeploy } from './deploy.ts';
import { planMicroovnAddMember, planMicroovnRemoveMember } from './resize.ts';
import { ovsdbRaft } from '../traits.ts';
import { microovnWarnings } from '../warning-codes.ts';
import { createNorthboundClient } from '../client/test-client.ts';
import { listElectionTimers } from '../timers.ts';
import { ovnDrillWorkloads } from '../client/workloads.ts';
import { ovnRaftPorts } from '../traffic/ports.ts';
import { ovnConnection } from '../connections.ts';
import type { LogFile } from '../../../core/recipes/log-file.ts';
import { ovsLogs } from '../logs.ts';
import { microovnTroubles } from './troubles.ts';
import { withStoppedDaemons } from './observe/stopped-daemons.ts';
import { withFormerMemberWarnings } from './observe/former-members.ts';
import { withMemberDiagnoses } from './observe/member-diagnoses.ts';
import { withMicroovnAdvice } from './observe/product-advice.ts';
import { withTunnelAddressWarnings } from './observe/tunnel-addresses.ts';
import { microovnRecoverAction } from './recover.ts';
import { createOvsdbMembershipReader } from '../recovery/stored-membership.ts';
import { describeOvnConfig } from '../config.ts';
import { ovsdbDisk } from '../disk.ts';
import { microovnFiles } from './files.ts';
import { withSolutions } from '../../../core/recipes/troubles/solution.ts';
import { chassisFollowsScript } from '../solutions/common.ts';
import { microovnSolutions } from '../solutions/microovn.ts';
import { describeOvnAccess } from '../client-access.ts';
import { microovnRoleRules } from './role-rules.ts';

/** Unlike plain OVN, MicroOVN creates a database file that is missing. */
const ovnTraits = { ...ovsdbRaft.traits, forecast: { ...ovsdbRaft.traits.forecast, afterWipe: 'new-server' } } as const;
const northboundDatabase = { ...northbound, traits: ovnTraits };
const southboundDatabase = { ...southbound, traits: ovnTraits };

/** MicroOVN's own database, which lists the members. MicroOVN decides which of them vote (`assignsVotes`). */
const clusterDatabase = {
  id: 'cluster',
  title: 'MicroOVN cluster',
  short: 'MicroOVN',
  ...ovsdbRaft,
  traits: { ...ovsdbRaft.traits, assignsVotes: true, forecast: { ...ovsdbRaft.traits.forecast, afterWipe: 'resync' } },
  ports: { peers: 6645 },
} as const;

const clientTlsFiles = {
  certificate: `${microovnCommonFolder}/data/pki/client-cert.pem`,
  key: `${microovnCommonFolder}/data/pki/client-privkey.pem`,
  caCertificate: `${microovnCommonFolder}/data/pki/cacert.pem`,
};

const info: Omit<RecipeInfo, 'actions'> = {
  kind: 'microovn',
  title: 'MicroOVN',
  purpose: "Sets up OVN's virtual switches and routers with a few commands.",
  recreated: "The `microovn` command is Quorate's re-creation. OVN is real.",
  summary: 'Set up as in the official tutorial: bootstrap, tokens, joins.',
  defaultNodes: 3,
  databases: [clusterDatabase, northboundDatabase, southboundDatabase],
  warnings: microovnWarnings,
  parameters: [
    {
      key: 'form',
      title: 'Form the cluster',
      help: 'Otherwise the nodes are only started, and you run `microovn cluster bootstrap` and `join` yourself.',
      type: 'boolean',
      default: true,
    },
    {
      key: 'electionTimer',
      title: 'OVN election timer',
      help: 'A follower that receives nothing from its leader for this long starts an election. MicroOVN itself uses 16000 ms.',
      type: 'integer',
      default: 16_000,
      min: 100,
      max: 600_000,
      unit: 'ms',
    },
    datapathParameter,
    demoParameter,
    exampleParameter,
    namespacesParameter,
  ],
  console: [
    'microovn status',
    'microovn cluster list',
    'microovn.ovn-nbctl show',
    'microovn.ovn-sbctl show',
    'microovn.ovs-vsctl show',
    `microovn.ovn-appctl -t ${microovnCommonFolder}/run/ovn/ovnnb_db.ctl cluster/status OVN_Northbound`,
    'ping -c 3 -I vm1 10.0.0.2',
  ],
  connections: [northbound, southbound].map(({ id, ports }) => ovnConnection(id, ports.clients, clientTlsFiles)),
  privileges: openVswitchPrivileges,
  canResize: true,
  hasNetwork: true,
};

const logFolder = '/var/snap/microovn/common/logs';

/** The log files, one per service. The daemon's log has no levels (`resources/images/microovn/src/daemon/log.ts`). */
const logs: readonly LogFile[] = [
  { name: 'daemon', path: `${logFolder}/daemon.log`, format: { timestampPattern: /^([\dT:.-]+Z) / } },
  ...ovsLogs(logFolder, ['ovn-ovsdb-server-nb', 'ovn-ovsdb-server-sb', 'ovn-northd', 'chassis']),
  ...ovsLogs(logFolder, ['switch', 'switch-database', 'cluster']),
];

/**
 * Returns the paths and the start command of one ovsdb-server.
 * @param socketStem the path of its sockets below `run`, without the extension
 * @param serviceName also the name of its log
 */
const buildServerPaths = (socketStem: string, serviceName: string) => ({
  socket: `${microovnCommonFolder}/run/${socketStem}.sock`,
  controlSocket: `${microovnCommonFolder}/run/${socketStem}.ctl`,
  log: `${microovnCommonFolder}/logs/${serviceName}.log`,
  appctl: 'microovn.ovn-appctl',
  // The cluster database has no service of its own, because it is a part of the MicroOVN daemon.
  ...(serviceName === 'cluster'
    ? {}
    : { service: { name: serviceName, startCommand: `snap start microovn.${serviceName}` } }),
});

const northboundServerPaths = buildServerPaths('ovn/ovnnb_db', 'ovn-ovsdb-server-nb');

/**
 * Returns the paths and the start command of a chassis daemon.
 * @param socketFolder relative to `run`
 * @param service the name of its runit service and its log
 * @param snapService the service of the snap that starts it
 */
const buildDaemonPaths = (program: string, socketFolder: string, service: string, snapService = service) => ({
  program,
  service,
  startCommand: `snap start microovn.${snapService}`,
  runFolder: `${microovnCommonFolder}/run/${socketFolder}`,
  log: `${microovnCommonFolder}/logs/${service}.log`,
});

/** Where the observer finds the sockets, files and logs of OVN in a MicroOVN node. */
const sources: OvnSources = {
  databases: [
    {
      ...clusterDatabase,
      name: 'MicroOVN',
      ...buildServerPaths('cluster/db', 'cluster'),
      file: getDatabaseFile('cluster'),
      freeSpacePath: `${microovnCommonFolder}/state`,
    },
    {
      ...northboundDatabase,
      name: 'OVN_Northbound',
      ...northboundServerPaths,
      freeSpacePath: `${microovnCommonFolder}/data/central/db/ovnnb_db.db`,
    },
    {
      ...southboundDatabase,
      name: 'OVN_Southbound',
      ...buildServerPaths('ovn/ovnsb_db', 'ovn-ovsdb-server-sb'),
      freeSpacePath: `${microovnCommonFolder}/data/central/db/ovnsb_db.db`,
    },
  ],
  createMembershipObserver: (lab, ovn) =>
    lab.addPart(new MembersWatch(lab, ovn, `${microovnCommonFolder}/state/control.socket`)),
  hasWorkloads: true,
  clients: {
    getTlsFiles: () => clientTlsFiles,
    getServerCertificatePath: (id) => `${microovnCommonFolder}/data/pki/ovn${id}-cert.pem`,
    listenerSource: 'by table',
    getRenewalRemedy: (node, certificateOwner) => ({
      do: 'type',
      node,
      command: `microovn certificates reissue ${certificateOwner === 'client' ? certificateOwner : `ovn${certificateOwner}`}`,
    }),
  },
  northd: {
    runFolder: `${microovnCommonFolder}/run/ovn`,
    logPath: `${microovnCommonFolder}/logs/ovn-northd.log`,
    startedBy: 'runit',
    startCommand: 'snap start microovn.ovn-northd',
  },
  chassis: {
    controller: buildDaemonPaths('ovn-controller', 'ovn', 'chassis'),
    vswitchd: buildDaemonPaths('ovs-vswitchd', 'switch', 'switch'),
    database: buildDaemonPaths('ovsdb-server', 'switch', 'switch-database', 'switch'),
  },
};

/**
 * The test client of drills and experiments. It knows the addresses of all servers, and writes to the leader with the
 * certificate of its own node.
 */
const canary: CanarySpec = {
  database: northbound.id,
  getObservedSettings: ({ electionTimer }) => (electionTimer === null ? {} : { electionTimer }),
  createClient: (clientNode) =>
    createNorthboundClient(clientNode, clientTlsFiles, { socketPath: northboundServerPaths.socket }),
  workloads: ovnDrillWorkloads,
  buildKillServerCommand: (node) => ({
    node,
    words: ['pkill', '-KILL', '-F', `${microovnCommonFolder}/run/ovn/ovnnb_db.pid`],
  }),
};

/** The recipe `microovn`: a MicroOVN cluster that is set up and resized with MicroOVN's own commands. */
export const microovn = defineRecipe({
  info,
  describeClientAccess: (lab) =>
    describeOvnAccess(lab, { databases: sources.databases, route: 'every-server', tls: clientTlsFiles }),
  image: 'microovn',
  config: describeOvnConfig({ buildChassisCommand: buildSwitchTemplateCommand, programPrefix: 'microovn.' }),
  programPattern: /^micro(?:ovn|cloud)/,
  logs,
  listKnownPorts: () => [
    ...ovnRaftPorts,
    { transport: 'TCP', port: 6686, name: 'MicroOVN' },
    { transport: 'TCP', port: 6645, name: 'MicroOVN DB' },
    { transport: 'TCP', port: 6646, name: 'MicroOVN DB' },
  ],
  networks: () => ovnNetworks,
  check: checkDatapath,
  planDeploy: planMicroovnDeploy,
  planAddMember: planMicroovnAddMember,
  planRemoveMember: planMicroovnRemoveMember,
  getRoleRules: () => microovnRoleRules,
  // A `microovn` process runs for the whole of a bootstrap or a join, so the node is idle when none is left.
  buildIdleWaitCommand: waitForExitCommand('microovn', 90),
  actions: [addWorkloadAction('microovn.'), restoreChassisAction('microovn.'), microovnRecoverAction],
  // The leader kicks an offline voter out of MicroOVN's own database, and that member returns as a stand-by or spare.
  readStoredMembership: async (operator, request) =>
    request.databaseId === clusterDatabase.id
      ? 'none'
      : createOvsdbMembershipReader(getDatabaseFile)(operator, request),
  disk: ovsdbDisk(`${microovnCommonFolder}/data/central/db`, `${microovnCommonFolder}/state/database`),
  files: microovnFiles,
  troubles: withSolutions(microovnTroubles, microovnSolutions, chassisFollowsScript),
  canary,
  // MicroOVN creates its databases with this timer.
  listTimers: () => listElectionTimers(16_000),
  data: northboundData({
    idleMiB: 60,
    socketPath: northboundServerPaths.socket,
    databaseFile: getDatabaseFile(northbound.id),
    programPrefix: 'microovn.',
  }),
  observe: observeWith(
    (lab) => {
      const ovn = withMicroovnAdvice(lab, withTunnelAddressWarnings(lab, watchOvn(lab, sources)));
      return withMemberDiagnoses(lab, withFormerMemberWarnings(lab.request.name, withStoppedDaemons(lab, ovn)));
    },
    {
      probesPeers: true,
    },
  ),
});
