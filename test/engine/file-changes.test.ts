import { afterAll, beforeAll, expect, it } from 'vitest';
import { baselineFolder } from '../../electron/core/evidence/changes/baseline-file.ts';
import type { Inspection } from '../../shared/public/inspection.ts';
import { expectQuorateSucceeds } from '../endurance/place-suite.ts';
import { buildCli, quorate } from './quorate.ts';
import { until } from './until.ts';

/** "Changed since the deploy" in a real lab, as `quorate inspect` reports it. */
const lab = `file-changes-${process.pid}`;
const dataFolder = '/var/lib/postgresql/17/main';

const on = (node: string, script: string) => expectQuorateSucceeds('exec', '-n', lab, node, '--', 'sh', '-ec', script);

/** Waits until the evidence has changes of this node, and returns the whole evidence. */
async function waitForChanges(node: string) {
  let evidence: Inspection['evidence'] = [];
  return until(
    async () => {
      ({ evidence = [] } = JSON.parse((await quorate('inspect', lab, '--json')).stdout) as Inspection);
      return evidence.some((one) => one.node === node && one.changes.length > 0) ? evidence : null;
    },
    () => evidence,
    120_000,
  );
}

beforeAll(async () => {
  await buildCli();
  await expectQuorateSucceeds('deploy', 'postgres', '--name', lab, '--nodes', '1');
  await expectQuorateSucceeds('member', 'add', lab);
}, 900_000);
afterAll(() => quorate('destroy', lab, '--yes'), 120_000);

it('keeps the baseline from the other users of a node', async () => {
  await on('node-1', `test -s ${baselineFolder}/files; ! runuser -u postgres -- cat ${baselineFolder}/files`);
});

it('shows just what was changed in a node that has joined, also after the restore of a snapshot', async () => {
  await on(
    'node-2',
    `psql -c "ALTER SYSTEM SET work_mem = '7MB'"
    echo '*:*:*:other:hunter2' >>/root/.pgpass`,
  );
  await expectQuorateSucceeds('snapshot', 'take', lab, 'changed');
  await expectQuorateSucceeds('snapshot', 'restore', lab, 'changed', '--yes');
  await on('node-2', `systemctl stop postgresql; chmod 0770 ${dataFolder}`);
  const evidence = await waitForChanges('node-2');
  const changes = evidence.flatMap((one) => one.changes.map((change) => ({ node: one.node, ...change })));
  expect(changes.toSorted((a, b) => a.path.localeCompare(b.path))).toMatchObject([
    { node: 'node-2', path: '/root/.pgpass', what: 'lines', before: null, after: '*:*:*:other:$PASSWORD' },
    { node: 'node-2', path: dataFolder, what: 'mode', before: '0700', after: '0770' },
    { node: 'node-2', path: `${dataFolder}/postgresql.auto.conf`, what: 'lines', after: "work_mem = '7MB'" },
  ]);
  expect(JSON.stringify(evidence)).not.toContain('hunter2');
}, 600_000);
