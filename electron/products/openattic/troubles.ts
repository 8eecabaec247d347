import { nodeTroubles } from '../../core/recipes/troubles/common.ts';
import type { RecipeTroubles, Trouble } from '../../core/recipes/troubles/trouble.ts';
import { postgresPrimaryTroubles, buildPsqlClientScripts } from '../postgres/troubles/troubles.ts';
import { openatticDatabaseName, databaseIniFile } from './commands.ts';
import { openatticVariants } from './variants.ts';

const readIniValue = (key: string) => `$(sed -n 's/^${key} *= *//p' ${databaseIniFile})`;

/** A shell line that exports the host's current connection settings for libpq. */
const exportConnectionLine = `export PGHOST=${readIniValue('host')} PGPORT=${readIniValue('port')} PGUSER=${readIniValue('user')} PGDATABASE=${readIniValue('name')} PGPASSWORD=${readIniValue('password')}`;

/**
 * Declares a trouble that runs a script on node-2, and expects a warning about that node. The node is named directly
 * because it has no replica of the database, and so no role such as follower.
 */
const defineHostTrouble = (name: string, title: string, faultScript: string, repairScript?: string): Trouble => ({
  name,
  title,
  stage: [{ on: 'node-2', run: faultScript }],
  says: { about: 'node-2' },
  ...(repairScript === undefined ? {} : { mend: [{ on: 'node-2', run: repairScript }] }),
});

/**
 * The troubles of the openATTIC recipe: the faults that `quorate recipe test` injects, each with the warning that
 * Quorate must show.
 */
export const openatticTroubles: RecipeTroubles = {
  client: { ...buildPsqlClientScripts(openatticDatabaseName, exportConnectionLine), works: 'oaconfig hosts' },
  troubles: [
    ...nodeTroubles({ leader: 'database' }),
    ...postgresPrimaryTroubles(openatticDatabaseName),
    {
      ...defineHostTrouble(
        'wrong-host',
        'A host has a wrong address of the database',
        `sed -i 's/^host .*/host     = localhost/' ${databaseIniFile}`,
      ),
      challenge: {
        level: 'medium',
        report: '`oaconfig hosts` fails on one host, and works on the others.',
        // The first hint.
        look: `Compare ${databaseIniFile} on the hosts.`,
      },
    },
    // The brackets keep the pattern from matching the shell that runs this script.
    defineHostTrouble('agent-hangs', 'The agent of a host hangs', 'pkill -STOP -f "oa-agen[t]"'),
  ],
  variants: openatticVariants,
};
