import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { toWireError } from '../../../shared/errors.ts';
import type { RequestInput } from '../../../shared/model/request.ts';
import { createFolderWithFiles, UserRecipeFixture } from '../../../test/fakes/own-recipes.ts';
import { recipes } from '../../products/index.ts';

/** Returns each need that a deploy asks for, by agreeing to one after the other. */
async function listAskedNeeds({ client }: UserRecipeFixture, request: RequestInput): Promise<readonly string[]> {
  const asked: string[] = [];
  for (;;) {
    const error = await client.call('lab.check', request).then(() => null, toWireError);
    if (error === null) return asked;
    if (error.needToAllow === undefined) throw new Error(error.message);
    asked.push(error.needToAllow.need);
    await client.call('recipe.allow', error.needToAllow);
  }
}

it.each([...recipes.values()].map(({ info }) => [info.kind, info] as const))(
  'asks in %s for exactly the privileges that the recipe declares, with each setting',
  async (recipe, { parameters, privileges }) => {
    const backend = new UserRecipeFixture();
    await backend.client.call('engine.look', {});
    const keys = parameters.filter(({ type }) => type === 'boolean').map(({ key }) => key);
    for (const [index, key] of keys.entries()) {
      const declared = privileges.flatMap((one) => ((one.with ?? key) === key ? (one.need ?? []) : []));
      await backend.restart();
      await backend.client.call('engine.look', {});
      const request = { recipe, name: `lab-${index}`, settings: { [key]: true } };
      expect([key, await listAskedNeeds(backend, request)]).toEqual([key, declared]);
    }
    expect(privileges.filter(({ overHost, need }) => overHost && need === undefined)).toEqual([]);
  },
);

describe.each([
  ['ovn-raft', 'namespaces', 'namespaces'],
  ['lxd', 'instances', 'containers'],
  ['postgres', 'open-network', 'open-network'],
])('%s with %s', (recipe, setting, need) => {
  const settings = `settings: { ${setting}: true }`;
  const later = `~~~bash quorate\nquorate deploy ${recipe} --name $lab --replace --set ${setting}=true\n~~~`;
  const walkthrough = (front: string, step: string) =>
    `---\ntitle: T\nminutes: 1\nrecipe: ${recipe}\n${front}\n---\n\nA.\n\n## One\n\n${step}\n`;

  /** Returns how a command line ends, and whether its run has reached the engine. */
  async function run(line: string) {
    const folder = createFolderWithFiles({
      'lab.yaml': `recipe: ${recipe}\n${settings}\n`,
      'first.md': walkthrough(settings, 'Look.'),
      'later.md': walkthrough('nodes: 3', later),
      'value.txt': 'true',
    });
    const backend = new UserRecipeFixture();
    vi.spyOn(backend.engine.images, 'exists').mockResolvedValue(true);
    const create = vi.spyOn(backend.engine.networks, 'create').mockRejectedValue(new Error('Far enough.'));
    const args = line.split(' ').map((word) => word.replace(/\w+\.(yaml|md|txt)$/, (name) => join(folder, name)));
    return { ...(await backend.quorate(...args)), hasBegun: create.mock.calls.length > 0 };
  }

  it.each([
    'deploy lab.yaml --yes',
    `deploy ${recipe} --set-file ${setting}=value.txt --yes`,
    'walkthrough start first.md --yes',
    'walkthrough start later.md --yes',
    'walkthrough run first.md --yes',
    'walkthrough run later.md --yes',
  ])('refuses `%s`', async (line) => {
    expect(await run(line)).toMatchObject({
      error: { code: 'input/unapproved', fix: expect.stringContaining(`\`--allow ${need}\``) },
      hasBegun: false,
    });
  });

  it('asks in a terminal', async () => {
    expect(await run('deploy lab.yaml')).toMatchObject({ error: { code: 'cancelled' }, hasBegun: false });
  });

  it.each([`deploy lab.yaml --allow ${need}`, `deploy ${recipe} --set ${setting}=yes`])(
    'accepts `%s`',
    async (line) => {
      const { stderr, hasBegun } = await run(line);
      expect([stderr.includes('[y/N]'), hasBegun]).toEqual([false, true]);
    },
  );
});

it('does not take one typed privilege for another that the file adds', async () => {
  const folder = createFolderWithFiles({ 'lab.yaml': 'recipe: lxd\nsettings: { instances: true }\n' });
  const args = ['deploy', join(folder, 'lab.yaml'), '--set', 'open-network=true', '--yes'];
  expect((await new UserRecipeFixture().quorate(...args)).error).toMatchObject({ needToAllow: { need: 'containers' } });
});

it('asks before a recipe test whose cases need a privilege, and not in the middle', async () => {
  const { error, stderr } = await new UserRecipeFixture().quorate('recipe', 'test', 'lxd', '--yes');
  expect([error, stderr]).toMatchObject([{ needToAllow: { need: 'containers' } }, '']);
});

describe('a consent in the app', () => {
  const request = { recipe: 'etcd', name: 'a', nodes: 1, settings: { form: false, 'open-network': true } };
  const refusal = { needToAllow: { recipe: 'etcd', need: 'open-network', lab: 'a' } };
  async function openAppAndAllow() {
    const app = new UserRecipeFixture({ isApp: true });
    await app.client.call('engine.look', {});
    expect(await listAskedNeeds(app, request)).toEqual(['open-network']);
    return app;
  }

  it('holds for one lab, and not for another or a later one of its name', async () => {
    const app = await openAppAndAllow();
    await expect(app.deploy('etcd', { ...request, name: 'b' })).rejects.toMatchObject({ code: 'input/unapproved' });
    await app.deploy('etcd', request);
    await app.runToCompletion(() => app.client.call('lab.destroy', { lab: 'a' }));
    await expect(app.deploy('etcd', request)).rejects.toMatchObject(refusal);
  });

  it('expires if its deploy never starts', async () => {
    const app = await openAppAndAllow();
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 120_000 });
    onTestFinished(() => void vi.useRealTimers());
    await expect(app.client.call('lab.check', request)).rejects.toMatchObject(refusal);
  });
});
