import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { chmodSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { docker } from '../e2e/docker.ts';
import { createFolder, fromBase } from '../fakes/layers.ts';
import { describeOnOtherEngine } from '../other-engines/describe-on.ts';
import { expectWrites } from './expect-safe.ts';
import { runAndKill } from './killed-backend.ts';
import { createLayer, listFolders } from './layered-lab.ts';
import { deployOperatedLab, quorateOk } from './operated-lab.ts';
import { buildCli, inspectWithCli, quorate, startQuorate } from './quorate.ts';
import { until } from './until.ts';

beforeAll(buildCli, 300_000);

const long = { timeout: 600_000, tags: ['independent'] };

/** Builds a package that tries to take the node's services over. */
function createPackage(): string {
  const folder = createFolder({
    'root/DEBIAN/control':
      'Package: mine\nVersion: 1\nArchitecture: all\nMaintainer: a <a@example.org>\nDescription: x\n',
    'root/DEBIAN/postinst': '#!/bin/sh -e\nsystemctl start mine\necho broken >/usr/bin/systemctl\n',
    'root/opt/mine': randomUUID(),
  });
  chmodSync(join(folder, 'root/DEBIAN/postinst'), 0o755);
  execFileSync('dpkg-deb', ['--build', join(folder, 'root'), join(folder, 'mine.deb')]);
  return join(folder, 'mine.deb');
}

test('new members and restored snapshots have the layer after its files are gone', long, async () => {
  const stages = 'FROM ${BASE} AS build\nRUN tree --version >/built\nFROM ${BASE}\nCOPY --from=build /built /opt/\n';
  const layer = createFolder({ Dockerfile: `ARG BASE\n${stages}COPY files/ /opt/\n`, 'files/.crlf': 'a\r\n' });
  chmodSync(join(layer, 'files/.crlf'), 0o750);
  symlinkSync('/nowhere', join(layer, 'files/link'));
  const file = createPackage();
  const options = ['--nodes', '1', '--package', 'tree', '--package', file, '--layer', layer];
  const lab = await deployOperatedLab('ly-kept', 'etcd', ...options);
  for (const path of [layer, file]) rmSync(path, { recursive: true });
  const script =
    'cd /opt; test -s built -a -s mine; stat -c "%a %s" .crlf; readlink link; /usr/bin/systemctl is-active etcd';
  await quorateOk('snapshot', 'take', lab.name, 'one');
  await quorateOk('destroy', lab.name, '--keep-snapshots', '--yes');
  await quorateOk('snapshot', 'restore', lab.name, 'one', '--yes');
  await quorateOk('member', 'add', lab.name);
  for (const node of ['node-1', 'node-2']) expect(await lab.read(node, script)).toBe('750 3\n/nowhere\nactive');
  const { nodes } = await inspectWithCli(lab.name);
  expect(nodes.map((node) => node.layer)).toMatchObject(
    [1, 2].map(() => ({ packages: ['tree', file], folder: layer })),
  );
  expect(await quorateOk('inspect', lab.name)).toMatch(/node-2 .* your layer [0-9a-f]{12}/);
  const tag = (await docker('inspect', '-f', '{{.Config.Image}}', `${lab.name}-node-2`)).trim();
  expect(await quorateOk('script', lab.name)).toContain(`The image ${tag} is missing`);
});

test("a lab file's layer needs approval, and a build that fails or is cancelled leaves nothing", long, async () => {
  const name = `ly-failed-${process.pid}`;
  onTestFinished(async () => void (await quorate('destroy', name, '--yes')));
  // Other tests build images at the same time, so only the label finds those of this one.
  const label = `test=${randomUUID()}`;
  const stage = `${fromBase}LABEL ${label}\nRUN touch /one\nFROM \${BASE}\nLABEL ${label}\nRUN touch /two\n`;
  const listLeft = async () =>
    (
      (await docker('images', '-aq', '-f', `label=${label}`)) + (await docker('ps', '-aq', '-f', `label=${label}`))
    ).trim();
  const folder = createFolder({
    'image/Dockerfile': `${stage}RUN echo no such compiler >&2; exit 3\n`,
    'lab.yaml': `recipe: etcd\nname: ${name}\npackages: ${createPackage()}\nlayer: ./image\n`,
  });
  const file = join(folder, 'lab.yaml');
  const refusal = await quorate('deploy', file);
  expect(refusal).toMatchObject({
    exitCode: 2,
    stderr: expect.stringMatching(/│ RUN echo no such.*You have not approved/s),
  });
  const failure = await quorate('deploy', file, '--yes');
  expect(failure).toMatchObject({
    exitCode: 1,
    stderr: expect.stringMatching(/^quorate: .* could not be built: no such compiler\n\s*fix: /m),
  });
  expect(await listLeft()).toBe('');
  expect((await quorate('deploy', file)).stderr).toContain('could not be built');

  writeFileSync(join(folder, 'image/Dockerfile'), `${stage}RUN sleep 600\n`);
  const { child, ended } = startQuorate(['deploy', file, '--yes']);
  const listRunning = () => docker('ps', '--no-trunc', '-f', `label=${label}`);
  await until(
    async () => (await listRunning()).includes('sleep 600') || null,
    () => 'no build',
    120_000,
  );
  child.kill('SIGINT');
  await ended;
  expect(await listLeft()).toBe('');
  expect(await quorateOk('list')).not.toContain(name);
});

test('`finish` loses nothing of an upgrade that was killed', long, async () => {
  // With one node, no other member could bring the data back.
  const lab = await deployOperatedLab('ly-killed', 'etcd', '--nodes', '1');
  const points = [/^Keep the disk/, /^Put the files/, /^Replace the container/];
  for (const [index, point] of points.entries()) {
    await lab.read('node-1', `etcdctl put key ${index}`);
    const [oldId = ''] = await lab.containers();
    const upgrade = ['do', lab.name, 'upgrade', 'node-1', '--set', `layer=${createLayer(`${index}`)}`, '--yes'];
    expect(await runAndKill((title) => point.test(title), new Promise(() => {}), ...upgrade)).toMatchObject({
      over: false,
    });
    // The moment between the two containers is too short for a kill to meet it reliably.
    if (index === 1) await docker('rm', '-f', oldId).catch(() => '');
    if (index === 2) expect((await quorate('snapshot', 'take', lab.name)).stderr).toContain('has not run to its end');
    await quorateOk('finish', lab.name);
    expectWrites(await lab.read('node-1', 'etcdctl get key --print-value-only')).toBe(`${index}`);
    expect((await lab.sh('node-1', 'cat /opt/name')).stdout).toBe(index === 0 ? '' : `${index}`);
    expect(await lab.snapshots()).toEqual([]);
  }
  await lab.green();
});

test('`finish` also ends the clients of a killed upgrade, which then goes on', long, async () => {
  const lab = await deployOperatedLab('ly-resumed', 'postgres', '--nodes', '2');
  const layer = createLayer('new');
  const upgrade = ['do', lab.name, 'upgrade', '--set', `layer=${layer}`, '--yes'];
  await runAndKill((title) => title.startsWith('Replace the container'), new Promise(() => {}), ...upgrade);
  await quorateOk('finish', lab.name);
  await lab.green();
  expect(await listFolders(lab.name)).toEqual([undefined, layer]);
  expect((await quorate('export', lab.name)).stderr).toContain('and not that of node-2');
  await quorateOk(...upgrade);
  rmSync(layer, { recursive: true });
  await lab.refuses(/does not exist.*--set layer=none/s, 'do', lab.name, 'upgrade', '--set', 'packages=tree', '--yes');
  await quorateOk('member', 'replace', lab.name, 'node-2', '--yes');
  expect(await lab.read('node-2', 'cat /opt/name')).toBe('new');
});

test("an upgrade keeps a node's own files, and refuses if they would hide the new build", long, async () => {
  const tool = 'RUN cp /opt/id /usr/bin/tool && chmod +x /usr/bin/tool && touch /opt/removed\n';
  const [first, second] = [createLayer('first', tool), createLayer('second', tool)];
  const lab = await deployOperatedLab('ly-own', 'etcd', '--nodes', '1', '--layer', first, '--package', 'tree');
  const { stderr } = await quorate('do', lab.name, 'upgrade', '--set', 'packages=none');
  expect(stderr).toContain('is built without tree');
  await lab.read('node-1', 'echo own >/usr/bin/tool; rm /opt/removed; install -d -o 12 -m 710 "/srv/a b"');
  // The changes of a restored node are part of its image.
  await quorateOk('snapshot', 'take', lab.name, 'one');
  await quorateOk('snapshot', 'restore', lab.name, 'one', '--yes');
  const upgrade = ['do', lab.name, 'upgrade', 'node-1', '--set', `layer=${second}`, '--yes'];
  const containers = await lab.containers();
  expect(await quorate(...upgrade)).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('its own /usr/bin/tool'),
  });
  expect(await lab.containers()).toEqual(containers);
  await lab.green();
  await quorateOk(...upgrade, '--set', 'force=true');
  const script = 'cat /usr/bin/tool /opt/name; test ! -e /opt/removed; stat -c " %u %a" "/srv/a b"';
  expect(await lab.read('node-1', script)).toBe('own\nsecond 12 710');
  await lab.refuses(/already has this layer/, ...upgrade);
  await quorateOk('snapshot', 'restore', lab.name, 'one', '--yes');
  expect(await listFolders(lab.name)).toEqual([first]);
});

