import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { readRequest } from '../core/requests/request.ts';
import { emptyLab, listNetworkRoles } from '../core/runs/read-lab.ts';
import type { NetworkSpec, NodeSpec } from '../engines/specs.ts';
import { chooseSubnets } from '../engines/subnets.ts';
import { toRecipeUnderTest } from '../features/trials/scripted/recipe-under-test.ts';
import {
  listShippedWalkthroughs,
  readWalkthroughText,
  resolveWalkthroughPath,
} from '../features/walkthroughs/storage/shipped.ts';
import { recipes } from '../products/index.ts';
import { openNetworkParameter } from '../../shared/model/open-network.ts';
import { buildMinimalRecipeFiles, createFolderWithFiles, UserRecipeFixture } from '../../test/fakes/own-recipes.ts';

const open = { form: false, 'open-network': true };

/** Returns a backend with the added recipe `mine`, and what its engine was last asked to create. */
async function setUp(lines = '') {
  const own = new UserRecipeFixture();
  await own.approve(createFolderWithFiles(buildMinimalRecipeFiles(lines)), { add: true });
  const [networks, nodes] = [vi.spyOn(own.engine.networks, 'create'), vi.spyOn(own.engine.nodes, 'create')];
  const lastCreated = () => {
    const network: NetworkSpec | undefined = networks.mock.lastCall?.[0];
    const node: NodeSpec | undefined = nodes.mock.lastCall?.[0];
    return { internal: network?.internal, variable: node?.environment['QUORATE_NETWORK'] };
  };
  return { own, lastCreated };
}
const nothing = { internal: undefined, variable: undefined };
const closedLab = { internal: true, variable: 'closed' };
const openLab = { internal: false, variable: 'open' };

it.each([...recipes])('%s has closed networks, and the setting opens only the first', (kind, recipe) => {
  for (const isOpen of [false, true]) {
    const settings = isOpen ? { 'open-network': true } : {};
    const request = readRequest({ recipe: kind, settings }, { recipes, takenNames: [] });
    const roles = listNetworkRoles(recipe, request);
    const otherImages = new Map(recipe.auxiliaryImages?.map((image) => [image, image]));
    const steps = recipe.planDeploy({
      ...emptyLab,
      request,
      subnets: chooseSubnets([], roles),
      image: '',
      otherImages,
    });
    const networks = steps.flatMap((step) => (step.kind === 'networks' ? step.networks : []));
    expect(networks.map(({ internal }) => internal)).toEqual(roles.map((_role, index) => !isOpen || index > 0));
    const [firstNode] = steps.flatMap((step) => (step.kind === 'nodes' ? step.nodes : []));
    expect(firstNode?.environment['QUORATE_NETWORK']).toBe(isOpen ? 'open' : 'closed');
  }
});

describe('a recipe folder', () => {
  it('has a closed network, whatever its own settings are called', async () => {
    const setting = '{ type: boolean, default: true }';
    const { own, lastCreated } = await setUp(`settings: { openNetwork: ${setting}, internet: ${setting} }`);
    await own.deploy('mine');
    expect(lastCreated()).toEqual(closedLab);
  });

  it.each([
    ['declare', 'settings: { open-network: { type: boolean, default: true } }'],
    ['test with', 'tests: [{ title: T, set: { open-network: true }, expect: 0 }]'],
    ['need', 'needs: { open-network: Because }'],
  ])('cannot %s the setting', async (_verb, lines) => {
    const folder = createFolderWithFiles(buildMinimalRecipeFiles(lines));
    await expect(new UserRecipeFixture().review(folder)).rejects.toThrow('open-network');
  });
});

