import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { labelKeys } from '../../electron/engines/labels.ts';
import { runCommandLineInProcess } from '../fakes/cli/command-line.ts';
import { readReleaseRecording } from './recordings.ts';
import {
  getReleasedLab,
  releasedLabName as lab,
  useCompatibilityBackend,
  type StoredLab,
  type StoredSnapshot,
} from './stored-lab.ts';

// In these releases, the recipes had no setting `open-network`.
const openLab = getReleasedLab('postgres', 'ea21df4a');
const closedLab = getReleasedLab('lxd', '57292c8');

const backend = useCompatibilityBackend('open-labs');
const { client, load, quorate } = backend;

/** Returns a recorded lab with this change to the request in each of its labels. */
function withRequest(stored: StoredLab, change: object): StoredLab {
  const relabel = <T extends { readonly labels: Readonly<Record<string, string>> }>(object: T): T => {
    const request = JSON.parse(object.labels[labelKeys.request] ?? '') as object;
    return { ...object, labels: { ...object.labels, [labelKeys.request]: JSON.stringify({ ...request, ...change }) } };
  };
  return { ...stored, networks: stored.networks.map(relabel), nodes: stored.nodes.map(relabel) };
}

it.each([
  ['an open lab', openLab, true],
  ['a closed lab', closedLab, false],
  ['virtual machines', withRequest(openLab, { on: 'vm' }), false],
])('shows and exports the network of %s as it is', async (_title, stored, isOpen) => {
  await load(stored);
  const { request } = await client.call('lab.inspect', { lab, usage: false });
  const { text } = await client.call('labFile.export', { lab });
  expect([request.settings['open-network'] === true, text.includes('open-network: true')]).toEqual([isOpen, isOpen]);
});

it('plans the network and the nodes of an open lab as open', async () => {
  await load(openLab);
  const { script } = (await quorate('script', lab)) as { script: string };
  expect(script).toContain('QUORATE_NETWORK=open');
  expect(script).not.toMatch(/--internal|QUORATE_NETWORK=closed/);
});

it.each([
  ['does not mention the setting', openLab, '{}', null],
  ['opens it', openLab, '{ open-network: true }', null],
  ['closes it', openLab, '{ open-network: false }', 'input/invalid'],
  [
    'lacks the setting that it has',
    withRequest(openLab, { settings: { 'open-network': true } }),
    '{}',
    'input/invalid',
  ],
])('compares an open lab with a file that %s', async (_title, stored, settings, code) => {
  await load(stored);
  const file = join(backend.stateFolder, '..', 'lab.quorate.yaml');
  await writeFile(file, `recipe: postgres\nname: ${lab}\nsettings: ${settings}\n`);
  const { error } = await runCommandLineInProcess(backend, 'apply', file);
  expect((error as { code: string } | null)?.code ?? null).toBe(code);
});

it.each([
  ['opens the network of a closed lab', false],
  ['closes the network of an open lab', true],
])('a restore %s with the same addresses, as the snapshot has it', async (_title, internal) => {
  const snapshot = readReleaseRecording<StoredSnapshot>('ea21df4a', 'snapshots').find(
    (one) => one.recipe === 'postgres',
  );
  const recordText = snapshot?.volumes.at(-1)?.labels[labelKeys.snapshotRecord] ?? '';
  const networks = openLab.networks.map((network) => ({ ...network, internal: !internal }));
  const record = recordText.replace('"internal":false', `"internal":${internal}`);
  await backend.save('saved', record, await load({ ...openLab, networks }));
  await client.call('recipe.allow', { recipe: 'postgres', need: 'open-network', lab });
  const createNode = vi.spyOn(backend.engine.nodes, 'create');
  const { runId } = await client.call('snapshot.restore', { lab, name: 'saved' });
  await expect.poll(() => createNode.mock.calls.length, { timeout: 10_000 }).toBeGreaterThan(0);
  expect((await backend.engine.list(lab)).networks).toMatchObject([{ internal }]);
  await backend.cancel(runId);
});
