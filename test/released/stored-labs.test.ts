import { expect, it, vi } from 'vitest';
import { getExitCodeForError } from '../../electron/cli/process/exit-code.ts';
import { labelKeys } from '../../electron/engines/labels.ts';
import { getRecordVolumeName, getSavedImageTag, getSavedVolumeName } from '../../electron/engines/snapshot-names.ts';
import { secretMask } from '../../electron/lib/secrets/secret-parameters.ts';
import { toWireError } from '../../shared/errors.ts';
import type { LabRequest } from '../../shared/model/request.ts';
import { runCommandLineInProcess } from '../fakes/cli/command-line.ts';
import { fastForward, useFastClock } from '../fakes/fast-clock.ts';
import { missingKeys } from './missing-keys.ts';
import { readAllReleaseRecordings, listReleasedOutputs, readReleaseRecording, releases } from './recordings.ts';
import {
  actAsOwner,
  releasedLabName,
  releasedPassword,
  getReleasedLab,
  storedLabs,
  useCompatibilityBackend,
  type StoredLab,
  type StoredSnapshot,
} from './stored-lab.ts';

const backend = useCompatibilityBackend('stored-labs');
const { client, load, quorate } = backend;
const labelledZone = ({ labels }: StoredLab['nodes'][number]) => labels['io.quorate.zone'];

function labelledLayer({ labels }: StoredLab['nodes'][number]): object {
  const {
    layerVersion: version,
    layer: folder,
    packages = [],
  } = JSON.parse(labels['io.quorate.spec'] ?? '') as LabRequest;
  return version === undefined ? {} : { layer: { version, folder, packages } };
}

it.each(storedLabs)('opens, reconnects and destroys a lab of $recipe from $release ($after)', async (stored) => {
  useFastClock();
  const { recipe, networks, nodes } = stored;
  const { engine } = backend;
  await load(stored);
  const owner = networks[0]?.labels['io.quorate.owner'];
  expect(await quorate('list')).toMatchObject([
    { name: releasedLabName, recipe, ...(owner && { owner: { name: owner } }) },
  ]);
  const label = networks[0]?.labels['io.quorate.spec'] ?? '';
  const request = JSON.parse(label.replace(releasedPassword, secretMask)) as Record<string, unknown>;
  // The layer is printed with each node, and the data files are not printed.
  for (const key of ['packages', 'layer', 'layerVersion', 'data']) delete request[key];
  expect(await quorate('inspect', releasedLabName)).toMatchObject({
    request,
    networks: networks.map(({ name, subnet }) => ({ name, subnet })),
    nodes: nodes.map((node) => ({
      name: node.labels['io.quorate.node'],
      cut: false,
      ...labelledLayer(node),
      ...(labelledZone(node) && { zone: labelledZone(node) }),
      addresses: node.networks.map(({ name, address }) => ({ network: name, address })),
    })),
  });
  expect(await quorate('script', releasedLabName)).toMatchObject({
    script: expect.stringContaining(`${releasedLabName}-node-2`) as string,
  });

  const attached = async () => (await engine.list(releasedLabName)).nodes[0]?.attachedNetworks;
  const before = await attached();
  await fastForward(quorate('start', releasedLabName, 'node-1'));
  await quorate('cut', releasedLabName, 'node-1');
  expect(await attached()).toEqual([]);
  // The command would first wait for the roles of a database without votes, which fake nodes never report.
  await fastForward(client.call('node.act', { lab: releasedLabName, node: 'node-1', action: 'reconnect' }));
  expect(await attached()).toEqual(before);

  await quorate('destroy', releasedLabName, '--yes');
  expect([await engine.list(), await engine.volumes.list(releasedLabName)]).toMatchObject([
    { nodes: [], networks: [] },
    [],
  ]);
});

it.each(releases)('knows whether the nodes of %s have the common base', async (release) => {
  await load(getReleasedLab('ovn-raft', release));
  const { nodes } = await client.call('lab.inspect', { lab: releasedLabName, usage: false });
  const isOlder = releases.indexOf(release) < releases.indexOf('68284824');
  expect(nodes.map(({ hasOlderImage = false }) => hasOlderImage)).toEqual([isOlder, isOlder, isOlder]);
});

