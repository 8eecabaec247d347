import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Step } from '../../../core/steps/step.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import {
  allowClientsCommand,
  ensurePasswordFilesCommands,
  createRolesCommand,
  retainWalCommand,
  capturePasswordsCommands,
  reloadPostgresCommand,
} from '../../postgres/commands.ts';
import { createStandbysStep } from '../../postgres/deploy.ts';
import { readConfigFilesStep } from '../../postgres/new-standby.ts';
import { requireRunningActionNode } from '../../postgres/actions/guards.ts';
import { promoteAction } from '../../postgres/actions/promote.ts';
import { requirePrimaryToFollow, rejoinAction } from '../../postgres/actions/rejoin.ts';
import { describeStandbyProblem, replicationStatusCommand } from '../../postgres/health-step.ts';
import { requirePostgresDatabase, requirePrimaryNode, locateServer } from '../../postgres/server-state.ts';
import type { ActionRequest } from '../../../core/recipes/lab.ts';
import { nodeAction, type RecipeAction } from '../../../core/recipes/recipe.ts';
import { openatticDatabaseName } from '../commands.ts';
import { openatticHealthStep, pointHostsStep } from '../deploy.ts';
import { listRegisteredHosts } from '../hosts.ts';
import { findReplica } from '../../../core/recipes/manual-promotion.ts';
import { listNodesBeyondCut, createCutLinkError } from '../../../core/recipes/across-cuts.ts';
import { KnownLinks } from '../../../../shared/verdict/known-links.ts';

/**
 * The action that adds a streaming standby of openATTIC's shared database, which is otherwise a single point of
 * failure.
 */
export const addStandbyAction = nodeAction({
  info: {
    id: 'add-standby',
    title: 'Add a standby of the database on NODE',
    help: 'Copies the shared database to this node by streaming replication. If its host dies, you can promote this one.',
    group: 'Database',
    parameters: [],
  },
  plan: (actionRequest) => {
    const node = requireRunningActionNode(actionRequest);
    const database = requirePostgresDatabase(actionRequest);
    // The kind `none` marks a node without a replica.
    if (findReplica(database, node)?.kind !== 'none')
      throw new LabError('input/invalid', `${node} already has a replica of the database.`, {
        field: 'node',
        fix: 'If it does not replicate, run `rejoin`.',
      });
    const primary = requirePrimaryNode(database);
    if (!canReach(actionRequest, node, primary))
      throw createCutLinkError(
        actionRequest.request.name,
        `${node} cannot copy the database from ${primary}, because their link is cut`,
      );
    // If the primary has the only replica, it is not yet set up for replication.
    const isFirstStandby = database.replicas.filter(({ kind }) => kind !== 'none').length === 1;
    return [
      ...(isFirstStandby ? [preparePrimaryStep(primary)] : []),
      readConfigFilesStep(primary),
      createStandbysStep(actionRequest, primary, [node], { user: openatticDatabaseName, adoptsSettings: true }),
      {
        kind: 'wait',
        id: 'settled',
        title: `Wait until ${node} replicates`,
        node,
        timeout: 60_000,
        unmet: (view: LabView) => describeStandbyProblem(requirePostgresDatabase({ view }), node),
        exportedCommands: [replicationStatusCommand(primary)],
      },
    ];
  },
});

/**
 * Returns the step that prepares the primary for its first standby: passwords, the replication role, access rules and
 * WAL retention.
 */
const preparePrimaryStep = (primary: string): Step =>
  commandsStep('prepare', `Prepare ${primary} for standbys`, [
    [
      ...ensurePasswordFilesCommands(primary, openatticDatabaseName),
      ...capturePasswordsCommands(primary, openatticDatabaseName),
      createRolesCommand(primary, null),
      allowClientsCommand(primary, openatticDatabaseName),
      retainWalCommand(primary),
      reloadPostgresCommand(primary),
    ],
  ]);

const hostReconfigurationHelp = 'Then every host is configured to use the new primary.';

/**
 * The PostgreSQL recipe's `promote` action, which then also points every host to the new primary, by writing the
 * primary's name into the host's `database.ini`. A *host* is a node that is registered in openATTIC, and so is a client
 * of the database.
 */
export const promoteAndPointAction: RecipeAction = {
  info: {
    ...promoteAction.info,
    help: `${promoteAction.info.help} ${hostReconfigurationHelp}`,
    promotes: {
      // `promotes` describes the action for its forecast. `ends` is unchanged: the states (e.g. responding or hung) in
      // which an old primary is demoted or killed. `also` is a further sentence for the user.
      ends: promoteAction.info.promotes?.ends ?? [],
      also: hostReconfigurationHelp,
    },
  },
  plan: (actionRequest) => [
    ...promoteAction.plan(actionRequest),
    ...pointRunningHostsSteps(actionRequest, actionRequest.node ?? ''),
  ],
};

/**
 * The PostgreSQL recipe's `rejoin` action, extended to point the rejoined host to the current primary. The host of an
 * old primary has missed the promotion, and would keep using its own replica.
 */
export const rejoinAndPointAction: RecipeAction = {
  ...rejoinAction,
  plan: (actionRequest) => {
    const steps = rejoinAction.plan(actionRequest);
    const host = listRegisteredHosts(actionRequest.view).find(
      (registeredHost) => registeredHost === actionRequest.node,
    );
    if (host === undefined) return steps;
    const primary = requirePrimaryToFollow(requirePostgresDatabase(actionRequest), host);
    return [...steps, pointHostsStep([host], locateServer(actionRequest, primary))];
  },
};

/**
 * The action that points every running host to the current primary. It is for hosts that were not running during a
 * promotion.
 */
export const usePrimaryAction: RecipeAction = {
  info: {
    id: 'use-primary',
    title: 'Use the current primary',
    help: 'Writes the host and the port of the current primary into /etc/openattic/database.ini on every running node.',
    group: 'Database',
    on: 'lab',
    parameters: [],
  },
  plan: (actionRequest) =>
    pointRunningHostsSteps(actionRequest, requirePrimaryNode(requirePostgresDatabase(actionRequest))),
};

/**
 * Points the running hosts on the primary's side of any partition to `primary`, and waits until they use it. A host on
 * that side can still have its direct link to the primary cut. It is pointed too, but not waited for.
 */
function pointRunningHostsSteps(actionRequest: ActionRequest, primary: string): readonly Step[] {
  const runningNodes = actionRequest.resources.nodes.filter(({ state }) => state === 'running').map(({ node }) => node);
  const nodesBeyondPartition = listNodesBeyondCut(actionRequest.view, primary);
  const hosts = runningNodes.filter(
    (node) => listRegisteredHosts(actionRequest.view).includes(node) && !nodesBeyondPartition.includes(node),
  );
  const hostsReachingPrimary = hosts.filter((node) => canReach(actionRequest, node, primary));
  return [
    pointHostsStep(hosts, locateServer(actionRequest, primary)),
    { ...openatticHealthStep(hostsReachingPrimary), id: 'hosts' },
  ];
}

/** Whether `host` can reach the database on the node `server`, i.e. no cut link is in the way. */
const canReach = ({ view }: ActionRequest, host: string, server: string): boolean =>
  view === null ||
  !new KnownLinks(view).isCut(host, server, { port: requirePostgresDatabase({ view }).ports?.clients });
