import { beforeAll, expect, test, vi } from 'vitest';
import { deployByHand } from './unformed-lab.ts';
import { quorateOk } from './operated-lab.ts';
import { buildCli } from './quorate.ts';

beforeAll(buildCli, 300_000);
vi.setConfig({ testTimeout: 900_000 });

type Lab = Awaited<ReturnType<typeof deployByHand>>;

/** Waits until the lab reports exactly one mistake, about this node, and returns the steps. */
async function expectMistake(lab: Lab, node: string, says: RegExp) {
  const describe = async () => {
    const { forming, warnings } = await lab.inspect();
    const causes = warnings
      .filter(({ followsFrom }) => followsFrom === undefined)
      .map(({ code }) => code.split('/')[0]);
    const { mistake } = forming ?? {};
    return {
      node: mistake?.node,
      causes,
      text: [mistake?.title, mistake?.meaning, mistake?.quote?.text].join(' '),
      next: forming?.next,
    };
  };
  await expect
    .poll(describe, { timeout: 60_000 })
    .toMatchObject({ node, causes: ['join'], text: expect.stringMatching(says) });
  return (await describe()).next;
}

const fails = async (lab: Lab, node: string, script: string) =>
  expect((await lab.sh(node, script)).exitCode).not.toBe(0);
const untilNext = (title: string) => (forming: { next: { title: string } }) => forming.next.title === title;
const isMember = (name: string) => (forming: { nodes: readonly { node: string; state: string }[] }) =>
  forming.nodes.some(({ node, state }) => node === name && state === 'member');

test('microovn: a damaged, a wrong, a used and an expired token, a taken name, a closed port and a second bootstrap', async () => {
  const lab = await deployByHand('oops-microovn', 'microovn', '--nodes', '4');
  await lab.read('node-1', 'microovn cluster bootstrap');
  const token = await lab.read('node-1', 'microovn cluster add node-2');
  await fails(lab, 'node-2', `microovn cluster join ${token.slice(0, 101)}`);
  await expectMistake(lab, 'node-2', /not a whole token/);
  await fails(lab, 'node-3', `microovn cluster join ${token}`);
  expect(await expectMistake(lab, 'node-3', /not created for node-3.*token name/)).toMatchObject({
    title: 'Create a token for node-3',
  });
  await lab.read('node-2', `microovn cluster join ${token}`);
  await fails(lab, 'node-4', `microovn cluster join ${token}`);
  await expectMistake(lab, 'node-4', /used or has expired/);
  await fails(lab, 'node-4', `microovn cluster join ${await lab.read('node-1', 'microovn cluster add node-2')}`);
  await expectMistake(lab, 'node-4', /not created for node-4/);
  const brief = await lab.read('node-1', 'microovn cluster add node-3 --timeout 0.0003 && sleep 2');
  await fails(lab, 'node-3', `microovn cluster join ${brief}`);
  expect(await expectMistake(lab, 'node-3', /expired/)).toMatchObject({ title: 'Create a token for node-3' });
  await lab.follow(untilNext('Join node-3'));

  await quorateOk('link', lab.name, 'node-3', 'node-1', '--cut', '--port', '6686');
  await quorateOk('link', lab.name, 'node-3', 'node-2', '--cut', '--port', '6686');
  await fails(lab, 'node-3', `timeout 5 ${(await lab.inspect()).forming?.next.command}`);
  expect((await lab.inspect()).forming).toMatchObject({ mistake: { node: 'node-3' }, next: { title: 'Join node-3' } });
  await quorateOk('heal', lab.name);

  await lab.read('node-4', 'microovn cluster bootstrap');
  expect(await expectMistake(lab, 'node-4', /second cluster/)).toMatchObject({ kind: 'reset' });
  await lab.refuses(/member replace .* node-4 --force --step-by-step/, 'finish', lab.name, '--form');
  await lab.follow(undefined, { mayReset: true });
  await lab.expectFormed();
});

test.for(['lxd', 'incus'])(
  '%s: a wrong token, a taken name, a closed port with an interrupted join, and a second bootstrap',
  async (recipe) => {
    const [client, init] = recipe === 'lxd' ? ['lxc', 'lxd init'] : ['incus', 'incus admin init'];
    const lab = await deployByHand(`oops-${recipe}`, recipe, '--nodes', '4');
    const join = (token: string, name = '') =>
      `printf 'cluster: {enabled: true, ${name && `server_name: ${name}, `}server_address: "%s:8443", cluster_token: "${token}"}\\n' "$(hostname -i)" | timeout 20 ${init} --preseed`;
    await lab.follow(untilNext('Join node-2'));
    const token = (await lab.read('node-1', `${client} cluster list-tokens -f csv`)).split(',')[1] ?? '';
    await lab.follow(isMember('node-2'));
    await lab.sh('node-3', `${join(token, 'node-3')} 2>&1 | cat`);
    await expectMistake(lab, 'node-3', /token for node-3 was already used/);
    // Incus issues no token for a name that is taken.
    if (recipe === 'lxd') {
      await fails(lab, 'node-3', join(await lab.read('node-1', 'lxc cluster add -q node-2 | tail -1'), 'node-2'));
      expect(await expectMistake(lab, 'node-3', /taken by a member.*already has a member/)).toMatchObject({
        kind: 'reset',
      });
      await lab.follow(({ next }) => next.kind !== 'reset', { mayReset: true });
    }

    await lab.read('node-3', 'iptables -A INPUT -p tcp --dport 8443 ! -i lo -j REJECT --reject-with tcp-reset');
    await fails(lab, 'node-3', join(await lab.read('node-1', `${client} cluster add -q node-3 | tail -1`)));
    expect(await expectMistake(lab, 'node-3', /could not join/)).toMatchObject({ kind: 'repair', node: 'node-3' });
    await lab.follow(({ next }) => next.kind !== 'repair');
    await lab.follow(isMember('node-3'), { mayReset: true });

    await lab.read(
      'node-4',
      `${client} config set core.https_address "$(hostname -i):8443" && ${client} cluster enable node-4`,
    );
    expect(await expectMistake(lab, 'node-4', /second cluster/)).toMatchObject({ kind: 'reset' });
    await lab.follow(({ next }) => next.kind !== 'reset', { mayReset: true });
    await lab.finish();
    await lab.expectFormed();
  },
);

