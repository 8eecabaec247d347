import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { deployLabWithFiles } from './lab-with-files.ts';
import { quorateOk } from './operated-lab.ts';
import { buildCli, quorate, startQuorate } from './quorate.ts';

beforeAll(buildCli, 300_000);

const timeout = 900_000;
const etcdFolder = join(import.meta.dirname, '../../resources/recipes/etcd');
const digest = "etcdctl get --prefix '' | sha256sum";

/** Runs a script whose `etcdctl` uses another server, with the data directory `site`. */
const onSite = (script: string) => `export ETCDCTL_ENDPOINTS=http://127.0.0.1:3379
etcd --data-dir site --listen-client-urls $ETCDCTL_ENDPOINTS --advertise-client-urls $ETCDCTL_ENDPOINTS --listen-peer-urls http://127.0.0.1:3380 &>/dev/null &
until etcdctl endpoint health &>/dev/null; do kill -0 $!; done
${script}
kill $!; wait; rm site/member/wal/*; touch site/member/wal/0.wal`;

test('snapshots, copied databases and data directories load with all their keys', { timeout }, async () => {
  const seed = Number(process.env['DATA_SEED'] ?? Date.now() % 30_000);
  const lab = await deployLabWithFiles('etcd-files', 'etcd');
  const expected = await lab.make(
    onSite(`RANDOM=${seed}
for n in {1..25}; do etcdctl put "/ä b/$((RANDOM % 20))" "$RANDOM"; ((RANDOM % 4)) || etcdctl del "/ä b/$((RANDOM % 20))"; done >&2
${digest}
{ etcdctl snapshot save plain; gzip -k plain; cp site/member/snap/db copied; head -c 12288 plain >cut
  etcdctl user add root:example; etcdctl auth enable; etcdctl --user root:example snapshot save locked; } >&2`),
  );
  const revision = async () => Number(await lab.run('node-2', 'etcdctl put own 1 -w json | jq .header.revision'));
  for (const name of ['plain.gz', 'copied', 'locked', 'site']) {
    const before = await revision();
    const { leftOut } = await lab.load(lab.path(name));
    expect(await lab.read('node-2', digest), `${name} with DATA_SEED=${seed}`).toBe(expected);
    expect(leftOut.some(({ what }) => what === 'Authentication')).toBe(['locked', 'site'].includes(name));
    expect(await revision()).toBeGreaterThan(before);
  }
  expect(await lab.refusal(lab.path('cut'))).toContain('it is truncated');
  expect(await lab.refusal(lab.path('plain'), '--add')).toContain('can only replace');
  expect(await lab.run('node-1', 'etcdctl get own --print-value-only')).toBe('1');
  for (const node of ['node-1', 'node-2', 'node-3'])
    await lab.run(node, 'echo "export ETCDCTL_USER=root:example" >/etc/default/etcdctl');
  await lab.run('node-1', 'etcdctl auth enable');
  expect((await lab.load(lab.path('plain'))).notes).toEqual([expect.stringContaining('Authentication stays on')]);
  await Promise.all([lab.cleanedUp('node-1'), lab.cleanedUp('node-2'), lab.green()]);
});

test(
  'the variables of /etc/default/etcdctl disturb no save, load, action or change of members',
  { timeout },
  async () => {
    const lab = await deployLabWithFiles('etcd-variables', 'etcd', '--nodes', '2');
    const value = (node: string) => lab.run(node, 'etcdctl get value --print-value-only');
    const urls = await lab.run(
      'node-1',
      "etcdctl put value saved >&2; etcdctl member list | cut -d' ' -f5 | tr -d '\\n'",
    );
    await lab.run(
      'node-1',
      'openssl req -x509 -newkey rsa -nodes -subj /CN=own -keyout /etc/own.key -out /etc/own.pem',
    );
    const certificates = await lab.run('node-1', 'tar -cP /etc/own.* | base64 -w0');
    const variables = [
      `ETCDCTL_ENDPOINTS=${urls.replace(/,$/, '')}`,
      'ETCDCTL_CACERT=/etc/own.pem ETCDCTL_CERT=/etc/own.pem ETCDCTL_KEY=/etc/own.key',
      'ETCDCTL_WRITE_OUT=fields ETCDCTL_HEX=true ETCDCTL_COMMAND_TIMEOUT=9s ETCDCTL_DIAL_TIMEOUT=9s',
      'ETCD_CONFIG_FILE=/etc/etcd.yaml ETCD_DATA_DIR=/var/lib/etcd',
    ].join(' ');
    const setVariables = (node: string) =>
      lab.run(node, `echo ${certificates} | base64 -d | tar -xP; echo 'export ${variables}' >/etc/default/etcdctl`);
    await Promise.all(['node-1', 'node-2'].map(setVariables));

    expect(await quorateOk('data', 'save', lab.name, lab.path('saved'))).toContain('1 key');
    await lab.run('node-1', 'etcdctl put value later; etcdctl put other 1');
    expect(await lab.load(lab.path('saved'))).toMatchObject({ has: [{ count: 1 }], replaces: [{ count: 2 }] });
    expect(await value('node-2')).toBe('saved');

    // The scratch server needs certificates of its own to turn this file's authentication off.
    await lab.make(`unset "\${!ETCD@}"
${onSite('etcdctl put value locked; etcdctl user add root:example; etcdctl auth enable')}`);
    await lab.load(lab.path('site'));
    expect(await value('node-2')).toBe('locked');

    await quorateOk('do', lab.name, 'free-space');
    await quorateOk('do', lab.name, 'move-leader', 'node-2');
    await quorateOk('member', 'add', lab.name);
    await lab.green();
    expect(await lab.run('node-3', 'ETCDCTL_WRITE_OUT=json bash -c "etcdctl get value" | jq .count')).toBe('1');

    const nodes = ['node-1', 'node-2', 'node-3'];
    const mistype = 'cp /etc/default/etcdctl /tmp; echo export ETCDCTL_ENDPOINTS=:2397 >/etc/default/etcdctl';
    await Promise.all(nodes.map((node) => lab.run(node, mistype)));
    for (const verb of ['save', 'load'])
      expect(await quorate('data', verb, lab.name, lab.path('saved'), '--yes')).toMatchObject({
        exitCode: 1,
        stderr: expect.stringContaining('etcd does not respond at :2397'),
      });
    await Promise.all(nodes.map((node) => lab.run(node, 'cp /tmp/etcdctl /etc/default')));

    const recipe = parse(await readFile(join(etcdFolder, 'recipe.yaml'), 'utf8')) as { canary: { has: string } };
    const has = `address=$(hostname -I | cut -d' ' -f1) drill=own n=1; (${recipe.canary.has}) >&2 && echo yes || echo no`;
    await lab.run('node-1', "etcdctl put quorate/own/1 ''");
    expect(await lab.run('node-1', has)).toBe('yes');
    await lab.run('node-1', 'systemctl stop etcd');
    expect(await lab.run('node-1', has)).toBe('no');
  },
);

