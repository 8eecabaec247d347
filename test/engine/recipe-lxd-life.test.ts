import { afterEach, describe, expect, it } from 'vitest';
import type { Step } from '../../electron/core/steps/step.ts';
import { lxdDialect } from '../../electron/products/lxd/dialect.ts';
import { lxd } from '../../electron/products/lxd/lxd.ts';
import { bootstrapTemplate, joinTemplate } from '../../electron/products/lxd/preseed.ts';
import type { Recipe } from '../../electron/core/recipes/recipe.ts';
import type { RunView } from '../../shared/model/run.ts';
import { lxdSuite } from './lxd-works.ts';
import { testRecipeFailures, testFinishOfCompleteLab, testRecipeResizing } from './recipe-life.ts';
import { openLab, type OpenLab } from './recipe-suite-lab.ts';
import { recipeSuite } from './recipe-suite.ts';
import { until } from './until.ts';

recipeSuite(lxdSuite(lxdDialect), [testRecipeFailures, testRecipeResizing, testFinishOfCompleteLab]);

let open: OpenLab | null = null;
afterEach(() => open?.close());

async function lab(recipe: Recipe = lxd): Promise<OpenLab> {
  open = await openLab(`rec-lxd-more-${process.pid}`, recipe.image, new Map([['lxd', recipe]]), lxdDialect.logFile);
  return open;
}

const printed = async ({ exec }: OpenLab, node: string, ...command: string[]) =>
  (await exec(node, ...command)).stdout.trim();

/** Database roles as listed by LXD, sorted, e.g. `database database-leader,database`. */
async function roles(of: OpenLab): Promise<readonly string[]> {
  const members = JSON.parse(await printed(of, 'node-2', 'lxc', 'cluster', 'list', '--format', 'json')) as readonly {
    readonly roles: readonly string[];
  }[];
  return members.map((member) => member.roles.join()).toSorted();
}

describe('a cluster', () => {
  it('of seven has three voters, two stand-bys and two spares', { timeout: 180_000 }, async () => {
    const seven = await lab();
    await seven.done(seven.runs.deploy({ recipe: 'lxd', name: seven.name, nodes: 7 }));
    expect(await roles(seven)).toEqual([
      ...['', '', 'database', 'database', 'database-leader,database', 'database-standby', 'database-standby'],
    ]);
  });

  it('of five can be formed with custom preseeds, a password and a separate network for clients', async () => {
    const five = await lab();
    const settings = {
      separate: true,
      bootstrapPreseed: bootstrapTemplate(lxdDialect, 'password', true).replace('interval: 15', 'interval: 31'),
      joinPreseed: joinTemplate('password'),
    };
    const run = await five.done(five.runs.deploy({ recipe: 'lxd', name: five.name, nodes: 5, settings }));
    expect(await roles(five)).toEqual([
      ...['database', 'database', 'database-leader,database', 'database-standby', 'database-standby'],
    ]);
    const get = (key: string) => printed(five, 'node-5', 'lxc', 'config', 'get', key);
    // A member that joined reports an old value until the next change, but its database has the new one.
    const interval = "SELECT value FROM config WHERE key = 'images.auto_update_interval'";
    expect(await printed(five, 'node-5', 'lxd', 'sql', 'global', interval)).toContain('| 31 ');
    const addresses = (await five.labs.inspect(five.name, { timeoutMs: 10_000 })).nodes[4]?.addresses ?? [];
    expect([await get('cluster.https_address'), await get('core.https_address')]).toEqual(
      addresses.map(({ address }) => `${address}:8443`),
    );
    const password = run.steps.flatMap(({ commands }) => commands).find(({ line }) => line.includes('random/uuid'));
    expect(password?.output.trim()).toBe('••••••');
    expect(run.steps.find(({ id }) => id === 'join:node-2')?.commands[1]?.line).toContain('cluster_password: ••••••');
  });

  it('can be formed by hand with the questions of `lxd init`', async () => {
    const fresh = await lab();
    await fresh.done(fresh.runs.deploy({ recipe: 'lxd', name: fresh.name, nodes: 2, settings: { form: false } }));
    const view = await fresh.labs.inspect(fresh.name, { timeoutMs: 10_000 });
    expect([view.state, view.members]).toEqual(['complete', []]);
    const [one, two] = view.nodes.map(({ addresses }) => addresses[0]?.address ?? '');
    const init = async (id: string | undefined, ...answers: string[]) => {
      const stdin = answers.map((answer) => `${answer}\n`).join('');
      const { exitCode, stdout } = await fresh.engine.exec(id ?? '', ['lxd', 'init'], { timeoutMs: 30_000, stdin });
      expect({ exitCode, stdout }).toMatchObject({ exitCode: 0 });
    };
    // Answers: clustering, address, joining, name, trust password, local and remote pools, an existing bridge, a new
    // one, images, the preseed.
    await init(
      view.nodes[0]?.id,
      'yes',
      one ?? '',
      'no',
      'node-1',
      'no',
      'yes',
      'dir',
      'no',
      'no',
      'no',
      'no',
      'no',
      'no',
    );
    const token = (await printed(fresh, 'node-1', 'lxc', 'cluster', 'add', '-q', 'node-2')).split('\n').at(-1) ?? '';
    await init(view.nodes[1]?.id, 'yes', two ?? '', 'yes', 'yes', token, 'yes', '', 'no');
    expect(await roles(fresh)).toEqual(['database-leader,database', 'database-standby']);
    await until(async () => (await fresh.labs.inspect(fresh.name, { timeoutMs: 10_000 })).members.length === 2 || null);
    await fresh.done(fresh.runs.addMember(fresh.name));
    expect(await roles(fresh)).toEqual(['database', 'database', 'database-leader,database']);
  });
});