test.for([
  ['postgres', '/usr/lib/postgresql/17/bin/postgres'],
  ['ovn-raft', '/usr/bin/ovn-northd'],
] as const)('%s is rolled back if %s is broken', long, async ([recipe, program]) => {
  const lab = await deployOperatedLab(`ly-back-${recipe}`, recipe);
  const layer = createLayer('broken', `RUN cp /bin/false ${program}\n`);
  const { exitCode, stdout, stderr } = await quorate('do', lab.name, 'upgrade', '--set', `layer=${layer}`, '--yes');
  expect({ exitCode, stderr }).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('was rolled back') });
  if (recipe === 'ovn-raft') expect(stderr).toMatch(/ovn-northd on node-\d exits after each start/);
  expectWrites(stdout).toMatch(/None of \S+ acknowledged writes was lost/);
  expect(await listFolders(lab.name)).toEqual([undefined, undefined, undefined]);
  expect(await lab.snapshots()).toEqual([]);
  await lab.green();
});

await describeOnOtherEngine('podman', ['etcd'], (other) => {
  test('builds a layer, leaves nothing of a failed one, and upgrades', long, async () => {
    const options = ['--nodes', '1', '--package', createPackage(), '--layer', createLayer('first')];
    const lab = await deployOperatedLab('ly-podman', 'etcd', ...options, '--config', 'max-txn-ops=1');
    await lab.read('node-1', 'test -s /opt/mine; etcdctl put key value');
    const upgrade = (layer: string) => quorate('do', lab.name, 'upgrade', '--set', `layer=${layer}`, '--yes');
    const listObjects = async () =>
      (await other().machine.run(['sh', '-c', 'podman images -aq; podman ps -aq --external'])).stdout;
    const before = await listObjects();
    expect((await upgrade(createLayer('bad', 'COPY missing /\n'))).stderr).toMatch(/could not be built.*missing/s);
    expect(await listObjects()).toBe(before);
    expect(await upgrade(createLayer('second'))).toMatchObject({ exitCode: 0 });
    expectWrites(await lab.read('node-1', 'etcdctl get key --print-value-only; cat /opt/name')).toBe('value\nsecond');
    const { stderr } = await lab.sh('node-1', String.raw`printf '\nput a 1\nput b 2\n\n\n' | etcdctl txn`);
    expect(stderr).toContain('too many operations');
  });
});
