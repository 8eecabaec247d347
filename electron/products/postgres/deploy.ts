import { LabError } from '../../../shared/errors.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import type { NodeCommand, Step } from '../../core/steps/step.ts';
import { commandsStep, nodeCommand } from '../../core/recipes/commands.ts';
import { imageAndNetworkSteps, nodesStep, listNodesToDeploy, type NodeKind } from '../../core/recipes/lab-objects.ts';
import type { LabContext } from '../../core/recipes/lab.ts';
import { findReplica } from '../../core/recipes/manual-promotion.ts';
import {
  allowClientsCommand,
  ensureClientDatabaseCommand,
  ensurePasswordFilesCommands,
  baseBackupCommand,
  buildInPartialFolder,
  createClientDatabaseCommand,
  createRolesCommand,
  initdbCommand,
  capturePasswordsCommands,
  postgresNetworks,
  generatePasswordCommand,
  startNewPostgresCommand,
  startPostgresCommand,
  writePasswordsCommands,
  writeReplicationSettingsCommand,
  postgresDataFolder,
  postgresConfigFolder,
  replicatorPasswordFile,
  postgresUnit,
} from './commands.ts';
import { adaptCopiedSettingsCommand } from './standby-settings.ts';
import { postgresHealthStep } from './health-step.ts';
import {
  requirePostgresDatabase,
  listServerObjectNames,
  getPostgresNodeAddresses,
  locateServer,
} from './server-state.ts';
import { installConfigFilesCommands, readConfigFilesStep } from './new-standby.ts';
import { shouldFormCluster, shellProbe } from '../../core/recipes/by-hand.ts';
import { bootstrapOf, guided, joinOf, onlyByProbe } from '../../core/steps/guide.ts';
import { createNoResponseError } from '../../core/recipes/no-response.ts';

/** The name of the PostgreSQL role that clients log in with, and of their database. */
export const appRoleName = 'app';

/** Describes the container of a PostgreSQL node. */
export const postgresNodeKind = (image: string): NodeKind => ({
  image,
  networks: postgresNetworks,
  needs: ['root'],
  maxProcesses: 256,
});

/**
 * Plans the deployment of a PostgreSQL lab: creates the primary, and copies it to the standbys. The same plan finishes
 * an incomplete lab, and does not change nodes that have data.
 */
export function planPostgresDeployment(lab: LabContext): readonly Step[] {
  const { request, subnets, image } = lab;
  const nodes = listNodesToDeploy(lab);
  const [nodeToStartFirst] = nodes;
  const infrastructureSteps = [
    ...imageAndNetworkSteps(request, subnets, 'postgres', postgresNodeKind(image)),
    nodesStep(
      request,
      nodes.map((node) => getPostgresNodeAddresses(lab, node)),
      postgresNodeKind(image),
      nodeToStartFirst,
    ),
  ];
  if (!shouldFormCluster(request)) return infrastructureSteps;
  // A step whose work is already done gets no commands, and is dropped.
  const { primary, nodesWithoutData, nodesWithStoppedServer } = readDeploymentState(lab, nodes);
  const isNewPrimary = nodesWithoutData.includes(primary);
  const newStandbys = nodesWithoutData.filter((node) => node !== primary);
  const addsStandbysToExistingPrimary = !isNewPrimary && newStandbys.length > 0;
  return [
    ...infrastructureSteps,
    ...withoutEmptySteps(
      commandsStep('primary', `Create the database on ${primary}`, isNewPrimary ? [setUpPrimary(lab, primary)] : [], {
        // Begin as soon as the primary's node runs. In a new lab, that is the node that is started first.
        runsAsEachNodeStarts: true,
      }),
      commandsStep(
        'start',
        `Start the ${nodesWithStoppedServer.length === 1 ? 'server' : 'servers'} on ${formatList(nodesWithStoppedServer)}`,
        nodesWithStoppedServer.map((node) => [startPostgresCommand(locateServer(lab, node))]),
      ),
      commandsStep(
        'roles',
        `Create what is missing on ${primary}`,
        isNewPrimary ? [] : [createMissingRolesAndDatabase(lab, primary)],
      ),
      ...(addsStandbysToExistingPrimary ? [readConfigFilesStep(primary)] : []),
      createStandbysStep(lab, primary, newStandbys, { adoptsSettings: !isNewPrimary }),
    ),
    postgresHealthStep(nodes),
  ];
}

const isSynchronous = ({ settings }: LabRequest): boolean => settings['synchronous'] === true;

/** Returns these steps without the command steps that have no commands. */
export const withoutEmptySteps = (...candidates: readonly Step[]): readonly Step[] =>
  candidates.filter((step) => step.kind !== 'commands' || step.chains.length > 0);

/**
 * Returns the step that copies the primary's data to new standbys and starts them. With `adoptsSettings`, the standbys
 * also take over the primary's configuration. Earlier steps must have captured the passwords or, with
 * `adoptsSettings`, the primary's files.
 */
