import {
  postgresBinFolder,
  postgresConfigFolder,
  postgresDataFolder,
} from '../../electron/products/postgres/commands.ts';
import { procedureSuite } from '../procedures/procedure-suite.ts';
import type { TypedStep } from '../procedures/procedure.ts';

// PostgreSQL 17 documentation, "Failover" and pg_rewind. The recipe openattic shares this database and its repairs.
const asPostgres = 'runuser -u postgres --';
const pgCtl = `${asPostgres} ${postgresBinFolder}/pg_ctl -D ${postgresConfigFolder}`;
const newPrimary = 'host=$followerAddress user=replicator';

const promote: TypedStep = { on: 'follower', run: `${pgCtl} promote`, clients: 'follower' };
const repoint: TypedStep = {
  on: 'other',
  run: `psql -c "ALTER SYSTEM SET primary_conninfo = '${newPrimary}'" -c 'SELECT pg_reload_conf()'`,
};
const startOldPrimary: TypedStep = { on: 'leader', run: 'systemctl start postgresql@17-main' };

procedureSuite({ recipe: 'postgres', database: 'postgres', dataFolder: postgresDataFolder }, [
  { title: 'recovery', steps: [{ kill: ['leader'] }, promote, repoint] },
  {
    title: 'rewind',
    steps: [
      { on: 'leader', run: `${pgCtl} stop --mode=immediate` },
      promote,
      repoint,
      {
        on: 'leader',
        run: `${asPostgres} ${postgresBinFolder}/pg_rewind -R -D ${postgresDataFolder} --config-file=${postgresConfigFolder}/postgresql.conf --source-server="${newPrimary} dbname=postgres"`,
      },
      startOldPrimary,
    ],
  },
  {
    title: 'switchover',
    steps: [
      { on: 'leader', run: `${pgCtl} stop --mode=fast` },
      promote,
      {
        on: 'leader',
        run: `echo "primary_conninfo = '${newPrimary}'" | ${asPostgres} tee -a ${postgresDataFolder}/postgresql.auto.conf`,
      },
      { on: 'leader', run: `${asPostgres} touch ${postgresDataFolder}/standby.signal` },
      startOldPrimary,
      repoint,
    ],
  },
]);
