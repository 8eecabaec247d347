import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeAll, expect, it } from 'vitest';
import type { LabView } from '../../shared/model/lab.ts';
import { computeVerdict } from '../../shared/verdict/verdict.ts';
import { inspectWithCli, quorate } from './quorate.ts';
import { until } from './until.ts';

const lab = `away-${randomBytes(3).toString('hex')}`;

beforeAll(async () => {
  const build = join(import.meta.dirname, '..', '..', 'electron', 'setup', 'build.mjs');
  await promisify(execFile)(process.execPath, [build]);
});
afterEach(async () => void (await quorate('destroy', lab, '--yes')));

const waysOut = [
  { way: 'removal', words: ['member', 'remove', lab, 'node-3', '--force', '--yes'], left: 2 },
  { way: 'upgrade', words: ['do', lab, 'upgrade', 'node-3', '--yes'], left: 3 },
];

it.each(waysOut)(
  'an upgrade of Incus with a stopped member is refused, then waits for that member, and continues after its $way',
  async ({ words, left }) => {
    expect(await quorate('deploy', 'incus', '--name', lab, '--nodes', '3')).toMatchObject({ exitCode: 0 });
    await quorate('stop', lab, 'node-3');
    const warned = await quorate('do', lab, 'upgrade', 'node-1', '--yes');
    expect(warned.exitCode).toBe(2);
    expect(warned.stderr).toContain('node-3 does not respond. node-1 would wait for the upgrade of node-3');
    for (const node of ['node-1', 'node-2']) {
      const upgraded = await quorate('do', lab, 'upgrade', node, '--yes', '--set', 'force=true');
      expect(upgraded).toMatchObject({ exitCode: 0 });
    }
    const waits = 'node-1 and node-2 wait for the upgrade of node-3';
    const view = await seen((now) => now.warnings.some(({ message }) => message === `${waits}.`));
    expect(computeVerdict(view, Date.now())).toMatchObject({
      mark: 'danger',
      text: 'Waiting for the upgrade of node-3',
    });

    expect(await quorate(...words)).toMatchObject({ exitCode: 0 });
    const after = await seen(
      ({ members }) => members.length === left && members.every(({ status }) => status === 'Online'),
    );
    // Two members have only one voter.
    expect(after.warnings.map(({ code }) => code)).toEqual(left === 2 ? ['lab/at-risk'] : []);
    const pools = await quorate('exec', lab, 'node-1', '--', 'incus', 'storage', 'show', 'default');
    expect(pools.stdout).toMatch(/^status: Created$/m);
    expect(pools.stdout.includes('node-3')).toBe(left === 3);
  },
  400_000,
);

/** Repeats `inspect` until its view is as expected, because a busy machine may not respond in time. */
async function seen(isExpected: (view: LabView) => boolean): Promise<LabView> {
  let last: LabView | null = null;
  return until(
    async () => {
      last = await inspectWithCli(lab);
      return isExpected(last) ? last : null;
    },
    () => last,
    60_000,
  );
}
