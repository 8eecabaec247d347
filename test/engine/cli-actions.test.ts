import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Engine } from '../../electron/engines/engine.ts';
import { recipes } from '../../electron/products/index.ts';
import type { ActionInfo } from '../../shared/model/recipe.ts';
import type { RemovalReceipt, RunView } from '../../shared/model/run.ts';
import { listLabObjectNames, removeLabObjects } from './lab-objects.ts';
import { openEngine } from './open-engine.ts';
import { quorateJson, buildCli, quorate } from './quorate.ts';

const own = `cli-do-${randomBytes(3).toString('hex')}`;
const folder = mkdtempSync(join(tmpdir(), 'cli-do-'));
const file = join(folder, 'then.quorate.yaml');
let engine: Engine;

beforeAll(async () => {
  await buildCli();
  engine = await openEngine();
});

afterAll(async () => {
  await removeLabObjects(engine, own);
  engine.close();
  rmSync(folder, { recursive: true });
});

describe('an action of a lab', () => {
  it('runs after the deploy if the lab file lists it', async () => {
    const text = `recipe: lxd\nname: ${own}\nnodes: 1\nthen:\n  - { do: max-standby, with: { value: 3 } }\n`;
    writeFileSync(file, text);
    const { exitCode, stdout, stderr } = await quorate('deploy', file);
    expect({ exitCode, stdout }).toEqual({ exitCode: 0, stdout: `${own}\n` });
    expect(stderr).toContain('Set cluster.max_standby to 3');
    expect((await quorate('exec', own, 'node-1', 'lxc', 'config', 'get', 'cluster.max_standby')).stdout).toBe('3\n');
  });

  it('is listed with its settings, as text and as JSON', async () => {
    const { exitCode, stdout } = await quorate('do', own);
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(/^Settings\n {2}max-voters {2}Set cluster.max_voters\n/);
    expect(stdout).toContain('--set value=text ("3")');
    expect(stdout).toMatch(/\n {2}evacuate NODE {2}/);
    const actions = await quorateJson<readonly ActionInfo[]>('do', own);
    expect(actions.map(({ id }) => id)).toEqual(recipes.get('lxd')?.info.actions.map(({ id }) => id));
    expect((await quorate('recipes')).stdout).toContain('evacuate NODE');
    expect((await quorate('do', '--help')).stdout).toContain('quorate do lxd-1 max-voters --set value=5');
  });

  it('prints its commands and their output on stdout, and its progress on stderr', async () => {
    const createPool = () => quorate('do', own, 'storage-pool', '--set', 'name=pool-1');
    const { exitCode, stdout, stderr } = await createPool();
    expect(exitCode).toBe(0);
    expect(stdout).toContain('node-1$ lxc storage create --target node-1 pool-1 dir\n');
    expect(stdout).toContain('Storage pool pool-1 pending on member node-1\n');
    expect(stderr).toMatch(/^✓ 1\/4 /);
    expect(await createPool()).toMatchObject({
      exitCode: 2,
      stdout: '',
      stderr: expect.stringContaining('Storage pool pool-1 already exists.') as string,
    });
  });

  it('that deletes data runs without a question if there is no terminal', async () => {
    const run = await quorateJson<RunView>('do', own, 'delete-storage-pool', '--set', 'name=pool-1');
    expect(run).toMatchObject({ state: 'done', kind: 'flow' });
    expect(run.steps[0]?.commands).toMatchObject([{ line: 'lxc storage delete pool-1', state: 'done' }]);
  });

  it("that LXD refuses fails with LXD's own error message", async () => {
    const says = "cannot set 'cluster.max_voters' to '4': Value must be an odd number equal to or higher than 3";
    const { exitCode, stdout, stderr } = await quorate('do', own, 'max-voters', '--set', 'value=4');
    expect({ exitCode, stdout }).toEqual({ exitCode: 1, stdout: '' });
    expect(stderr).toContain(`quorate: ${says}\n  fix: Allowed: an odd number`);
    const { stdout: document } = await quorate('do', own, 'max-voters', '--set', 'value=4', '--json');
    expect(JSON.parse(document)).toMatchObject({ error: { code: 'command/failed', message: says } });
  });

  it.each<[string, string[], string]>([
    ['an unknown action', ['max-voter'], `fix: \`quorate do ${own} max-voters\``],
    ['an action without its node', ['evacuate'], '"evacuate" needs a node'],
    ['an unknown node', ['evacuate', 'node-7'], 'There is no node "node-7"'],
    ['a node for an action on the whole lab', ['max-voters', 'node-1'], 'to the whole lab'],
    ['an unknown setting', ['max-voters', '--set', 'colour=red'], 'This action has no setting "colour"'],
    ['a setting without a value', ['max-voters', '--set', 'value'], '--set key=value'],
    ['an action that is not possible now', ['recover-quorum', 'node-1', '--yes'], 'There is still a majority'],
    ['an action that needs more privileges', ['launch'], 'without "Run instances"'],
  ])('is refused as bad input with %s', async (_what, words, says) => {
    const { exitCode, stdout, stderr } = await quorate('do', own, ...words);
    expect(stderr).toContain(says);
    expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' });
  });

  it('can be completed in a shell, with its node and options', async () => {
    const complete = async (...words: string[]) =>
      (await quorate('__complete', '--', 'do', ...words)).stdout.trim().split('\n');
    expect(await complete(own, '')).toContain('max-voters');
    expect(await complete(own, 'evacuate', '')).toEqual(['node-1', 'leader', 'follower']);
    expect(await complete(own, 'max-voters', '')).toEqual(['']);
    expect(await complete(own, '--set', 'a=b', 'evacuate', '')).toEqual(['node-1', 'leader', 'follower']);
    expect(await complete(own, 'evacuate', 'node-1', '-')).toContain('--set');
  });

  it('leaves nothing behind when its lab is destroyed', async () => {
    const [destroyed] = await quorateJson<readonly { receipt: RemovalReceipt }[]>('destroy', own);
    expect(destroyed?.receipt.remained).toEqual([]);
    expect(await listLabObjectNames(engine, own)).toEqual([]);
  });
});
