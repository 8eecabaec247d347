import { beforeAll, expect, it } from 'vitest';
import { expectWrites } from './expect-safe.ts';
import { runAndKill } from './killed-backend.ts';
import { deployOperatedLab, quorateOk } from './operated-lab.ts';
import { buildCli, quorate } from './quorate.ts';

beforeAll(buildCli);

/** Deploys a lab whose only copy of a row is newer than its snapshot `precious`. */
async function deployOldLab() {
  const lab = await deployOperatedLab('replace', 'postgres', '--nodes', '2');
  await quorateOk('snapshot', 'take', lab.name, 'precious');
  await lab.read('node-1', `psql -XAtq -d app -c "CREATE TABLE orders AS SELECT 'only copy' AS what"`);
  const expectOldLab = async () => {
    expectWrites(await lab.read('node-2', 'psql -XAtq -d app -c "TABLE orders"')).toBe('only copy');
    expect(await lab.snapshots()).toEqual(['precious']);
    await lab.green();
  };
  return { ...lab, expectOldLab, replace: ['--name', lab.name, '--nodes', '1', '--replace', '--yes'] };
}

it('brings the old lab back after a typo, and deletes it when a new one works', async () => {
  const lab = await deployOldLab();
  expect(await quorate('deploy', 'postgres', ...lab.replace, '--config', 'work_mem=32XB')).toMatchObject({
    exitCode: 1,
    stderr: expect.stringMatching(/32XB.*is back, with its data and its snapshots/s),
  });
  await lab.expectOldLab();
  await quorateOk('deploy', 'etcd', ...lab.replace);
  expect([await lab.snapshots(), (await lab.containers()).length]).toEqual([[], 1]);
});

it('brings the old lab back through finish, wherever its removal was killed', async () => {
  const lab = await deployOldLab();
  for (const step of [/^Keep /, /^Remove the nodes/, /^Remove the networks/]) {
    const killed = await runAndKill((title) => step.test(title), Promise.resolve(), 'deploy', 'etcd', ...lab.replace);
    expect(killed.over).toBe(false);
    expect((await quorate('finish', lab.name)).stderr).toContain('The old lab is back');
    await lab.expectOldLab();
  }
}, 900_000);