export function createStandbysStep(
  lab: LabContext,
  primary: string,
  standbys: readonly string[],
  { user = appRoleName, adoptsSettings = false },
): Step {
  return commandsStep(
    'copy',
    `Copy the database to ${formatList(standbys)}`,
    standbys.map((node) => [
      ...guided(
        {
          ...joinOf(node, 'configure'),
          title: `Configure ${node}`,
          explanation: `Gives ${node} the primary's settings, so that it can take over, and the password for replication.`,
          probe: shellProbe(node, `grep -q :replicator: ${replicatorPasswordFile} && ${acceptsStandbysLine}`),
        },
        [
          ...configureNode(lab, node, user),
          ...(adoptsSettings ? installConfigFilesCommands(lab, primary, node) : writePasswordsCommands(node, user)),
        ],
        0,
      ),
      ...guided(
        {
          ...joinOf(node, 'copy'),
          title: `Copy the database to ${node}`,
          explanation: `Copies the data directory of ${primary}, and notes in the copy that it is a standby of ${primary}.`,
          probe: nodeCommand(node, 'test', '-e', `${postgresDataFolder}/standby.signal`),
        },
        [
          buildInPartialFolder((folder) => baseBackupCommand(node, locateServer(lab, primary), folder)),
          ...(adoptsSettings
            ? [
                adaptCopiedSettingsCommand(
                  { ...locateServer(lab, node), dataFolder: postgresDataFolder },
                  locateServer(lab, primary),
                ),
              ]
            : []),
        ],
        0,
      ),
      ...guided(
        {
          ...joinOf(node, 'start'),
          title: `Start the standby on ${node}`,
          explanation: `${node} replays the write-ahead log, and then streams every change from ${primary}.`,
          probe: isRunningProbe(node),
        },
        [startNewPostgresCommand(node)],
      ),
    ]),
    { timeout: 180_000 },
  );
}

const configureNode = ({ request }: LabContext, node: string, user: string): readonly NodeCommand[] => [
  writeReplicationSettingsCommand(node, isSynchronous(request)),
  allowClientsCommand(node, user),
];

/** Succeeds if the files of a node let standbys on other nodes connect. */
const acceptsStandbysLine = `cd ${postgresConfigFolder} && grep -rqs '^ *listen_addresses' . ${postgresDataFolder}/postgresql.auto.conf && grep -E '^host\\w*\\s+replication' pg_hba.conf | grep -qvE '127\\.0\\.0\\.1|::1'`;

const isRunningProbe = (node: string) => nodeCommand(node, 'pgrep', '-x', 'postgres');

/** Returns the commands that set up a new primary: its settings, data directory, passwords, roles and database. */
function setUpPrimary(lab: LabContext, node: string): readonly NodeCommand[] {
  const isRunning =
    lab.byHand?.view.databases.some((database) => findReplica(database, node)?.kind === 'active') === true;
  const recalls = capturePasswordsCommands(node, appRoleName);
  const generateCommands = recalls.flatMap((recall) =>
    recall.capture === undefined
      ? []
      : [{ ...generatePasswordCommand(node, recall.capture.name), capture: { ...recall.capture, recall } }],
  );
  const query = (sql: string) => shellProbe(node, `psql -XAtc "${sql}" | grep -qx t`);
  return [
    ...guided(
      {
        ...bootstrapOf(node, 'configure'),
        title: `Let standbys connect to ${node}`,
        explanation: 'PostgreSQL only listens on localhost at first, and pg_hba.conf admits no standby.',
        probe: shellProbe(node, acceptsStandbysLine),
        isDone: onlyByProbe,
      },
      [
        ...configureNode(lab, node, appRoleName),
        ...(isRunning ? [nodeCommand(node, 'systemctl', 'restart', postgresUnit)] : []),
      ],
      0,
    ),
    ...guided(
      {
        ...bootstrapOf(node, 'initdb'),
        title: 'Create the data directory',
        explanation: 'Only the primary runs initdb. Each standby starts from a copy of its files.',
        probe: nodeCommand(node, 'test', '-e', `${postgresDataFolder}/PG_VERSION`),
      },
      [buildInPartialFolder((folder) => initdbCommand(node, folder))],
    ),
    ...guided(
      {
        ...bootstrapOf(node, 'start'),
        title: `Start the primary on ${node}`,
        explanation: 'A server without the file standby.signal accepts writes.',
        probe: isRunningProbe(node),
      },
      [startNewPostgresCommand(node)],
    ),
    ...guided(
      {
        ...bootstrapOf(node, 'roles'),
        title: 'Create the roles',
        explanation: `Standbys log in as replicator, and clients as ${appRoleName}. Their passwords go into .pgpass files.`,
        probe: query(`SELECT to_regrole('replicator') IS NOT NULL AND to_regrole('${appRoleName}') IS NOT NULL`),
        isDone: onlyByProbe,
      },
      [...generateCommands, ...writePasswordsCommands(node, appRoleName), createRolesCommand(node, appRoleName)],
    ),
    ...guided(
      {
        ...bootstrapOf(node, 'database'),
        title: `Create the database ${appRoleName}`,
        explanation: 'Clients write to it, and so do drills.',
        probe: query(`SELECT true FROM pg_database WHERE datname = '${appRoleName}'`),
        isDone: onlyByProbe,
      },
      [createClientDatabaseCommand(node, appRoleName)],
    ),
  ];
}

