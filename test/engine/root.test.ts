import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { recipeNames } from './shipped-recipes.ts';
import { expectQuorateSucceeds } from '../endurance/place-suite.ts';
import { buildMinimalRecipeFiles, createFolderWithFiles } from '../fakes/own-recipes.ts';
import { buildCli, inspectWithCli, quorate } from './quorate.ts';
import { buildRepositoryScript, expectRootIsRoot, runInNode, useOnlyRepositoryScript } from './root-jobs.ts';

const lab = `root-${process.pid}`;
const options = { timeout: 600_000, tags: ['independent'] };
beforeAll(buildCli, 300_000);

/** The options for the smallest lab of those recipes that refuse a plain one with a single node. */
const smallestLabs: Readonly<Record<string, readonly string[]>> = {
  'ovn-pacemaker': ['--nodes', '2'],
  'incus-ovn': ['--nodes', '1', '--allow', 'containers'],
  valkey: ['--nodes', '1', '--set', 'quorum=1'],
};

async function deploy(recipe: string, ...args: readonly string[]): Promise<void> {
  onTestFinished(async () => void (await quorate('destroy', lab, '--yes')), 120_000);
  await expectQuorateSucceeds('deploy', recipe, '--name', lab, ...(smallestLabs[recipe] ?? ['--nodes', '1']), ...args);
}

const labs: readonly (readonly [recipe: string, ...settings: string[]])[] = [
  ...recipeNames.filter((recipe) => recipe !== 'ovn-pacemaker').map((recipe) => [recipe] as const),
  ['ovn-pacemaker', 'address=haproxy'],
  ...['ovn-raft', 'etcd', 'valkey'].map((recipe) => [recipe, 'version=previous'] as const),
];

for (const [recipe, ...settings] of labs)
  it(`root is root in ${[recipe, ...settings].join(' ')}`, options, async () => {
    await deploy(recipe, ...settings.flatMap((setting) => ['--set', setting]));
    const auxiliaryNodes = (await inspectWithCli(lab)).nodes.filter(({ auxiliary }) => auxiliary !== undefined);
    expect(auxiliaryNodes).toHaveLength(settings.includes('address=haproxy') || recipe === 'incus-ovn' ? 1 : 0);
    for (const node of ['node-1', ...auxiliaryNodes.map(({ name }) => name)]) await expectRootIsRoot(lab, node);
  });

it('a recipe folder gets no right that it has not asked for, and its nodes name the need', options, async () => {
  const folder = createFolderWithFiles({ ...buildMinimalRecipeFiles(), Dockerfile: 'FROM quorate/node\n' });
  await deploy(folder, '--set', 'form=false', '--yes');
  const run = (script: string) => runInNode(lab, 'node-1', script);
  expect((await run('grep CapBnd /proc/self/status')).stdout).toMatch(/^CapBnd:\s+0+\n$/);

  const tool = await run(`${buildRepositoryScript}; ${useOnlyRepositoryScript('copy:/srv/repo')}
    { apt update && apt-get install -y lab-tool; } >&2; cat /opt/lab-tool`);
  expect(tool.stdout, tool.stderr).toBe('tool\n');

  const typo = await run('apt install -y lab-tol');
  expect(typo.exitCode).toBe(100);
  expect(typo.stderr).not.toMatch(/needs|open-network/);

  const server = await run('apt install -y lab-server');
  expect([server.exitCode, server.stderr]).toEqual([100, expect.stringContaining('needs: { root:')]);
  expect((await run('sudo -u nobody true')).stderr).toContain('must list `root`');
});
