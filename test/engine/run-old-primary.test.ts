import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { ExperimentReport } from '../../shared/public/experiment.ts';
import { buildCli, quorate } from './quorate.ts';
import { createTestFolder, getNodeImage } from './run-lab.ts';

const long = { timeout: 300_000 };
const { write } = createTestFolder();
const schedule = write(
  'kill.experiment.yaml',
  'experiment: Kill\nsteps:\n  - kill: leader\n  - failover\n  - wait: 1s\n',
);

describe.each(['postgres', 'openattic'])('%s', (recipe) => {
  const lab = `old-${recipe}-${process.pid}`;
  const succeed = async (...args: readonly string[]) => {
    const result = await quorate(...args);
    expect(result, result.stderr).toMatchObject({ exitCode: 0 });
    return result;
  };
  const query = async (node: string, ...statements: readonly string[]) =>
    (await succeed('exec', '-n', lab, node, '--', 'psql', '-XAt', ...statements.flatMap((sql) => ['-c', sql]))).stdout;

  /** After this, the primary's next checkpoint removes the WAL that pg_rewind needs. */
  async function outrunRetainedWal(primary: string) {
    const insert = ['CREATE TABLE IF NOT EXISTS orders (n int)', 'INSERT INTO orders VALUES (1)'];
    const settings = ['ALTER SYSTEM SET wal_keep_size = 0', 'SELECT pg_reload_conf()', 'CHECKPOINT'];
    await query(primary, ...settings, 'SELECT pg_switch_wal()', ...insert);
    await succeed('wait', lab, '--for', 'healthy');
  }

  beforeAll(async () => {
    await buildCli();
    await succeed('deploy', recipe, '--name', lab, '--nodes', '2');
    if (recipe === 'openattic') await succeed('do', lab, 'add-standby', 'node-2', '--yes');
  }, 300_000);
  afterAll(() => quorate('destroy', lab, '--yes'), 120_000);

  test('a run takes no digest before the promotion, and copies what pg_rewind cannot repair', long, async () => {
    await outrunRetainedWal('node-1');
    const options = ['--image', await getNodeImage(lab), '--during', schedule, '-y', '--json'];
    const { stdout, stderr } = await succeed('run', lab, ...options, '--', 'cat');
    expect(/Kill the leader.*Promote node-2/s.exec(stderr)?.[0]).not.toContain('digest');
    expect(stderr).toContain('so everything is copied');
    expect((JSON.parse(stdout) as ExperimentReport).left).toEqual([]);
    expect(await query('node-1', 'SELECT pg_is_in_recovery(), count(*) FROM orders')).toBe('t|1\n');
  });

  test('so does the repair of a drill', long, async () => {
    await outrunRetainedWal('node-2');
    await succeed('drill', lab, '--fault', 'kill', '--restore');
    expect(await query('node-2', 'SELECT pg_is_in_recovery(), count(*) FROM orders')).toBe('t|2\n');
  });
});
