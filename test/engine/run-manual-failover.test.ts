import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ExperimentReport } from '../../shared/public/experiment.ts';
import { buildCli, quorate } from './quorate.ts';
import { createTestFolder, getNodeImage } from './run-lab.ts';

const lab = `manual-${process.pid}`;
const long = { timeout: 300_000 };
const { write } = createTestFolder();

/**
 * Inserts rows, each through a new connection, and passes if all acknowledged ones exist when its input is closed. With
 * the argument `quiet`, it inserts only three before the failover, so that none is in flight when the partition begins.
 */
const script = `
  export PGCONNECT_TIMEOUT=2
  sql() { timeout 5 psql -qAt -c "$1"; }
  insert() { sql 'insert into orders default values returning id' >>/tmp/ids; }
  first=$(sql 'create table if not exists orders (id serial); select inet_server_addr()') && echo connected
  insert; insert; insert
  while [[ $1 = quiet && $(sql 'select inet_server_addr()') =~ ^($first)?$ ]]; do sleep 0.2; done
  until read -rt 0.1; [ $? = 1 ]; do insert; done
  [ $(wc -l </tmp/ids) -gt 3 ] && ! grep -vxFf <(sql 'select id from orders') /tmp/ids`;

async function runDuring(experiment: string, mode: 'quiet' | 'busy') {
  const options = ['--image', await getNodeImage(lab), '--during', experiment, '--ready', 'connected', '-y', '--json'];
  const { exitCode, stdout, stderr } = await quorate('run', lab, ...options, '--', 'bash', '-c', script, 'app', mode);
  const { left, application } = JSON.parse(stdout || '{}') as ExperimentReport;
  if (application === undefined) throw new Error(stderr);
  return { exitCode, left, outcome: application.outcome };
}

beforeAll(async () => {
  await buildCli();
  expect(await quorate('deploy', 'postgres', '--name', lab)).toMatchObject({
    exitCode: 0,
  });
}, 300_000);
afterAll(() => quorate('destroy', lab, '--yes'), 120_000);

test('rows that were replicated before the partition do not keep the old primary from rejoining', long, async () => {
  expect(await runDuring('split-brain', 'quiet')).toEqual({ exitCode: 0, left: [], outcome: 'passed' });
  expect(await quorate('wait', lab, '--for', 'healthy')).toMatchObject({ exitCode: 0 });
});

test('rows that only the old primary has are not erased without --force', long, async () => {
  const steps = ['wait: 2s', 'partition: [[leader, app]]', 'wait: 3s', 'failover', 'wait: 2s'];
  const file = write(
    'side.experiment.yaml',
    `experiment: Side\nsteps:\n${steps.map((step) => `  - ${step}\n`).join('')}`,
  );
  expect(await runDuring(file, 'busy')).toMatchObject({
    exitCode: 1,
    left: [expect.stringContaining('Not all servers follow one leader')],
  });
});