test('a sound snapshot is not blamed if the scratch server or its client cannot run', { timeout }, async () => {
  const lab = await deployLabWithFiles('etcd-blame', 'etcd', '--nodes', '1');
  await lab.make('etcdctl snapshot save sound');
  const breakages = [
    ['choom', 'echo choom has failed >&2; exit 1', 'choom has failed'],
    [
      'etcdctl',
      '[[ $* != *--limit* ]] || { echo Error: bad flag >&2; exit 1; }; exec /usr/bin/etcdctl "$@"',
      'bad flag',
    ],
  ];
  for (const [program, script, reason] of breakages) {
    const path = `/usr/local/sbin/${program}`;
    await lab.run('node-1', `printf '%s\\n' '#!/bin/bash' '${script}' >${path}; chmod +x ${path}`);
    expect(await quorate('data', 'load', lab.name, lab.path('sound'))).toMatchObject({
      exitCode: 1,
      stderr: expect.stringMatching(`sound could not be checked on node-1: .*${reason}`),
    });
    await lab.run('node-1', `rm ${path}`);
  }
});

/** Scripts of another user than root, which unpack `$file` themselves, and which the test can hold up. */
const ownData = `data:
  user: nobody
  save: etcdctl get value --print-value-only | gzip >"$file"
  check: mv "$file" "$file.gz"; gunzip "$file.gz"; echo "has $(wc -l <"$file") lines"
  prepare: '[ ! -e /tmp/slow ] || { touch /tmp/preparing; sleep 1000; }'
  load: |
    value=$(gunzip <"$file")
    [ "$value" != slow ] || { touch /tmp/loading; while [ -e /tmp/loading ]; do sleep 0.1; done; }
    etcdctl put value "$value"
    [ "$value" != crash ] || kill -KILL $$
  discard: rm -f /tmp/preparing

`;

test('a leaderless recipe saves and loads, and an interrupted load leaves nothing behind', { timeout }, async () => {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-recipe-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await cp(etcdFolder, folder, { recursive: true });
  const recipe = (await readFile(join(folder, 'recipe.yaml'), 'utf8'))
    .replace('name: etcd', 'name: leaderless-data')
    .replace('\nneeds:\n', '$&  become-users: The data scripts run as nobody.\n')
    .replace('forwardsWrites: true', 'leaderless: true')
    .replaceAll('on: leader', 'on: peer')
    .replace(/^data:\n.*?\n\n/ms, () => ownData)
    .replace(/^(?:tests|troubles|upgrade|actions|causes):\n(?:[ #].*\n|\n)*/gm, '');
  await writeFile(join(folder, 'recipe.yaml'), recipe);
  const lab = await deployLabWithFiles('leaderless-data', folder, '--nodes', '1', '--yes');
  const value = () => lab.run('node-1', 'etcdctl get value --print-value-only');
  await lab.make('etcdctl put value saved; echo crash | gzip >crash; echo slow | gzip >slow');
  expect(await quorateOk('data', 'save', lab.name, lab.path('saved'))).toContain('1 line');
  await lab.run('node-1', 'etcdctl put value later; touch /tmp/slow');

  for (const signal of ['SIGINT', 'SIGKILL'] as const) {
    const { child, ended } = startQuorate(['data', 'load', lab.name, lab.path('saved')]);
    await lab.read('node-1', 'ls /tmp/preparing');
    child.kill(signal);
    await ended;
    await lab.cleanedUp();
    await lab.run('node-1', 'test ! -e /tmp/preparing && ! pgrep -fx "sleep 1000"');
  }
  await lab.run('node-1', 'rm /tmp/slow');
  const crashed = await quorate('data', 'load', lab.name, lab.path('crash'));
  expect([crashed.exitCode, await value()], crashed.stderr).toEqual([1, 'crash']);
  expect(crashed.stderr).toContain('It was not rolled back');
  await quorateOk('finish', lab.name);

  const killed = startQuorate(['data', 'load', lab.name, lab.path('slow')]);
  await lab.read('node-1', 'ls /tmp/loading');
  killed.child.kill('SIGKILL');
  await lab.seen(({ warnings }) => warnings.some(({ code }) => code === 'change/interrupted'));
  const finishing = quorateOk('finish', lab.name);
  await lab.read('node-1', 'pgrep -fx "flock --close /var/tmp true" && rm /tmp/loading');
  await finishing;
  expect(await value()).toBe('slow');
  await lab.load(lab.path('saved'));
  expect(await value()).toBe('saved');
});
