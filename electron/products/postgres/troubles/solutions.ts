import { buildStartSolution, type Solutions } from '../../../core/recipes/troubles/solution.ts';
import { postgresConfigFolder } from '../commands.ts';

const resetSetting = (name: string) => `psql -c 'ALTER SYSTEM RESET ${name}' -c 'SELECT pg_reload_conf()'`;

/** Builds the model repairs of PostgreSQL's challenges. @param role the role and the database of the lab's clients */
export const buildPostgresSolutions = (role: string): Solutions => ({
  'standby-stopped': buildStartSolution('The standby', 'systemctl start postgresql'),
  'replay-paused': [
    {
      on: 'follower',
      why: 'The standby receives WAL but does not apply it, so its readers see old data. When it resumes, it applies what it has stored meanwhile.',
      run: `psql -c 'SELECT pg_wal_replay_resume()'`,
    },
  ],
  'role-read-only': [
    {
      on: 'leader',
      why: `The setting belongs to the role ${role}, so it is in no configuration file, and does not affect an administrator. \`\\drds\` lists such settings. New sessions get the change, and the standbys replicate it.`,
      run: `psql -c 'ALTER ROLE ${role} RESET default_transaction_read_only'`,
    },
  ],
  'clients-rejected': [
    {
      on: 'leader',
      why: 'The first matching line of pg_hba.conf decides, so the `reject` line hides the rules below it. Remove it, instead of adding a wider rule above it.',
      run: `sed -i '/^host ${role} ${role} all reject/d' ${postgresConfigFolder}/pg_hba.conf`,
    },
    {
      on: 'leader',
      why: 'The server reads the file again at a reload, which ends no session.',
      run: 'systemctl reload postgresql',
    },
  ],
  'synchronous-typo': [
    {
      on: 'leader',
      why: 'Each commit waits for a standby named `typo`, and `pg_stat_replication` has none. Without the override in postgresql.auto.conf, the original setting applies again, and the waiting commits return.',
      run: resetSetting('synchronous_standby_names'),
    },
  ],
  'slot-missing': [
    {
      on: 'follower',
      why: 'The standby asks for a replication slot that the primary does not have, so it cannot stream. Without the override in postgresql.auto.conf, it connects as it did before.',
      run: resetSetting('primary_slot_name'),
    },
  ],
  'replication-refused': [
    {
      on: 'leader',
      why: 'All standbys log in as the role replicator, which has lost the right to do so. They retry every few seconds, so they need no restart.',
      run: `psql -c 'ALTER ROLE replicator LOGIN'`,
    },
  ],
});
