import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import { advise } from '../../../shared/verdict/remedy.ts';
import { observeWith } from '../../core/observers/life-cycle.ts';
import { watchPostgres } from './observe/observe-postgres.ts';
import type { Clients } from './observe/clients.ts';
import { passwordIn } from './password-file.ts';
import { on } from '../../core/recipes/commands.ts';
import { defineRecipe } from '../../core/recipes/define-recipe.ts';
import { canaryOf } from './canary.ts';
import { postgresCopies } from './copies/copies.ts';
import { clientPasswordFile, networks } from './commands.ts';
import { client, deploySteps, forms } from './deploy.ts';
import { actions } from './actions/index.ts';
import { addSteps, removeSteps } from './resize.ts';
import { startsActive } from './server-state.ts';
import { serverLog } from './logs.ts';
import { streaming } from './traits.ts';
import { psql } from './psql.ts';
import { troublesOf } from './troubles/troubles.ts';
import { postgresDisk } from './disk.ts';
import { postgresData } from './data.ts';

const database = { id: 'postgres', title: 'PostgreSQL', short: 'PostgreSQL', ...streaming } as const;

const printPassword = `sed -n 's/^.*:${client}://p' ${clientPasswordFile}`;

const info: Omit<RecipeInfo, 'actions'> = {
  kind: 'postgres',
  title: 'PostgreSQL',
  purpose: 'An SQL database for applications.',
  summary: 'A primary with standbys by streaming replication. You promote a standby by hand.',
  defaultNodes: 3,
  databases: [database],
  parameters: [
    {
      key: 'form',
      title: 'Create the database',
      help: 'Otherwise the nodes are only started, and you run `initdb` and `pg_basebackup` yourself.',
      type: 'boolean',
      default: true,
    },
    {
      key: 'synchronous',
      title: 'Synchronous replication',
      help: 'Each commit waits until a standby has it. The standby that has received most then has every acknowledged write, but without any standby all writes wait.',
      type: 'boolean',
      default: false,
    },
  ],
  console: [
    'psql',
    'psql -x -c "SELECT * FROM pg_stat_replication"',
    'psql -x -c "SELECT * FROM pg_stat_wal_receiver"',
    'psql -h node-1 -U app -c "SELECT 1"',
    'pg_lsclusters',
    'cat /etc/postgresql/17/main/conf.d/replication.conf',
    'tail /var/log/postgresql/postgresql-17-main.log',
  ],
  connections: [
    {
      title: 'PostgreSQL',
      port: 5432,
      commands: [
        `PGPASSWORD=$(quorate exec -n $lab $node -- ${printPassword}) psql -h 127.0.0.1 -p $port -U ${client} ${client}`,
      ],
      where: { setting: 'form', is: true },
    },
  ],
  privileges: [{ text: 'SETUID and SETGID: run PostgreSQL as the user postgres' }],
  canResize: true,
};

/** Describes the lab's clients for the observer, which logs in as they do to test whether they can write. */
const describeClients = (lab: string): Clients => ({
  name: client,
  passwordFile: clientPasswordFile,
  needsPrivateFile: true,
  passwordIn: (text, hosts) => passwordIn(text, { hosts, user: client, database: client }),
  printPassword,
  recreate: advise(lab, `This creates the role and the database ${client} again, without its tables`, { do: 'finish' }),
});

/**
 * The PostgreSQL recipe: a primary with standbys by streaming replication. There is no failover manager, so standbys
 * are promoted by hand.
 */
export const postgres = defineRecipe({
  info,
  image: 'postgres',
  programs: /^(?:psql|pg_\w+)$/,
  sql: psql,
  logs: [serverLog],
  ports: () => [{ transport: 'TCP', port: 5432, name: 'PostgreSQL' }],
  networks: () => networks,
  deploy: deploySteps,
  formsCluster: forms,
  startsActive,
  addMember: addSteps,
  removeMember: removeSteps,
  // Wait for PostgreSQL's tools from an interrupted plan, because they work in the data directory that the next plan
  // would use.
  waitUntilIdle: (node) =>
    on(
      node,
      'timeout',
      '90',
      'sh',
      '-c',
      `while pgrep -a 'initdb|pg_basebackup|pg_rewind|pg_ctl'; do sleep 0.25; done`,
    ),
  actions,
  canary: canaryOf(client),
  troubles: troublesOf(client),
  copies: () => postgresCopies,
  disk: postgresDisk,
  data: postgresData(database.id, client),
  observe: observeWith((lab) => watchPostgres(lab, database, describeClients(lab.request.name))),
});
