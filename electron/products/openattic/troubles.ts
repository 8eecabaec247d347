import { nodeTroubles } from '../../core/recipes/troubles/common.ts';
import type { RecipeTroubles, Trouble } from '../../core/recipes/troubles/trouble.ts';
import { primaryTroubles, psqlClient } from '../postgres/troubles/troubles.ts';
import { client, databaseIni } from './commands.ts';

const setting = (key: string) => `$(sed -n 's/^${key} *= *//p' ${databaseIni})`;

/** The login that a host has now. */
const connect = `export PGHOST=${setting('host')} PGUSER=${setting('user')} PGDATABASE=${setting('name')} PGPASSWORD=${setting('password')}`;

/** node-2 has no copy of the database, so it is no follower. */
const onHost = (name: string, title: string, run: string, mend?: string): Trouble => ({
  name,
  title,
  stage: [{ on: 'node-2', run }],
  says: { about: 'node-2' },
  ...(mend === undefined ? {} : { mend: [{ on: 'node-2', run: mend }] }),
});

/** For `quorate recipe test`. */
export const troubles: RecipeTroubles = {
  client: { ...psqlClient(client, connect), works: 'oaconfig hosts' },
  troubles: [
    ...nodeTroubles({ leader: 'database' }),
    ...primaryTroubles(client),
    {
      ...onHost(
        'wrong-host',
        'A host has a wrong address of the database',
        `sed -i 's/^host .*/host     = localhost/' ${databaseIni}`,
      ),
      challenge: {
        level: 'medium',
        report: '`oaconfig hosts` fails on one host, and works on the others.',
        look: `Compare ${databaseIni} on the hosts.`,
      },
    },
    onHost('agent-hangs', 'The agent of a host hangs', 'pkill -STOP -f "oa-agen[t]"'),
  ],
};
