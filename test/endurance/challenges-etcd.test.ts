import { expect, onTestFinished, test } from 'vitest';
import { buildCli, quorateJson } from '../engine/quorate.ts';
import { destroyChallengeLab, playChallenges, runChallengeCheck, typeLine } from './play-challenges.ts';

playChallenges('etcd');

test('a server that is started by hand does not repair its broken service', async () => {
  const lab = `workaround-${process.pid}`;
  await buildCli();
  onTestFinished(() => destroyChallengeLab(lab), 120_000);
  // This seed stages `etcd-crashes` on node-2.
  await quorateJson('challenge', 'etcd', '--name', lab, '--level', 'medium', '--seed', '0');
  const start = 'systemctl stop etcd; setsid -f etcd --config-file /etc/etcd.yaml >/dev/null 2>&1';
  await typeLine(`quorate exec ${lab} node-2 -- sh -c '${start}'`);
  await expect
    .poll(async () => (await runChallengeCheck(lab)).goals[1]?.seen, { timeout: 45_000 })
    .toContain('`systemctl is-active etcd` fails on node-2');
});
