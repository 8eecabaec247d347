import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Step } from '../../../core/steps/step.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import {
  allowClients,
  completePasswords,
  createRoles,
  keepLogs,
  knownPasswords,
  reloadServer,
} from '../../postgres/commands.ts';
import { copyStep, passwordStep } from '../../postgres/deploy.ts';
import { runningNode } from '../../postgres/actions/guards.ts';
import { promoteAction } from '../../postgres/actions/promote.ts';
import { otherPrimary, rejoinAction } from '../../postgres/actions/rejoin.ts';
import { missingStandby, status } from '../../postgres/health-step.ts';
import { databaseOf, primaryOf } from '../../postgres/server-state.ts';
import type { ActionRequest } from '../../../core/recipes/lab.ts';
import { nodeAction, type RecipeAction } from '../../../core/recipes/recipe.ts';
import { client } from '../commands.ts';
import { healthStep, pointStep } from '../deploy.ts';
import { registered } from '../hosts.ts';
import { replicaOn } from '../../../core/recipes/promote-by-hand.ts';
import { beyondCut, cutError } from '../../../core/recipes/across-cuts.ts';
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
    const node = runningNode(actionRequest);
    const database = databaseOf(actionRequest);
    if (replicaOn(database, node)?.kind !== 'none')
      throw new LabError('input/invalid', `${node} already has a copy of the database.`, {
        field: 'node',
        fix: 'If it does not replicate, run `rejoin`.',
      });
    const primary = primaryOf(database);
    if (!canReach(actionRequest, node, primary))
      throw cutError(
        actionRequest.request.name,
        `${node} cannot copy the database from ${primary}, because their link is cut`,
      );
    const isFirstStandby = database.replicas.filter(({ kind }) => kind !== 'none').length === 1;
    return [
      isFirstStandby ? prepareStep(primary) : passwordStep(primary),
      copyStep(actionRequest, primary, [node], { user: client }),
      {
        kind: 'wait',
        id: 'settled',
        title: `Wait until ${node} replicates`,
        node,
        timeout: 60_000,
        unmet: (view: LabView) => missingStandby(databaseOf({ view }), node),
        script: [status(primary)],
      },
    ];
  },
});

/**
 * Returns the step that prepares the primary for its first standby: passwords, the replication role, access rules and
 * WAL retention.
 */
const prepareStep = (primary: string): Step =>
  commandsStep('prepare', `Prepare ${primary} for standbys`, [
    [
      ...completePasswords(primary, client),
      ...knownPasswords(primary),
      createRoles(primary, null),
      allowClients(primary, client),
      keepLogs(primary),
      reloadServer(primary),
    ],
  ]);

const pointingHelp = 'Then every host is configured to use the new primary.';

/** The PostgreSQL recipe's `promote` action, extended to point every host to the new primary afterwards. */
export const promoteAndPointAction: RecipeAction = {
  info: {
    ...promoteAction.info,
    help: `${promoteAction.info.help} ${pointingHelp}`,
    promotes: { ends: promoteAction.info.promotes?.ends ?? [], also: pointingHelp },
  },
  plan: (actionRequest) => [
    ...promoteAction.plan(actionRequest),
    ...pointSteps(actionRequest, actionRequest.node ?? ''),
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
    const hosts = registered(actionRequest.view).filter((host) => host === actionRequest.node);
    const [host] = hosts;
    return host === undefined ? steps : [...steps, pointStep(hosts, otherPrimary(databaseOf(actionRequest), host))];
  },
};

/**
 * The action that points every running host to the current primary. It is for hosts that were not running during a
 * promotion.
 */
export const pointAction: RecipeAction = {
  info: {
    id: 'use-primary',
    title: 'Use the current primary',
    help: 'Writes the host of the current primary into /etc/openattic/database.ini on every running node.',
    group: 'Database',
    on: 'lab',
    parameters: [],
  },
  plan: (actionRequest) => pointSteps(actionRequest, primaryOf(databaseOf(actionRequest))),
};

/** Points the running hosts to `primary`, except those that are partitioned from it, and waits until they use it. */
function pointSteps(actionRequest: ActionRequest, primary: string): readonly Step[] {
  const running = actionRequest.found.nodes.filter(({ state }) => state === 'running').map(({ node }) => node);
  const partitioned = beyondCut(actionRequest.view, primary);
  const hosts = running.filter((node) => registered(actionRequest.view).includes(node) && !partitioned.includes(node));
  const reaching = hosts.filter((node) => canReach(actionRequest, node, primary));
  return [pointStep(hosts, primary), { ...healthStep(reaching), id: 'hosts' }];
}

/** Whether `host` can reach the database on the node `server`, i.e. no cut link is in the way. */
const canReach = ({ view }: ActionRequest, host: string, server: string): boolean =>
  view === null || !new KnownLinks(view).isCut(host, server, { port: databaseOf({ view }).ports?.clients });
