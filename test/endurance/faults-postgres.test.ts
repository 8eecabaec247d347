import { pidFile, settingsFolder } from '../../electron/products/postgres/commands.ts';
import { faultSuite, type Fault, type FaultLab } from './fault-suite.ts';

/** Root in these nodes cannot send signals to other users. */
const pkill = 'runuser -u postgres -- pkill';

/** Writes without waiting for standbys, so that they have something to copy. */
const writeAhead = ({ sh, leader }: FaultLab) =>
  sh(leader, "psql -c 'SET synchronous_commit = local' -c 'CREATE TABLE ahead ()'");

const makeSynchronous = ({ sh, leader }: FaultLab) =>
  sh(leader, `psql -c "ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (*)'" -c 'SELECT pg_reload_conf()'`);

/** A fault that is one command on a standby, which cannot take over afterwards. */
const onStandby = (title: string, line: string, more: Partial<Fault> = {}): Fault => ({
  title,
  canLose: 'backups',
  inSync: 1,
  ...more,
  strike: async (lab) => {
    await lab.sh(lab.followers[1], line);
    await writeAhead(lab);
    return [];
  },
});

/** A fault that is one command on the primary. */
const onPrimary = (title: string, line: string, more: Partial<Fault> = {}): Fault => ({
  title,
  canLose: 'broken',
  ...more,
  strike: async ({ sh, leader }) => {
    await sh(leader, line);
    return [];
  },
});

const faults: readonly Fault[] = [
  ...(['kill', 'pause', 'cut'] as const).flatMap((action): readonly Fault[] => [
    {
      title: `a standby after ${action}`,
      strike: async ({ act, followers: [node] }) => {
        await act(node, action);
        return [node];
      },
      canLose: 'backups',
      inSync: 1,
      ...(action === 'cut' ? { warning: 'replica/not-in-sync' } : {}),
    },
  ]),
  onPrimary('the server of the primary hangs', `${pkill} -STOP -x postgres`, { warning: 'database/no-active' }),
  onStandby('the server of a standby was killed', `${pkill} -KILL -F ${pidFile}`, { warning: 'replica/stopped' }),
  onPrimary(
    'the primary requires TLS',
    `sed -i 's/^host all app/hostssl all app/' ${settingsFolder}/pg_hba.conf && systemctl reload postgresql`,
    { canLose: 'backups', inSync: 2 },
  ),
  onStandby('a standby was promoted beside the primary', "psql -c 'SELECT pg_promote()'", {
    canLose: 'split',
    warning: 'database/split',
  }),
  {
    title: 'commits wait for synchronous standbys whose receivers hang',
    strike: async (lab) => {
      await makeSynchronous(lab);
      for (const node of lab.followers) await lab.sh(node, `${pkill} -STOP -u postgres -f walreceiver`);
      await writeAhead(lab);
      return [];
    },
    canLose: 'broken',
    warning: 'replica/behind',
  },
  {
    title: 'commits wait until a standby has applied them, and replay is paused',
    strike: async (lab) => {
      for (const node of lab.followers) await lab.sh(node, "psql -c 'SELECT pg_wal_replay_pause()'");
      await lab.sh(lab.leader, "psql -c 'ALTER SYSTEM SET synchronous_commit = remote_apply'");
      await makeSynchronous(lab);
      return [];
    },
    canLose: 'broken',
    warning: 'replica/paused',
  },
  onPrimary(
    'the synchronous standby does not exist, but commits are local',
    `psql -c 'ALTER SYSTEM SET synchronous_commit = local' -c "ALTER SYSTEM SET synchronous_standby_names = 'typo'" -c 'SELECT pg_reload_conf()'`,
    { canLose: 'backups', inSync: 2 },
  ),
];

faultSuite({
  recipe: 'postgres',
  settings: {},
  database: 'postgres',
  promote: async ({ sh }, node) => void (await sh(node, "psql -c 'SELECT pg_promote()'")),
  faults,
});