describe('an open lab', () => {
  it('stays open in its new members, its snapshots and its lab file', async () => {
    const { own, lastCreated } = await setUp();
    await own.client.call('recipe.allow', { recipe: 'mine', need: 'open-network' });
    await own.deploy('mine', { settings: open });
    await own.restart();
    await own.runToCompletion(() => own.client.call('member.add', { lab: 'a' }));
    expect(lastCreated()).toEqual(openLab);
    expect(JSON.stringify(await own.client.call('labFile.export', { lab: 'a' }))).toContain('open-network: true');
    await own.runToCompletion(() => own.client.call('snapshot.take', { lab: 'a', name: 'saved' }));
    await own.runToCompletion(() => own.client.call('lab.destroy', { lab: 'a', keepSnapshots: true }));
    vi.clearAllMocks();
    await own.runToCompletion(() => own.client.call('snapshot.restore', { lab: 'a', name: 'saved' }));
    expect(lastCreated()).toEqual(openLab);
  });

  it.each(['vm', 'incus'] as const)('is refused on the engine %s before anything is created', async (kind) => {
    const { own, lastCreated } = await setUp();
    vi.spyOn(own.engine, 'traits', 'get').mockReturnValue({ ...own.engine.traits, kind });
    await expect(own.deploy('mine', { settings: open })).rejects.toThrow('no route to the outside');
    expect(lastCreated()).toEqual(nothing);
  });
});

describe.each([
  ['lab file', ['deploy'], 'lab.yaml', 'recipe: mine\nnodes: 1\nsettings: { form: false, open-network: yes }\n'],
  [
    'walkthrough',
    ['walkthrough', 'run', '--keep'],
    'w.md',
    '---\ntitle: T\nminutes: 1\nrecipe: mine\nnodes: 1\nsettings: { form: false, open-network: yes }\n---\n\nA.\n\n## One\n\nLook.\n',
  ],
])('a %s that opens the network', (_kind, verb, name, text) => {
  async function run(...options: readonly string[]) {
    const { own, lastCreated } = await setUp();
    const result = await own.quorate(...verb, join(createFolderWithFiles({ [name]: text }), name), ...options);
    return { ...result, created: lastCreated() };
  }

  it('asks first', async () => {
    const { error, stderr, created } = await run();
    expect(stderr).toMatch(/A route to the outside[^]*Open the network\? \[y\/N\]/);
    expect([error, created]).toMatchObject([{ code: 'cancelled' }, nothing]);
  });

  it('does not take --yes for consent', async () => {
    const { error, created } = await run('--yes');
    const refusal = { code: 'input/unapproved', fix: expect.stringContaining('--allow open-network') as string };
    expect([error, created]).toMatchObject([refusal, nothing]);
  });

  it('is deployed with --allow open-network', async () => {
    expect(await run('--allow', 'open-network')).toMatchObject({ error: null, created: openLab });
  });
});

it('is turned on by no shipped walkthrough, and varied by no test of a built-in recipe', async () => {
  for (const name of await listShippedWalkthroughs())
    expect(await readWalkthroughText(await resolveWalkthroughPath(name))).not.toMatch(
      /^(quorate deploy|settings:| {2}).*open-network/m,
    );
  const { info, troubles = expect.fail('Incus has no troubles.') } = recipes.get('incus') ?? expect.fail('No Incus.');
  expect(info.parameters).toContain(openNetworkParameter);
  expect(toRecipeUnderTest(info, troubles).settings).not.toContain(openNetworkParameter);
});

it("does not ask about the user's own --set", async () => {
  const { own, lastCreated } = await setUp();
  const { error } = await own.quorate('deploy', 'mine', '--set', 'form=false', '--set', 'open-network=true');
  expect([error, lastCreated()]).toEqual([null, openLab]);
});

it('refuses to start a walkthrough that opens the network, unless its rights are confirmed', async () => {
  const { own, lastCreated } = await setUp();
  const step = '## One\n\n```bash quorate\nquorate deploy mine --name $lab --replace --set open-network=on\n```\n';
  const text = `---\ntitle: T\nminutes: 1\nrecipe: mine\n---\n\nA.\n\n${step}`;
  const name = join(createFolderWithFiles({ 'w.md': text }), 'w.md');
  await own.client.call('engine.look', {});
  await expect(own.client.call('walkthrough.start', { name, confirmed: true })).rejects.toMatchObject({
    field: 'hostRights',
    detail: expect.stringContaining('A route to the outside') as string,
  });
  expect(lastCreated()).toEqual(nothing);
});
