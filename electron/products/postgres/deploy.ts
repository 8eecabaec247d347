import { LabError } from '../../../shared/errors.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import type { NodeCommand, Step } from '../../core/steps/step.ts';
import { commandsStep } from '../../core/recipes/commands.ts';
import { imageAndNetworkSteps, nodesStep, listNodesToDeploy, type NodeKind } from '../../core/recipes/lab-objects.ts';
import type { LabContext } from '../../core/recipes/lab.ts';
import { findReplica } from '../../core/recipes/manual-promotion.ts';
import {
  allowClients,
  ensureClientDatabase,
  ensurePasswordFiles,
  baseBackupCommand,
  createDatabase,
  createRoles,
  initdbCommand,
  capturePasswords,
  postgresNetworks,
  generatePassword,
  passwordCaptureNames,
  startServer,
  writePasswords,
  writeReplicationSettings,
} from './commands.ts';
import { postgresHealthStep } from './health-step.ts';
import {
  requirePostgresDatabase,
  getPostgresHost,
  listServerObjectNames,
  getPostgresNodeAddresses,
} from './server-state.ts';
import { adoptSettings, readSettingsStep } from './new-standby.ts';

/** The name of the clients' role and of their database. */
export const appRoleName = 'app';

/** Describes the container of a PostgreSQL node, whose root must be able to become the user postgres. */
export const postgresNodeKind = (image: string): NodeKind => ({
  image,
  networks: postgresNetworks,
  needs: ['become-users'],
  pids: 256,
});

/**
 * Plans the deployment of a PostgreSQL lab: creates the primary, and copies it to the standbys. The same plan finishes
 * an incomplete lab, and does not change nodes that have data.
 */
export function planPostgresDeployment(lab: LabContext): readonly Step[] {
  const { request, subnets, image } = lab;
  const nodes = listNodesToDeploy(request, lab.found);
  const infrastructureSteps = [
    ...imageAndNetworkSteps(request, subnets, 'postgres', postgresNodeKind(image)),
    nodesStep(
      request,
      nodes.map((node) => getPostgresNodeAddresses(lab, node)),
      postgresNodeKind(image),
      nodes[0],
    ),
  ];
  if (!shouldSetUpServers(request)) return infrastructureSteps;
  // A step whose work is already done gets no commands, and is dropped.
  const { primary, missing, stopped } = readDeploymentState(lab, nodes);
  const isNewPrimary = missing.includes(primary);
  const newStandbys = missing.filter((node) => node !== primary);
  return [
    ...infrastructureSteps,
    ...withoutEmptySteps(
      commandsStep('primary', `Create the database on ${primary}`, isNewPrimary ? [primaryChain(lab, primary)] : [], {
        // Begin as soon as the primary's node runs. The last argument of `nodesStep` above starts that node first.
        asNodesStart: true,
      }),
      commandsStep(
        'start',
        `Start the ${stopped.length === 1 ? 'server' : 'servers'} on ${formatList(stopped)}`,
        stopped.map((node) => [startServer(node)]),
      ),
      commandsStep(
        'roles',
        `Create what is missing on ${primary}`,
        isNewPrimary ? [] : [completePrimary(lab, primary)],
      ),
      ...(isNewPrimary || newStandbys.length === 0 ? [] : [capturePasswordsStep(primary), readSettingsStep(primary)]),
      createStandbysStep(lab, primary, newStandbys, { adoptsSettings: !isNewPrimary }),
    ),
    postgresHealthStep(nodes),
  ];
}

/** Whether Quorate sets up the servers. With the setting `form` off, it only starts the nodes. */
export const shouldSetUpServers = ({ settings }: LabRequest): boolean => settings['form'] !== false;
const isSynchronous = ({ settings }: LabRequest): boolean => settings['synchronous'] === true;

/** Returns these steps without the command steps that have no commands. */
export const withoutEmptySteps = (...candidates: readonly Step[]): readonly Step[] =>
  candidates.filter((step) => step.kind !== 'commands' || step.chains.length > 0);

/** Returns the step that captures the lab's passwords on the primary, for a new standby. */
export const capturePasswordsStep = (primary: string): Step =>
  commandsStep('passwords', `Read the passwords on ${primary}`, [capturePasswords(primary)]);

