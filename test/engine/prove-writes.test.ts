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
  const write = `timeout 2 valkey-cli -e -h "$(primary-address)" SADD rows ${row}`;
  await lab.on(old === 'node-1' ? 'node-2' : 'node-1', write);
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
  // This client does not ask Sentinel, and writes as soon as the old primary is back.
  const pinned = `until timeout 1 valkey-cli -h ${old} SADD rows pinned 2>&1 | grep -E '^(READONLY|[01]$)'; do sleep 0.1; done`;
  expectWrites(await lab.on(old === 'node-1' ? 'node-2' : 'node-1', pinned)).toMatch(/^READONLY/);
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
