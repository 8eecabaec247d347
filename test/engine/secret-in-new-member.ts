import { expect, onTestFinished } from 'vitest';
import { expectQuorateSucceeds } from '../endurance/place-suite.ts';
import { quorateOk } from './operated-lab.ts';
import { quorate } from './quorate.ts';

/**
 * Checks that a password stays out of what Quorate shows, and that a member gets it which is added after a restore.
 * @param options choose the engine, e.g. `--on vm`
 */
export async function expectSecretInNewMember(...options: readonly string[]): Promise<void> {
  const [lab, secret] = [`secret-${process.pid}`, `zq9${process.pid}x`];
  onTestFinished(async () => void (await quorate('destroy', lab, '--yes')), 240_000);
  const config = `shop.password=${secret}`;
  await expectQuorateSucceeds('deploy', 'postgres', '--name', lab, '--nodes', '1', '--config', config, ...options);
  await expectQuorateSucceeds('snapshot', 'take', lab, 'one');
  await expectQuorateSucceeds('snapshot', 'restore', lab, 'one', '--yes');
  await expectQuorateSucceeds('member', 'add', lab);
  expect(await quorateOk('exec', lab, 'node-2', '--', 'psql', '-XAtc', 'SHOW shop.password')).toBe(secret);
  expect(await quorateOk('export', lab)).toContain('<secret:shop.password>');
  for (const verb of ['export', 'script', 'inspect'])
    expect(await quorateOk(verb, lab, '--json')).not.toContain(secret);
}