/**
 * Returns the commands that create the roles and the database, which a primary can lack after an interrupted
 * deployment. The commands leave existing ones unchanged. That matters for a stopped server, whose view lists no roles
 * or databases.
 */
function createMissingRolesAndDatabase({ view }: LabContext, node: string): readonly NodeCommand[] {
  const createRolesCommands = [
    ...ensurePasswordFilesCommands(node, appRoleName),
    ...capturePasswordsCommands(node, appRoleName),
    createRolesCommand(node, appRoleName),
  ];
  const hasAppRole = listServerObjectNames(view, 'role').includes(appRoleName);
  const hasAppDatabase = listServerObjectNames(view, 'database').includes(appRoleName);
  return [
    ...(hasAppRole ? [] : createRolesCommands),
    ...(hasAppDatabase ? [] : [ensureClientDatabaseCommand(node, appRoleName)]),
  ];
}

interface DeploymentState {
  readonly primary: string;
  readonly nodesWithoutData: readonly string[];
  /** Nodes with data whose server is stopped. */
  readonly nodesWithStoppedServer: readonly string[];
}

/**
 * Determines the primary, and which nodes still need data or a start.
 * @throws LabError 'source/silent' if a server may be running but does not respond; 'input/invalid' if the user must
 *   first choose the primary
 */
function readDeploymentState(lab: LabContext, nodes: readonly string[]): DeploymentState {
  const [firstNode = ''] = nodes;
  // A node in the state `created` has never been started.
  const wasEverStarted = (node: string) =>
    lab.resources.nodes.some((container) => container.node === node && container.state !== 'created');
  if (!nodes.some(wasEverStarted)) return { primary: firstNode, nodesWithoutData: nodes, nodesWithStoppedServer: [] };
  const database = requirePostgresDatabase(lab);
  // A replica's `kind` is `none` if its node has no data, and `stopped` if it has data but its server does not run.
  const nodesWithoutData = nodes.filter(
    (node) => !wasEverStarted(node) || findReplica(database, node)?.kind === 'none',
  );
  if (nodesWithoutData.length === nodes.length)
    return { primary: firstNode, nodesWithoutData, nodesWithStoppedServer: [] };
  const unresponsiveNode = nodes.find((node) => !nodesWithoutData.includes(node) && isUnresponsive(database, node));
  if (unresponsiveNode !== undefined)
    throw createNoResponseError(lab.view, [unresponsiveNode], 'whether its server runs');
  const nodesWithStoppedServer = nodes.filter((node) => findReplica(database, node)?.kind === 'stopped');
  const { leaders: runningPrimaries } = getQuorum(database);
  if (runningPrimaries.length > 1)
    throw new LabError('input/invalid', `${formatList(runningPrimaries)} are primaries.`, {
      field: 'lab',
      fix: 'Make one of them a standby first.',
    });
  // If no primary is running, take the only stopped server whose files are those of a primary.
  const stoppedPrimaries = nodesWithStoppedServer.filter((node) => findReplica(database, node)?.leads === true);
  const areSeveralPrimariesStopped = stoppedPrimaries.length > 1;
  const onlyStoppedPrimary = areSeveralPrimariesStopped ? undefined : stoppedPrimaries[0];
  const primary = runningPrimaries[0] ?? onlyStoppedPrimary;
  if (primary === undefined)
    throw new LabError('input/invalid', 'There is no primary.', {
      field: 'lab',
      fix: `${areSeveralPrimariesStopped ? 'Start the server' : 'Promote the standby'} whose rows you want to keep, then finish the lab.`,
    });
  // Starting another former primary would cause a split brain.
  const formerPrimary = stoppedPrimaries.find((node) => node !== primary);
  if (formerPrimary === undefined) return { primary, nodesWithoutData, nodesWithStoppedServer };
  throw new LabError('input/invalid', `${formerPrimary} would start as a second primary, beside ${primary}.`, {
    field: 'lab',
    fix: `Make it a standby first: \`quorate do ${lab.request.name} rejoin ${formerPrimary}\``,
  });
}

function isUnresponsive(database: DatabaseView, node: string): boolean {
  const replica = findReplica(database, node);
  return replica?.answers !== true && replica?.kind !== 'stopped';
}
