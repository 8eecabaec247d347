import { beforeAll, expect, test, vi } from 'vitest';
import type { LabView } from '../../shared/model/lab.ts';
import { computeVerdict } from '../../shared/verdict/verdict.ts';
import { deployOperatedLab, quorateOk } from './operated-lab.ts';
import { buildCli, quorate } from './quorate.ts';
import { docker } from '../e2e/docker.ts';

beforeAll(buildCli, 300_000);
vi.setConfig({ testTimeout: 900_000 });

type Lab = Awaited<ReturnType<typeof deployOperatedLab>>;

const download = (instance: string) => `incus exec ${instance} -- timeout 10 wget -qO- outside/1mb </dev/null | wc -c`;
const expectDownload = async (lab: Lab, instance: string) =>
  expect(await lab.read('node-1', `${download(instance)} | grep -x 1000000`)).toBe('1000000');

/** Waits until the lab is healthy, and its packets arrive on this many paths. */
const expectTraffic = (lab: Lab, pathCount: number) =>
  lab.seen(
    (view: LabView) =>
      computeVerdict(view, view.at).healthy &&
      view.workloads?.traffic.filter(({ state }) => state === 'arrives').length === pathCount,
  );

test('a script needs --allow, and gets nothing without it', async () => {
  const name = `unallowed-${process.pid}`;
  expect(await quorate('deploy', 'incus-ovn', '--name', name, '--yes')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('--allow containers'),
  });
  expect(await quorateOk('list')).not.toContain(name);
});

test('instances reach each other, outlive their gateway, and follow what the user creates', async () => {
  const lab = await deployOperatedLab('cloud', 'incus-ovn');
  const view = await expectTraffic(lab, 6);
  expect(view.workloads?.instances.map(({ name, node }) => `${name} ${node}`)).toEqual([
    'c1 node-1',
    'c2 node-2',
    'c3 node-3',
  ]);
  await lab.read('node-1', 'incus launch -q tiny web --network default </dev/null');
  await expectDownload(lab, 'web');
  expect(await quorateOk('trace', lab.name, 'web', 'c2', '--send')).toContain('A real packet arrived at c2');
  expect(await quorateOk('trace', lab.name, 'c1', 'outside', '--send')).toContain('arrived at 192.0.2.1 on outside');

  const forward = `exec </dev/null
    incus exec c2 -- sh -c 'mkdir -p /www; echo c2 >/www/index.html; httpd -h /www'
    incus network forward create default 192.0.2.200 target_address="$(incus list c2 -c 4 -f csv | cut -d' ' -f1)"`;
  await lab.read('node-1', forward);
  expect(await lab.read('outside', `printf 'GET / HTTP/1.0\\r\\n\\r\\n' | socat -t 3 - TCP:192.0.2.200:80`)).toMatch(
    /c2$/,
  );
  expect(await quorateOk('trace', lab.name, 'outside', '192.0.2.200', '--send')).toContain('arrived at c2');

  await lab.read(
    'node-1',
    'incus network acl create none </dev/null && incus config device set web eth0 security.acls=none',
  );
  const filtered = await lab.seen(({ warnings }) => warnings.some(({ code }) => code === 'traffic/filtered'));
  expect(computeVerdict(filtered, filtered.at).healthy).toBe(true);
  await lab.read('node-1', 'incus delete -f web');

  await lab.read(
    'node-1',
    'incus network create blue --type=ovn network=UPLINK </dev/null && incus launch -q tiny b1 --network blue </dev/null',
  );
  await expectDownload(lab, 'b1');
  expect(await quorate('trace', lab.name, 'b1', 'c1')).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining('c1 is not in UPLINK'),
  });
  await lab.read('node-1', 'incus delete -f b1 && incus network delete blue');

  await quorateOk('kill', lab.name, 'outside');
  const cutOff = await lab.seen((one) => computeVerdict(one, one.at).text === 'Instances cannot reach outside');
  expect(cutOff.warnings.filter(({ followsFrom }) => followsFrom === undefined)).toMatchObject([{ code: 'node/away' }]);
  await quorateOk('start', lab.name, 'outside');
  await expectTraffic(lab, 6);

  const report = await quorateOk('drill', lab.name, '--target', 'gateway', '--restore');
  const [, gapSeconds] = /to outside were answered.\nLongest time without a reply: ([\d.]+) s/.exec(report) ?? [];
  expect(Number(gapSeconds), report).toBeGreaterThan(0);
  await expectTraffic(lab, 6);
});

test('a lab grows, protects instances, returns from a snapshot, and recovers its quorums', async () => {
  const lab = await deployOperatedLab('cloud-ops', 'incus-ovn');
  await quorateOk('member', 'add', lab.name);
  await lab.read('node-4', 'incus launch -q tiny web --target node-4 </dev/null');
  await expectDownload(lab, 'web');
  await lab.refuses(/only copy of 1 instance \(web\)/, 'member', 'remove', lab.name, 'node-4', '--yes');
  await lab.refuses(/outside is no member/, 'member', 'remove', lab.name, 'outside', '--yes');
  await lab.read('node-1', 'incus cluster evacuate node-4 --action=migrate --force');
  await quorateOk('member', 'remove', lab.name, 'node-4', '--yes');
  await expectDownload(lab, 'web');

  await quorateOk('snapshot', 'take', lab.name, 'before');
  await quorateOk('snapshot', 'restore', lab.name, 'before', '--yes');
  await expectTraffic(lab, 8);

  await lab.loseQuorum('node-2', 'node-3');
  await lab.refuses(/only copy of \d instance/, 'do', lab.name, 'recover-quorum', 'node-1', '--yes');
  await quorateOk('do', lab.name, 'recover-quorum', 'node-1', '--yes', '--set', 'force=true');
  await quorateOk('member', 'replace', lab.name, 'node-2');
  await lab.read('node-2', 'incus launch -q tiny late --target node-2 </dev/null');
  await expectDownload(lab, 'late');
});

test('one node is a cloud too, and an application gets the addresses of both products', async () => {
  const lab = await deployOperatedLab('cloud-one', 'incus-ovn', '--nodes', '1');
  await expectTraffic(lab, 6);
  const script = 'ovn-nbctl ls-list && incus list -c n -f csv';
  const image = await docker('inspect', '--format', '{{.Config.Image}}', `${lab.name}-node-1`);
  expect(await quorateOk('run', lab.name, '--image', image.trim(), '--', 'sh', '-c', script)).toMatch(
    /incus-net\d-ls-int.*c3/s,
  );
});
