import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { missingKeys } from '../released/missing-keys.ts';
import { listReleasedOutputs, readReleaseRecording, recordingPath } from '../released/recordings.ts';
import { quorateOk, deployOperatedLab } from './operated-lab.ts';
import { quorateJson, buildCli, quorate } from './quorate.ts';

beforeAll(buildCli, 300_000);

const release = 'ea21df4a';
const exitCodes = readReleaseRecording<{ recipe: string; line: string; exitCode: number }>(release, 'data-exit-codes');

const postgres = {
  nodes: 1,
  query: `psql -U postgres -At shop -c 'TABLE items ORDER BY id' -c 'SELECT last_value FROM items_id_seq' \
    -c "SELECT tableowner FROM pg_tables WHERE tablename = 'items'"`,
  contents: ['1|Käse', '2|bread', '3|', '3', 'owner'],
};
const etcd = { nodes: 1, query: "etcdctl get --prefix ''", contents: ['shop/1', 'Käse', 'shop/2', 'bread'] };

const products = [
  { recipe: 'postgres', file: 'postgres.sql', ...postgres },
  { recipe: 'patroni', file: 'patroni.sql', ...postgres },
  { recipe: 'etcd', file: 'etcd.db', ...etcd },
  {
    recipe: 'valkey',
    file: 'valkey.rdb',
    nodes: 3,
    query: `for words in 'get item' 'lrange queue 0 -1' 'hgetall user' 'expiretime lease' '-n 3 get other'; do
      valkey-cli $words
    done`,
    contents: ['Käse', 'a', 'b', 'c', 'name', 'ann', '4102444800', '1'],
  },
  {
    recipe: 'ovn-raft',
    file: 'ovn-raft.db',
    nodes: 1,
    query: 'ovn-nbctl lsp-get-addresses till; ovn-nbctl acl-list shop | xargs',
    contents: ['02:00:00:00:00:01 10.9.0.1', 'to-lport 100 (ip4) drop'],
  },
];

/**
 * What a load leaves out depends on the loader, so that list may be empty. `printed-types.test.ts` checks the keys of
 * its items.
 */
function expectReleasedKeys(command: string, recipe: string, output: unknown): void {
  const released = listReleasedOutputs(command, recipe);
  expect(released).not.toEqual([]);
  expect(missingKeys(released, output).filter((key) => !key.startsWith('leftOut[]'))).toEqual([]);
}

test.for(products)(
  '$recipe loads the file that ea21df4a has saved, with its JSON keys and exit codes',
  { timeout: 600_000 },
  async ({ recipe, file, nodes, query, contents }) => {
    const folder = await mkdtemp(join(tmpdir(), 'released-data-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    const saved = await readFile(recordingPath(release, `saved/${file}`));
    const files = { [file]: saved, half: saved.subarray(0, saved.length >> 1), empty: '' };
    for (const [name, content] of Object.entries(files)) await writeFile(join(folder, name), content);

    const lab = await deployOperatedLab('released-data', recipe, '--nodes', String(nodes));
    const expectContents = async () => expect((await lab.read('leader', query)).split('\n')).toEqual(contents);
    await quorateOk('data', 'load', lab.name, join(folder, file), '--yes');
    await expectContents();
    expectReleasedKeys('data save', recipe, await quorateJson('data', 'save', lab.name, join(folder, 'again')));
    expectReleasedKeys('data load', recipe, await quorateJson('data', 'load', lab.name, join(folder, file), '--yes'));

    const lines = exitCodes.filter((one) => one.recipe === recipe);
    expect(lines).not.toEqual([]);
    for (const { line, exitCode } of lines) {
      const [, verb = '', , name = '', ...options] = line.split(' ');
      const ended = await quorate('data', verb, lab.name, join(folder, name), ...options);
      expect.soft(ended.exitCode, `${line}\n${ended.stderr}`).toBe(exitCode);
      await expectContents();
    }
  },
);

test('the earlier data that a killed load of ea21df4a has left can be loaded', { timeout: 300_000 }, async () => {
  const folder = recordingPath(release, 'state/earlier-data');
  const [file = 'missing'] = await readdir(folder);
  const lab = await deployOperatedLab('released-data', 'etcd', '--nodes', '1');
  await quorateOk('data', 'load', lab.name, join(folder, file), '--yes');
  expect((await lab.read('leader', etcd.query)).split('\n')).toEqual([...etcd.contents, 'shop/3', 'earlier']);
});

test(
  'postgres loads the file that 7ede9b109 has saved, with the owner of its table',
  { timeout: 600_000 },
  async () => {
    const lab = await deployOperatedLab('released-data', 'postgres', '--nodes', '1');
    await quorateOk('data', 'load', lab.name, recordingPath('7ede9b109', 'saved/postgres.sql'), '--yes');
    const query = `psql -U postgres -At app -c 'TABLE items ORDER BY id' \
    -c "SELECT tableowner FROM pg_tables WHERE tablename = 'items'"`;
    expect((await lab.read('leader', query)).split('\n')).toEqual(['1|Käse', '2|bread', 'app']);
  },
);