/**
 * Returns the step that copies the primary's data to new standbys and starts them. With `adoptsSettings`, the standbys
 * also take over the primary's configuration. Earlier steps must have captured the passwords and, with
 * `adoptsSettings`, the primary's configuration files.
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
      ...configureNode(lab, node, user),
      ...(adoptsSettings ? adoptSettings(lab, primary, node) : []),
      ...writePasswords(node, user),
      baseBackupCommand(node, getPostgresHost(lab, primary)),
      startServer(node),
    ]),
    { timeout: 180_000 },
  );
}

const configureNode = ({ request }: LabContext, node: string, user: string): readonly NodeCommand[] => [
  writeReplicationSettings(node, isSynchronous(request)),
  allowClients(node, user),
];

/** Returns the commands that set up a new primary: its settings, data directory, passwords, roles and database. */
const primaryChain = (lab: LabContext, node: string): readonly NodeCommand[] => [
  ...configureNode(lab, node, appRoleName),
  initdbCommand(node),
  startServer(node),
  generatePassword(node, passwordCaptureNames.replicator),
  generatePassword(node, passwordCaptureNames.client),
  ...writePasswords(node, appRoleName),
  createRoles(node, appRoleName),
  createDatabase(node, appRoleName),
];

/**
 * Returns the commands that create the roles and the database that a primary can lack after an interrupted deployment.
 * The view of a stopped server lists neither roles nor databases, so the commands may run although these exist. They
 * therefore leave existing ones unchanged.
 */
function completePrimary({ view }: LabContext, node: string): readonly NodeCommand[] {
  const createRolesCommands = [
    ...ensurePasswordFiles(node, appRoleName),
    ...capturePasswords(node),
    createRoles(node, appRoleName),
  ];
  return [
    ...(listServerObjectNames(view, 'role').includes(appRoleName) ? [] : createRolesCommands),
    ...(listServerObjectNames(view, 'database').includes(appRoleName) ? [] : [ensureClientDatabase(node, appRoleName)]),
  ];
}

interface DeploymentState {
  readonly primary: string;
  /** Nodes without data. */
  readonly missing: readonly string[];
  /** Nodes with data whose server is stopped. */
  readonly stopped: readonly string[];
}

/**
 * Determines the primary, and which nodes still need data or a start.
 * @throws LabError 'source/silent' if a server may be running but does not respond; 'input/invalid' if the user must
 *   first choose the primary
 */
function readDeploymentState(lab: LabContext, nodes: readonly string[]): DeploymentState {
  const [firstNode = ''] = nodes;
  // A node in the state `created` has never been started.
  const hasRun = (node: string) => lab.found.nodes.some((one) => one.node === node && one.state !== 'created');
  if (!nodes.some(hasRun)) return { primary: firstNode, missing: nodes, stopped: [] };
  const database = requirePostgresDatabase(lab);
  // A replica's `kind` is `none` if its node has no data, and `stopped` if it has data but its server does not run.
  const missing = nodes.filter((node) => !hasRun(node) || findReplica(database, node)?.kind === 'none');
  if (missing.length === nodes.length) return { primary: firstNode, missing, stopped: [] };
  const unresponsiveNode = nodes.find((node) => !missing.includes(node) && isUnresponsive(database, node));
  if (unresponsiveNode !== undefined)
    throw new LabError('source/silent', `It is unknown whether the server of ${unresponsiveNode} runs.`, {
      fix: `Restart ${unresponsiveNode}, then finish the lab.`,
    });
  const stopped = nodes.filter((node) => findReplica(database, node)?.kind === 'stopped');
  const { leaders } = getQuorum(database);
  if (leaders.length > 1)
    throw new LabError('input/invalid', `${formatList(leaders)} are primaries.`, {
      field: 'lab',
      fix: 'Make one of them a standby first.',
    });
  // If no primary is running, take the only stopped server whose files are those of a primary.
  const [stoppedPrimary, secondStoppedPrimary] = stopped.filter((node) => findReplica(database, node)?.leads === true);
  const onlyStoppedPrimary = secondStoppedPrimary === undefined ? stoppedPrimary : undefined;
  const primary = leaders[0] ?? onlyStoppedPrimary;
  if (primary === undefined)
    throw new LabError('input/invalid', 'There is no primary.', {
      field: 'lab',
      fix: `${secondStoppedPrimary === undefined ? 'Promote the standby' : 'Start the server'} whose rows you want to keep, then finish the lab.`,
    });
  // Starting another former primary would cause a split brain.
  const formerPrimary = stopped.find((node) => node !== primary && findReplica(database, node)?.leads === true);
  if (formerPrimary === undefined) return { primary, missing, stopped };
  throw new LabError('input/invalid', `${formerPrimary} would start as a second primary, beside ${primary}.`, {
    field: 'lab',
    fix: `Make it a standby first: \`quorate do ${lab.request.name} rejoin ${formerPrimary}\``,
  });
}

function isUnresponsive(database: DatabaseView, node: string): boolean {
  const replica = findReplica(database, node);
  return replica?.answers !== true && replica?.kind !== 'stopped';
}