it('a bootstrap or join that hangs is repeated after its time limit', { timeout: 240_000 }, async () => {
  const limited = (step: Step) => (/^(bootstrap|join:.*)$/.test(step.id) ? { ...step, timeout: 20_000 } : step);
  const hanging = await lab({
    ...lxd,
    planDeploy: (...asked) => lxd.planDeploy(...asked).map(limited),
    planAddMember: (...asked) => lxd.planAddMember(...asked).map(limited),
  });
  const { exec, runs, name } = hanging;
  /**
   * Freezes the daemon in the middle, when it has the certificate of the cluster. A loop in the node is fast enough for
   * this.
   */
  const freeze = async (name: string) => {
    await until(async () => {
      const { nodes } = await hanging.labs.requireResources(hanging.name).catch(() => ({ nodes: [] }));
      return nodes.some(({ node, state }) => node === name && state === 'running') || null;
    });
    const watch = 'until [ -e /var/lib/lxd/cluster.crt ]; do sleep 0.01; done; pkill -STOP -x lxd';
    expect(await exec(name, 'sh', '-c', watch)).toMatchObject({ exitCode: 0 });
  };
  /** What a repeated step shows. */
  const repeated = (run: RunView, id: string) => {
    const { state, note, commands } = run.steps.find((step) => step.id === id) ?? expect.fail(`no ${id}`);
    const forms = commands.filter(({ line }) => line.startsWith('lxd init --preseed'));
    return { state, note, forms: forms.map((one) => one.state), lines: commands.map(({ line }) => line).join('\n') };
  };
  const again = (what: string) => ({
    state: 'done',
    forms: ['failed', 'done'],
    note: expect.stringMatching(new RegExp(`^The ${what} hangs.* Retried once\\.$`)) as string,
  });

  const deploying = await runs.deploy({ recipe: 'lxd', name, nodes: 1 });
  await freeze('node-1');
  expect(repeated(await hanging.done(Promise.resolve(deploying)), 'bootstrap')).toMatchObject(
    again('bootstrap of node-1'),
  );

  const adding = await runs.addMember(name);
  await freeze('node-2');
  const row = "SELECT name || ' ' || state AS row FROM nodes";
  expect(await printed(hanging, 'node-1', 'lxd', 'sql', 'global', row)).toContain('node-2 1');
  const joined = repeated(await hanging.done(Promise.resolve(adding)), 'join:node-2');
  expect(joined).toMatchObject(again('join of node-2'));
  expect(joined.lines).toContain("lxd sql global 'DELETE FROM nodes");
  expect(await printed(hanging, 'node-2', 'lxd', 'sql', 'global', row)).toContain('node-2 0');
  expect(await roles(hanging)).toEqual(['database-leader,database', 'database-standby']);
});
