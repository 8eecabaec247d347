import { expect, it, vi } from 'vitest';
import type { ProofView } from '../../shared/model/proof.ts';
import { expectQuorateSucceeds } from '../endurance/place-suite.ts';
import { expectWrites } from './expect-safe.ts';
import { getLeaderNodeName, setUpFolderLab } from './folder-lab.ts';
import { quorateJson, startQuorate } from './quorate.ts';

/** A proof on a lab with a failover manager, while the user writes. The tests share one lab. */
const lab = setUpFolderLab('valkey', 'prove');
vi.setConfig({ testTimeout: 480_000 });

/** Starts a proof of the leader, and writes a row to its successor while that proof has the leader down. */
async function writeAfterFailover(row: string) {
  const old = getLeaderNodeName(await lab.healthy());
  const proof = startQuorate(['prove', lab.name, old, '--yes', '--json']);
  await new Promise((resolve) =>
    proof.child.stderr.on('data', (bytes: Buffer) => /✓.*Kill/.test(String(bytes)) && resolve(null)),
  );
  await lab.write(old === 'node-1' ? 'node-2' : 'node-1', row);
  return { ...proof, old };
}

async function expectHealthyWith(row: string, old: string): Promise<void> {
  expect(getLeaderNodeName(await lab.healthy())).not.toBe(old);
  expectWrites(await lab.rows(old)).toContain(row);
  expect(await quorateJson('snapshot', 'list', lab.name)).toEqual([]);
}

it('keeps a write that the new primary has acknowledged, and ends with a healthy lab', async () => {
  await expectQuorateSucceeds('deploy', 'valkey', '--name', lab.name);
  const { ended, old } = await writeAfterFailover('ended');
  const { exitCode, stdout } = await ended;
  expect([exitCode, JSON.parse(stdout) as ProofView]).toMatchObject([0, { judgement: 'right', restores: [] }]);
  await expectHealthyWith('ended', old);
});

it.for([
  ['cancelled', 'SIGINT'],
  ['killed', 'SIGKILL'],
] as const)('keeps such a write if it is %s', async ([row, signal]) => {
  const { child, ended, old } = await writeAfterFailover(row);
  child.kill(signal);
  expect((await ended).exitCode).not.toBe(0);
  if (signal === 'SIGKILL') await lab.do('finish');
  await expectHealthyWith(row, old);
});