it('shows the password in the labels of 7ede9b109 to no command that only looks at the lab', async () => {
  const stored = getReleasedLab('valkey', '7ede9b109', 'config');
  expect(JSON.stringify(stored)).toContain(releasedPassword);
  await load(stored);
  const printed = JSON.stringify([await quorate('list'), await quorate('inspect', releasedLabName)]);
  expect(printed).toContain('allkeys-lru');
  expect(printed).not.toContain(releasedPassword);
});

it.each([
  ['recipes', 'ovn-raft', []],
  ['list', 'ovn-raft', []],
  ['script', 'ovn-raft', [releasedLabName]],
  ['kill', 'ovn-raft', [releasedLabName, 'node-1']],
  ['cut', 'ovn-raft', [releasedLabName, 'node-1']],
  ['restore', 'ovn-raft', [releasedLabName, 'node-1']],
  ['destroy', 'ovn-raft', [releasedLabName, '--yes']],
  ['files', 'lxd', [releasedLabName]],
])('prints all released keys for %s', async (command, recipe, words) => {
  const [first = ''] = await load(getReleasedLab(recipe));
  if (words.includes('node-1')) await backend.engine.nodes.start(first);
  const released = listReleasedOutputs(command, recipe);
  expect(released).toHaveLength(releases.length);
  const missing = missingKeys(released, await quorate(command, ...words));
  // A lab whose nodes are stopped can lose none.
  expect(missing.filter((key) => !key.includes('expendable[]'))).toEqual([]);
});

const snapshots = releases
  .slice(1)
  .flatMap((release) => readReleaseRecording<StoredSnapshot>(release, 'snapshots').map((one) => ({ release, ...one })));
const saved = { lab: releasedLabName, name: 'saved' };

it.each(snapshots)(
  'looks for the parts of a snapshot of $recipe from $release under their names',
  ({ release, recipe, after, volumes, images }) => {
    const { nodes } = getReleasedLab(recipe, release, after);
    expect(images).toEqual(nodes.map(({ labels }) => getSavedImageTag(saved, labels[labelKeys.node] ?? '')));
    const own = { [labelKeys.snapshotLab]: releasedLabName, [labelKeys.snapshot]: saved.name };
    expect(volumes).toEqual([
      ...nodes.flatMap((node) =>
        node.volumes.map(({ name }) => ({
          name: getSavedVolumeName(name, saved),
          labels: { ...own, [labelKeys.originalVolume]: name, [labelKeys.node]: node.labels[labelKeys.node] },
        })),
      ),
      {
        name: getRecordVolumeName(saved),
        labels: { ...own, [labelKeys.snapshotRecord]: expect.any(String) as string },
      },
    ]);
  },
);

it.each(snapshots)(
  'lists a snapshot of $recipe from $release, and creates its lab again',
  async ({ release, recipe, after, volumes, listed }) => {
    if (recipe === 'mine') await backend.restartWithState();
    actAsOwner();
    const stored = getReleasedLab(recipe, release, after);
    const { engine } = backend;
    await backend.save(saved.name, volumes.at(-1)?.labels[labelKeys.snapshotRecord] ?? '', await load(stored));
    await quorate('destroy', releasedLabName, '--yes', '--keep-snapshots');
    expect(await quorate('snapshot', 'list')).toMatchObject([{ ...listed, bytes: 0 }]);

    // The restore then waits for leaders, which fake nodes never elect.
    const create = vi.spyOn(engine.nodes, 'create');
    const { runId } = await client.call('snapshot.restore', saved);
    await expect
      .poll(() => engine.list(releasedLabName), { timeout: 10_000 })
      .toMatchObject({
        networks: stored.networks.map(({ name, subnet }) => ({ name, subnet })),
        nodes: stored.nodes.map(({ name, labels }) => ({ name, labels, state: 'running' })),
      });
    expect(await engine.volumes.list(releasedLabName)).toEqual(
      stored.nodes.flatMap((node) => node.volumes.map(({ name }) => name)),
    );
    expect(create.mock.calls.map(([spec]) => spec.sharedVolume)).toEqual(stored.nodes.map((node) => node.sharedVolume));
    await backend.cancel(runId);
  },
);

it.each(readAllReleaseRecordings<{ line: string; exitCode: number }>('exit-codes'))(
  'ends $line with the exit code of $release',
  async ({ line, exitCode }) => {
    const { error } = await runCommandLineInProcess(backend, ...line.split(' '));
    expect(getExitCodeForError(toWireError(error).code)).toBe(exitCode);
  },
);