const address = '$(hostname -i | cut -d" " -f1)';

/** etcd refuses a member until all others have been connected for 5 s. */
const addEtcdMember = (options: string) =>
  `for _ in $(seq 20); do etcdctl --endpoints node-1:2379 member add node-3 ${options} && break; sleep 1; done`;

test.for([
  [
    'ovn-raft',
    'a second cluster',
    `ovsdb-tool create-cluster /var/lib/ovn/ovnnb_db.db /usr/share/ovn/ovn-nb.ovsschema tcp:${address}:6643; systemctl enable --now ovn-ovsdb-server-nb`,
    /second cluster/,
  ],
  [
    'ovn-raft',
    'a join to a closed port',
    `for db in nb:North:3 sb:South:4; do IFS=: read -r id name port <<<$db
       ovsdb-tool join-cluster /var/lib/ovn/ovn\${id}_db.db OVN_\${name}bound tcp:${address}:664$port tcp:node-1:999$port
     done; systemctl enable --now ovn-ovsdb-server-nb ovn-ovsdb-server-sb`,
    /could not join/,
  ],
  [
    'etcd',
    'a second cluster',
    'echo "initial-cluster: node-3=http://$address:2380" >>/etc/etcd.yaml; systemctl enable --now etcd',
    /second cluster/,
  ],
  [
    'etcd',
    'a start without member add',
    `printf 'initial-cluster: node-1=http://node-1:2380,node-3=http://%s:2380\\ninitial-cluster-state: existing\\n' "$address" >>/etc/etcd.yaml; systemctl enable --now etcd`,
    /could not join/,
  ],
  [
    'etcd',
    'a member with a mistyped address',
    addEtcdMember('--learner --peer-urls="http://${address%.*}.41:2380"'),
    /wrong address.*\.41:2380/,
  ],
  [
    'etcd',
    'a member in another subnet',
    addEtcdMember('--peer-urls=http://192.0.2.13:2380'),
    /wrong address.*192\.0\.2\.13/,
  ],
  [
    'etcd',
    'a member with a wrong port',
    `${addEtcdMember('--learner --peer-urls="http://$address:2381"')} | sed -n 's/^ETCD_INITIAL_CLUSTER=/initial-cluster: /p' >>/etc/etcd.yaml
     echo 'initial-cluster-state: existing' >>/etc/etcd.yaml; systemctl enable --now etcd`,
    /could not join/,
  ],
  [
    'postgres',
    'a copy without a password',
    '! runuser -u postgres -- pg_basebackup -w -h node-1 -U replicator -D /var/lib/postgresql/17/main && false',
    /password/,
  ],
  [
    'postgres',
    'a second primary',
    'runuser -u postgres -- /usr/lib/postgresql/17/bin/initdb /var/lib/postgresql/17/main; systemctl start postgresql@17-main',
    /second cluster/,
  ],
  [
    'ovn-active-backup',
    'a wrong source',
    `echo 'OVN_CTL_OPTS="--db-nb-sync-from-addr=127.0.0.9 --db-sb-sync-from-addr=127.0.0.9"' >/etc/default/ovn-central; systemctl enable --now ovn-ovsdb-server-nb ovn-ovsdb-server-sb`,
    /could not join/,
  ],
  [
    'ovn-active-backup',
    'a second active server',
    'systemctl enable --now ovn-ovsdb-server-nb ovn-ovsdb-server-sb',
    /second cluster/,
  ],
] as const)('%s: %s is one mistake, with a way out', async ([recipe, , script, says]) => {
  const lab = await deployByHand(`oops-${recipe.slice(0, 10)}`, recipe);
  await lab.follow(
    ({ next, steps }) =>
      steps.filter(({ isDone }) => isDone).length > 0 &&
      JSON.stringify(next).includes('node-3') &&
      !JSON.stringify(next).includes('chassis'),
  );
  await lab.sh('node-3', script);
  await expectMistake(lab, 'node-3', says);
  await lab.follow(undefined, { mayReset: true });
  await lab.expectFormed();
});
