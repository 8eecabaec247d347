import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { LabView } from '../../shared/model/lab.ts';
import type { FollowUp } from '../../shared/model/request.ts';
import { runAndKill } from './killed-backend.ts';
import { quorateJson, quorate } from './quorate.ts';

const own = `preseed-${randomBytes(3).toString('hex')}`;
const [first, again] = [`${own}-a`, `${own}-b`];
const folder = mkdtempSync(join(tmpdir(), 'preseed-'));
const at = (name: string) => join(folder, name);

const labFile = `recipe: lxd
name: ${first}
nodes: 2
settings: { join: password }
then:
  - { do: max-standby, with: { value: 3 } }
  - { do: max-standby, with: { value: 1 } }
  - { do: max-standby, with: { value: 4 } }
  - { do: max-standby, with: { value: 2 } }
  - { do: offline-threshold, with: { value: 25 } }
`;

afterAll(async () => {
  await quorate('destroy', first, '-y');
  await quorate('destroy', again, '-y');
  rmSync(folder, { recursive: true });
});

/** The output of a command on the second node of a lab. */
const on2 = async (lab: string, ...command: string[]) =>
  (await quorate('exec', lab, 'node-2', '--', ...command)).stdout.trim();

describe('a lab whose backend was killed during the actions after the deploy', () => {
  beforeAll(async () => {
    writeFileSync(at('a.quorate.yaml'), labFile);
    // Seven steps deploy the lab. The eighth is the first action afterwards.
    const { over } = await runAndKill(8, Promise.resolve(), 'deploy', at('a.quorate.yaml'));
    expect(over).toBe(false);
  });

  it('shows which actions are done, and continues, after a question if one was interrupted', async () => {
    const { followUps } = await quorateJson<LabView & { readonly followUps: readonly FollowUp[] }>('inspect', first);
    const states = followUps.map(({ state }) => state);
    // The kill may have interrupted an action, or come between two.
    const open = states.findIndex((state) => state !== 'done');
    expect(states.slice(open + 1)).toEqual(Array<string>(states.length - open - 1).fill('todo'));
    expect(states.length - open).toBeGreaterThan(1);
    expect(await on2(first, 'lxc', 'config', 'get', 'cluster.offline_threshold')).toBe('');
    const plain = await quorate('finish', first);
    expect(plain.exitCode).toBe(states[open] === 'begun' ? 2 : 0);
    expect(plain.stderr).toContain(states[open] === 'begun' ? `--from ${open + 1}\`. To skip it` : 'is complete');

    expect((await quorate('finish', first, '--from', String(open + 2))).exitCode).toBe(0);
    expect(await on2(first, 'lxc', 'config', 'get', 'cluster.offline_threshold')).toBe('25');
    expect((await quorate('inspect', first)).stdout).not.toContain('AFTER THE DEPLOY');
  });
});

describe('the preseeds of a lab', () => {
  it('contain no secrets', async () => {
    const { stdout } = await quorate('preseed', first);
    expect(stdout.match(/^# \S+/gm)).toEqual([
      ...['# bootstrap.yaml:', '# join.yaml:', '# bootstrap-node-1.yaml:', '# join-node-2.yaml:'],
    ]);
    expect(stdout.match(/(?<=password: ).*/g)).toEqual(Array<string>(4).fill('$PASSWORD'));
  });

  it('deploy the same lab again, with a change', async () => {
    const [bootstrap, joining] = [
      await quorate('preseed', first, 'bootstrap.yaml'),
      await quorate('preseed', first, 'join.yaml'),
    ];
    writeFileSync(at('bootstrap.yaml'), bootstrap.stdout.replace('interval: 15', 'interval: 31'));
    writeFileSync(at('join.yaml'), joining.stdout);
    const files = [`bootstrapPreseed=${at('bootstrap.yaml')}`, `joinPreseed=${at('join.yaml')}`];
    const made = await quorate(
      'deploy',
      'lxd',
      '--name',
      again,
      '--nodes',
      '2',
      ...files.flatMap((one) => ['--set-file', one]),
    );
    expect([made.exitCode, made.stdout]).toEqual([0, `${again}\n`]);

    const both = async (...command: string[]) => [await on2(first, ...command), await on2(again, ...command)] as const;
    for (const command of [
      ['lxc', 'storage', 'list', '--format', 'csv'],
      ['lxc', 'network', 'get', 'lxdbr0', 'ipv4.address'],
      ['lxc', 'profile', 'show', 'default'],
    ]) {
      const [one, other] = await both(...command);
      expect(one).not.toBe('');
      expect(other).toBe(one);
    }
    expect(await both('lxc', 'cluster', 'list', '--format', 'csv').then((all) => all.map(members))).toEqual([
      ['node-1 ONLINE', 'node-2 ONLINE'],
      ['node-1 ONLINE', 'node-2 ONLINE'],
    ]);
    const interval = "SELECT value FROM config WHERE key = 'images.auto_update_interval'";
    const [before, now] = await both('lxd', 'sql', 'global', interval);
    expect(before).toContain('| 15 ');
    expect(now).toContain('| 31 ');
  });
});

/** Name and state of each line of `lxc cluster list --format csv`. */
function members(csv: string): readonly string[] {
  return csv.split('\n').map((line) => `${line.split(',')[0]} ${/ONLINE|OFFLINE/.exec(line)?.[0]}`);
}
