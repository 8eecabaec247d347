import { nodeCommand } from '../../electron/core/recipes/commands.ts';
import { checkSingleLeader } from '../../electron/core/recipes/database-health.ts';
import {
  imageAndNetworkSteps,
  nodesStep,
  getNodeAddresses,
  listNodesToDeploy,
} from '../../electron/core/recipes/lab-objects.ts';
import type { NodeKind } from '../../electron/core/recipes/lab-objects.ts';
import { defineRecipe } from '../../electron/core/recipes/define-recipe.ts';
import type { LabContext } from '../../electron/core/recipes/lab.ts';
import type { Step } from '../../electron/core/steps/step.ts';
import { toyDatabase, observeToy } from './observe.ts';
import { toyClient } from './test-client.ts';

const networks = [{ role: 'mgmt', title: 'Management' }];

function deploy({ request, subnets, image, resources }: LabContext): readonly Step[] {
  const places = listNodesToDeploy({ request, resources }).map((node) => getNodeAddresses(node, subnets));
  const servers = places.map(({ node, addressByRole }) => `${node}=${addressByRole['mgmt']}`).join(' ');
  const environment: NodeKind['getEnvironment'] = ({ node }) => ({ TOY_NAME: node, TOY_SERVERS: servers });
  const kind: NodeKind = { image, networks, needs: [], maxProcesses: 64, getEnvironment: environment };
  return [
    ...imageAndNetworkSteps(request, subnets, 'toy', kind),
    nodesStep(request, places, kind),
    {
      kind: 'wait',
      id: 'leader',
      title: 'Wait for a leader',
      timeout: 30_000,
      unmet: ({ databases: [databaseView] }) =>
        databaseView === undefined ? 'no response yet' : checkSingleLeader(databaseView),
      exportedCommands: [],
    },
  ];
}

/**
 * The recipe of a minimal product, a replicated set of keys. Only its test refers to it from outside this folder, which
 * shows that a product needs no changes to generic code.
 */
export const toy = defineRecipe({
  info: {
    kind: 'toy',
    title: 'Toy',
    summary: 'A replicated set of keys.',
    defaultNodes: 3,
    databases: [toyDatabase],
    parameters: [],
    console: ['cat /var/log/toyd.log'],
    privileges: [],
    canResize: false,
  },
  image: 'toy',
  networks: () => networks,
  planDeploy: deploy,
  observe: observeToy,
  logs: [{ name: 'toyd', path: '/var/log/toyd.log', format: { timestampPattern: /^(\S+) / } }],
  canary: {
    database: toyDatabase.id,
    createClient: toyClient,
    buildKillServerCommand: (node) => nodeCommand(node, 'sh', '-c', 'kill -KILL $(cat /run/toyd.pid)'),
  },
});
