import { execFileSync, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readBaselineTime } from '../../electron/core/evidence/changes/baseline-file.ts';
import { readFileChanges } from '../../electron/core/evidence/changes/read-file-changes.ts';
import { listNodesJoinedByHand } from '../../electron/core/forming/forming-watch.ts';
import { readMarkers } from '../../electron/core/forming/progress.ts';
import type { NodeAccess } from '../../electron/engines/node-access.ts';
import { buildNodeProgramCommand } from '../../electron/engines/commands/program.ts';
import { parseDiskFaults } from '../../electron/engines/nodes/disk-files.ts';
import { recordingPath } from './recordings.ts';
import { getReleasedLab, releasedLabName, useCompatibilityBackend } from './stored-lab.ts';

const backend = useCompatibilityBackend('node-files');
const nodeFile = (name: string) => readFileSync(recordingPath('ea21df4a', name), 'utf8');
/** Reads a file that 68284824 has written to `/var/lib/quorate`. */
const readQuorateFile = (name: string) => readFileSync(recordingPath('68284824', `node-files/${name}`));

// `test/engine/operations-undo-log.test.ts` has the log of the writes that were not synced.
it('reads the faults of a disk of ea21df4a', () => {
  expect(parseDiskFaults(nodeFile('disk-faults/faults'))).toEqual({ slowMs: 300, full: true, errors: true });
});

it('removes the drafts of a killed copy of ea21df4a', async ({ skip }) => {
  skip(process.platform !== 'linux', 'the programs of nodes need Linux');
  const folder = mkdtempSync(join(tmpdir(), 'quorate-old-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const journal = nodeFile('copy-journal').replaceAll('\0/root/', `\0${folder}/`);
  mkdirSync(journal.split('\0')[1] ?? '');
  expect(readdirSync(folder)).toHaveLength(1);
  // The agent of another test must not find the journal empty.
  const draft = `/var/tmp/.quorate-next-${randomUUID()}`;
  writeFileSync(draft, journal);
  renameSync(draft, draft.replace('next', 'journal'));
  const [perl = '', ...words] = buildNodeProgramCommand('agent');
  execFileSync(perl, words, { input: '' });
  await expect.poll(() => readdirSync(folder), { timeout: 10_000 }).toEqual([]);
});

it('remembers a zone that was changed in an LXD lab of 68284824, while its cluster cannot list it', async () => {
  const file = { path: '/var/lib/quorate/zones.json', content: readQuorateFile('zones.json'), mode: 0o600 };
  for (const id of await backend.load(getReleasedLab('lxd', '68284824'))) await backend.engine.copyInto(id, [file]);
  expect(await backend.quorate('inspect', releasedLabName)).toMatchObject({
    request: { zones: ['east', 'east', 'west'] },
    nodes: [{ zone: 'east' }, { zone: 'north' }, { zone: 'west' }],
  });
});

it('reads the time of a baseline of 68284824', async () => {
  const [id = ''] = await backend.load(getReleasedLab('etcd', '68284824'));
  const content = readQuorateFile('baseline/time');
  await backend.engine.copyInto(id, [{ path: '/var/lib/quorate/baseline/time', content, mode: 0o600 }]);
  expect(await readBaselineTime(backend.engine, id)).toBe(Number(content.toString()));
});

/** Moves the paths of a baseline below a folder. Each of its strings follows its length. */
const moveBaseline = String.raw`
  my $root = shift;
  local $/;
  print pack '(N/a)*', map { s{\A(?=/)|(?:\A|\0)(?:config|data):\K}{$root}gr } unpack '(N/a)*', <STDIN>;`;

it('compares the files of a node with a baseline of 68284824', async ({ skip }) => {
  skip(process.platform !== 'linux', 'the programs of nodes need Linux');
  const root = mkdtempSync(join(tmpdir(), 'quorate-old-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const store = '/var/lib/quorate/baseline';
  for (const folder of [store, '/etc']) mkdirSync(root + folder, { recursive: true });
  const recorded = readQuorateFile('baseline/files');
  writeFileSync(`${root}${store}/files`, execFileSync('perl', ['-e', moveBaseline, root], { input: recorded }));
  writeFileSync(`${root}${store}/time`, readQuorateFile('baseline/time'));
  const [configuration = ''] = /name: node-1\n[^\0]*/.exec(recorded.toString()) ?? [];
  writeFileSync(`${root}/etc/etcd.yaml`, configuration.replace('timeout: 1000', 'timeout: 5'));
  chmodSync(`${root}/etc/etcd.yaml`, 0o600);
  const exec: NodeAccess['exec'] = (_id, [program = '', ...words]) => {
    const localWords = words.map((word) => (word === store ? root + store : word));
    const { status, stdout, stderr } = spawnSync(program, localWords, { encoding: 'utf8' });
    return Promise.resolve({ exitCode: status ?? -1, stdout, stderr, timedOut: false });
  };

  const node = { id: 'id', node: 'node-1', state: 'running' } as const;
  const { changes, gaps } = await readFileChanges({ exec }, node, { files: {} }, new AbortController().signal);
  expect(gaps).toEqual([]);
  // The owner differs too, unless root runs the test.
  const changesOfFile = changes.filter(({ path, what }) => path === `${root}/etc/etcd.yaml` && what !== 'owner');
  expect(changesOfFile.toSorted((a, b) => a.what.localeCompare(b.what))).toMatchObject([
    { what: 'lines', before: 'election-timeout: 1000', after: 'election-timeout: 5' },
    { what: 'mode', before: '0644', after: '0600' },
  ]);
});

it.each([
  ['lxd', 'form=false', ['node-1', 'node-2', 'node-3']],
  ['ovn-raft', 'step-by-step', ['node-3']],
  ['ovn-raft', undefined, []],
])('knows which nodes the user joins by hand in a lab of %s from 7ede9b109 (%s)', async (recipe, after, names) => {
  await backend.load(getReleasedLab(recipe, '7ede9b109', after));
  expect(listNodesJoinedByHand(await backend.engine.list(releasedLabName)).map(({ node }) => node)).toEqual(names);
});

it('knows by its file that a node of 7ede9b109 has finished joining', async ({ skip }) => {
  skip(process.platform !== 'linux', 'the programs of nodes need Linux');
  const { engine } = backend;
  for (const id of await backend.load(getReleasedLab('lxd', '7ede9b109', 'form=false'))) await engine.nodes.start(id);
  const { nodes } = await engine.list(releasedLabName);
  const exec: NodeAccess['exec'] = (id, [program = '', ...words]) => {
    const folder = recordingPath('7ede9b109', id === nodes[0]?.id ? 'node-files' : 'files');
    const localWords = words.map((word) => word.replace('/var/lib/quorate/', './'));
    const stdout = execFileSync(program, localWords, { cwd: folder, encoding: 'utf8' });
    return Promise.resolve({ exitCode: 0, stdout, stderr: '', timedOut: false });
  };
  expect(Object.fromEntries(await readMarkers({ exec }, nodes))).toEqual({
    'node-1': true,
    'node-2': false,
    'node-3': false,
  });
});
