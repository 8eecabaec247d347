import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import { observeWith } from '../../core/observers/life-cycle.ts';
import { watchOpenattic } from './observe/observe-openattic.ts';
import { untilEnded } from '../../core/recipes/commands.ts';
import { canaryOf } from '../postgres/canary.ts';
import { postgresCopies } from '../postgres/copies/copies.ts';
import { networks } from '../postgres/commands.ts';
import { forms } from '../postgres/deploy.ts';
import { replayAction, startServerAction } from '../postgres/actions/servers.ts';
import { sqlClient } from '../postgres/test-client.ts';
import { defineRecipe } from '../../core/recipes/define-recipe.ts';
import { needing } from '../../core/recipes/recipe.ts';
import { client, useDatabaseOn } from './commands.ts';
import { deploySteps } from './deploy.ts';
import { createMirrorAction, deleteMirrorAction } from './actions/mirrors.ts';
import { createPoolAction, createVolumeAction, deleteAction } from './actions/objects.ts';
import { addStandbyAction, pointAction, promoteAndPointAction, rejoinAndPointAction } from './actions/replication.ts';
import { addSteps, removeSteps } from './resize.ts';
import type { LogFile } from '../../core/recipes/log-file.ts';
import { startsActive } from '../postgres/server-state.ts';
import { serverLog } from '../postgres/logs.ts';
import { streaming } from '../postgres/traits.ts';
import { openatticWarnings } from './warning-codes.ts';
import { psql } from '../postgres/psql.ts';
import { troubles } from './troubles.ts';
import { postgresDisk } from '../postgres/disk.ts';

const database = { id: 'postgres', title: 'Shared database', short: 'Database', ...streaming } as const;

const info: Omit<RecipeInfo, 'actions'> = {
  kind: 'openattic',
  title: 'openATTIC pattern',
  purpose: 'openATTIC managed the disks of several storage hosts as one.',
  recreated: "`oaconfig` and its agents are Quorate's re-creation. PostgreSQL is real.",
  summary: 'Storage hosts that share one PostgreSQL database.',
  defaultNodes: 2,
  databases: [database],
  warnings: openatticWarnings,
  parameters: [
    {
      key: 'form',
      title: 'Set up the hosts',
      help: 'Otherwise the nodes are only started, and you run `oaconfig install` and edit the settings of PostgreSQL yourself.',
      type: 'boolean',
      default: true,
    },
  ],
  console: [
    'oaconfig status',
    'oaconfig hosts',
    'oaconfig volumes',
    'oaconfig pools create pool1 1000 openattic02.yourdomain.com',
    'oaconfig volumes create volume1 20 pool1',
    'cat /etc/openattic/database.ini',
    'curl -H "Authorization: Token $(oaconfig token)" localhost:8080/openattic/api/hosts',
  ],
  // Only the REST API is offered, because the database only accepts connections from the other hosts.
  connections: [
    {
      title: 'REST API',
      port: 8080,
      commands: [
        'curl -H "Authorization: Token $(quorate exec -n $lab $node -- oaconfig token)" http://127.0.0.1:$port/openattic/api/hosts',
      ],
    },
  ],
  privileges: [{ text: 'SETUID and SETGID: run PostgreSQL as the user postgres' }],
  canResize: true,
};

/** The output of the agent and of the tools for LVM and DRBD. Its lines have no timestamps. */
const agentLog: LogFile = { name: 'openattic', path: '/var/log/openattic.log', format: {} };

/**
 * The openATTIC recipe: several storage hosts that are managed as one, because they share a PostgreSQL database. A
 * command on any host is forwarded to the host that owns the object.
 */
export const openattic = defineRecipe({
  info,
  image: 'openattic',
  sql: psql,
  logs: [serverLog, agentLog],
  ports: () => [
    { transport: 'TCP', port: 5432, name: 'PostgreSQL' },
    { transport: 'TCP', port: 8080, name: 'Agent API' },
  ],
  networks: () => networks,
  deploy: deploySteps,
  formsCluster: forms,
  startsActive,
  addMember: addSteps,
  removeMember: removeSteps,
  waitUntilIdle: untilEnded('oaconfig', 90),
  actions: [
    ...needing('postgres', [
      createPoolAction,
      createVolumeAction,
      deleteAction,
      createMirrorAction,
      deleteMirrorAction,
    ]),
    addStandbyAction,
    promoteAndPointAction,
    rejoinAndPointAction,
    pointAction,
    replayAction,
    startServerAction,
  ],
  troubles,
  copies: () => postgresCopies,
  canary: {
    ...canaryOf(client, (_drill, nodes, primary) => nodes.map((node) => useDatabaseOn(node, primary))),
    // The test client connects to 127.0.0.1, because pg_hba.conf only lists the other hosts.
    client: (from) => sqlClient(from, client, '127.0.0.1'),
  },
  disk: postgresDisk,
  observe: observeWith((lab) => watchOpenattic(lab, database)),
});
