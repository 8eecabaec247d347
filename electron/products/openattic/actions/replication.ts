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

/** The repair of the single point of failure. */
export const addStandbyAction = nodeAction({
  info: {
    id: 'add-standby',
    title: 'Add a standby of the database on NODE',
    help: 'Copies the shared database to this node by streaming replication. If its host dies, you can promote this one.',
    group: 'Database',
    parameters: [],
  },
  plan: (asked) => {
    const node = runningNode(asked);
    const database = databaseOf(asked);
    if (replicaOn(database, node)?.kind !== 'none')
      throw new LabError('input/invalid', `${node} already has a copy of the database.`, {
        field: 'node',
        fix: 'If it does not replicate, run `rejoin`.',
      });
    const primary = primaryOf(database);
    if (!reaches(asked, node, primary))
      throw cutError(asked.request.name, `${node} cannot copy the database from ${primary}, because their link is cut`);
    const isFirst = database.replicas.filter(({ kind }) => kind !== 'none').length === 1;
    return [
      isFirst ? prepareStep(primary) : passwordStep(primary),
      copyStep(asked, primary, [node], { user: client }),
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

/** Prepares the primary for its first standby. */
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

const pointing = 'Then every host is configured to use the new primary.';

/** The same as in a lab with only PostgreSQL, and every host then uses the new primary. */
export const promoteAndPointAction: RecipeAction = {
  info: {
    ...promoteAction.info,
    help: `${promoteAction.info.help} ${pointing}`,
    promotes: { ends: promoteAction.info.promotes?.ends ?? [], also: pointing },
  },
  plan: (asked) => [...promoteAction.plan(asked), ...pointSteps(asked, asked.node ?? '')],
};

/** The host of an old primary has missed the promotion, and would go on using its own copy. */
export const rejoinAndPointAction: RecipeAction = {
  ...rejoinAction,
  plan: (asked) => {
    const steps = rejoinAction.plan(asked);
    const hosts = registered(asked.view).filter((host) => host === asked.node);
    const [host] = hosts;
    return host === undefined ? steps : [...steps, pointStep(hosts, otherPrimary(databaseOf(asked), host))];
  },
};

/** For hosts that were not running during a promotion. */
export const pointAction: RecipeAction = {
  info: {
    id: 'use-primary',
    title: 'Use the current primary',
    help: 'Writes the host of the current primary into /etc/openattic/database.ini on every running node.',
    group: 'Database',
    on: 'lab',
    parameters: [],
  },
  plan: (asked) => pointSteps(asked, primaryOf(databaseOf(asked))),
};

function pointSteps(asked: ActionRequest, primary: string): readonly Step[] {
  const running = asked.found.nodes.filter(({ state }) => state === 'running').map(({ node }) => node);
  const far = beyondCut(asked.view, primary);
  const hosts = running.filter((node) => registered(asked.view).includes(node) && !far.includes(node));
  const reaching = hosts.filter((node) => reaches(asked, node, primary));
  return [pointStep(hosts, primary), { ...healthStep(reaching), id: 'hosts' }];
}

/** Whether no cut link keeps a host from the database on that node. */
const reaches = ({ view }: ActionRequest, host: string, server: string): boolean =>
  view === null || !new KnownLinks(view).isCut(host, server, { port: databaseOf({ view }).ports?.clients });
