import { LabError } from '../../../shared/errors.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';
import { listed } from '../../../shared/text/sentences.ts';
import type { NodeCommand, Step } from '../../core/steps/step.ts';
import { commandsStep } from '../../core/recipes/commands.ts';
import { imageAndNetworkSteps, nodesStep, requestedNodes, type NodeKind } from '../../core/recipes/lab-objects.ts';
import type { Lab } from '../../core/recipes/lab.ts';
import { replicaOn } from '../../core/recipes/promote-by-hand.ts';
import {
  allowClients,
  completeDatabase,
  completePasswords,
  copyFrom,
  createDatabase,
  createRoles,
  initialise,
  knownPasswords,
  networks,
  newPassword,
  passwords,
  startServer,
  writePasswords,
  writeSettings,
} from './commands.ts';
import { healthStep } from './health-step.ts';
import { databaseOf, hostOf, namesOf, placeAt } from './server-state.ts';
import { adoptSettings, readSettingsStep } from './new-standby.ts';

/** The role of clients, and the name of their database. */
export const client = 'app';

/** A node whose root can become the user postgres. */
export const nodeKind = (image: string): NodeKind => ({ image, networks, needs: ['become-users'], pids: 256 });

/** Creates the primary and its standbys, or finishes an incomplete lab. Nodes that have data are not changed. */
export function deploySteps(lab: Lab): readonly Step[] {
  const { request, subnets, image } = lab;
  const nodes = requestedNodes(request, lab.found);
  const before = [
    ...imageAndNetworkSteps(request, subnets, 'postgres', nodeKind(image)),
    nodesStep(
      request,
      nodes.map((node) => placeAt(lab, node)),
      nodeKind(image),
      nodes[0],
    ),
  ];
  if (!forms(request)) return before;
  const { primary, missing, stopped } = stateOf(lab, nodes);
  const isNew = missing.includes(primary);
  const standbys = missing.filter((node) => node !== primary);
  return [
    ...before,
    ...steps(
      commandsStep('primary', `Create the database on ${primary}`, isNew ? [primaryChain(lab, primary)] : [], {
        asNodesStart: true,
      }),
      commandsStep(
        'start',
        `Start the ${stopped.length === 1 ? 'server' : 'servers'} on ${listed(stopped)}`,
        stopped.map((node) => [startServer(node)]),
      ),
      commandsStep('roles', `Create what is missing on ${primary}`, isNew ? [] : [missingOn(lab, primary)]),
      ...(isNew || standbys.length === 0 ? [] : [passwordStep(primary), readSettingsStep(primary)]),
      copyStep(lab, primary, standbys, { adoptsSettings: !isNew }),
    ),
    healthStep(nodes),
  ];
}

export const forms = ({ settings }: LabRequest): boolean => settings['form'] !== false;
const isSynchronous = ({ settings }: LabRequest): boolean => settings['synchronous'] === true;

/** Leaves out steps without commands. */
export const steps = (...all: readonly Step[]): readonly Step[] =>
  all.filter((step) => step.kind !== 'commands' || step.chains.length > 0);

/** Reads the passwords of the lab, for a new standby. */
export const passwordStep = (primary: string): Step =>
  commandsStep('passwords', `Read the passwords on ${primary}`, [knownPasswords(primary)]);

/**
 * Copies the data of the primary to new standbys, and starts them. The passwords must be known, and with
 * `adoptsSettings` the settings.
 */
export function copyStep(
  lab: Lab,
  primary: string,
  standbys: readonly string[],
  { user = client, adoptsSettings = false },
): Step {
  return commandsStep(
    'copy',
    `Copy the database to ${listed(standbys)}`,
    standbys.map((node) => [
      ...settingsOf(lab, node, user),
      ...(adoptsSettings ? adoptSettings(lab, primary, node) : []),
      ...writePasswords(node, user),
      copyFrom(node, hostOf(lab, primary)),
      startServer(node),
    ]),
    { timeout: 180_000 },
  );
}

const settingsOf = ({ request }: Lab, node: string, user: string): readonly NodeCommand[] => [
  writeSettings(node, isSynchronous(request)),
  allowClients(node, user),
];

const primaryChain = (lab: Lab, node: string): readonly NodeCommand[] => [
  ...settingsOf(lab, node, client),
  initialise(node),
  startServer(node),
  newPassword(node, passwords.replicator),
  newPassword(node, passwords.client),
  ...writePasswords(node, client),
  createRoles(node, client),
  createDatabase(node, client),
];

/**
 * What a primary with data can lack if a deploy was interrupted. A stopped server lists neither roles nor databases, so
 * these commands keep whatever exists.
 */
function missingOn({ view }: Lab, node: string): readonly NodeCommand[] {
  const roles = [...completePasswords(node, client), ...knownPasswords(node), createRoles(node, client)];
  return [
    ...(namesOf(view, 'role').includes(client) ? [] : roles),
    ...(namesOf(view, 'database').includes(client) ? [] : [completeDatabase(node, client)]),
  ];
}

interface State {
  readonly primary: string;
  /** Nodes without data. */
  readonly missing: readonly string[];
  /** Nodes with data whose server is stopped. */
  readonly stopped: readonly string[];
}

/**
 * @throws LabError 'source/silent' if a server may be running but does not respond; 'input/invalid' if somebody must
 *   first choose the primary
 */
function stateOf(lab: Lab, nodes: readonly string[]): State {
  const [first = ''] = nodes;
  const hasRun = (node: string) => lab.found.nodes.some((one) => one.node === node && one.state !== 'created');
  if (!nodes.some(hasRun)) return { primary: first, missing: nodes, stopped: [] };
  const database = databaseOf(lab);
  const missing = nodes.filter((node) => !hasRun(node) || replicaOn(database, node)?.kind === 'none');
  if (missing.length === nodes.length) return { primary: first, missing, stopped: [] };
  const silent = nodes.find((node) => !missing.includes(node) && isSilent(database, node));
  if (silent !== undefined)
    throw new LabError('source/silent', `It is unknown whether the server of ${silent} runs.`, {
      fix: `Restart ${silent}, then finish the lab.`,
    });
  const stopped = nodes.filter((node) => replicaOn(database, node)?.kind === 'stopped');
  const { leaders } = quorumOf(database);
  if (leaders.length > 1)
    throw new LabError('input/invalid', `${listed(leaders)} are primaries.`, {
      field: 'lab',
      fix: 'Make one of them a standby first.',
    });
  // The last known role of a stopped server is that of its files.
  const [only, second] = stopped.filter((node) => replicaOn(database, node)?.leads === true);
  const [primary = second === undefined ? only : undefined] = leaders;
  if (primary === undefined)
    throw new LabError('input/invalid', 'There is no primary.', {
      field: 'lab',
      fix: `${second === undefined ? 'Promote the standby' : 'Start the server'} whose rows you want to keep, then finish the lab.`,
    });
  // Another old primary would split the cluster.
  const old = stopped.find((node) => node !== primary && replicaOn(database, node)?.leads === true);
  if (old === undefined) return { primary, missing, stopped };
  throw new LabError('input/invalid', `${old} would start as a second primary, beside ${primary}.`, {
    field: 'lab',
    fix: `Make it a standby first: \`quorate do ${lab.request.name} rejoin ${old}\``,
  });
}

function isSilent(database: DatabaseView, node: string): boolean {
  const replica = replicaOn(database, node);
  return replica?.answers !== true && replica?.kind !== 'stopped';
}
