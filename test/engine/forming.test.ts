import { beforeAll, expect, test, vi } from 'vitest';
import { deployByHand } from './unformed-lab.ts';
import { quorateOk } from './operated-lab.ts';
import { buildCli } from './quorate.ts';

beforeAll(buildCli, 300_000);
vi.setConfig({ testTimeout: 900_000 });

const recipes = [
  'microovn',
  'ovn-raft',
  'ovn-active-backup',
  'ovn-pacemaker',
  'lxd',
  'incus',
  'incus-ovn',
  'postgres',
  'openattic',
  'etcd',
  'patroni',
  'valkey',
];

test.for(recipes)(
  '%s: the commands that inspect prints form a cluster, add a node, and survive a drill',
  async (recipe) => {
    const lab = await deployByHand(`hand-${recipe.slice(0, 10)}`, recipe);
    expect((await lab.inspect()).verdict.text).toBe('No cluster yet');
    await lab.follow(({ mistake }) => (expect(mistake).toBeUndefined(), false));
    await lab.expectFormed();
    // openATTIC has a single copy of its database, so no drill can succeed.
    if (recipe !== 'openattic') await quorateOk('drill', lab.name, '--restore');

    await lab.expectFormed();
    await quorateOk('member', 'add', lab.name, '--step-by-step');
    expect((await lab.inspect()).forming?.nodes).toMatchObject([{ state: 'outside' }]);
    await lab.follow();
    await lab.expectFormed();
  },
);

/** How a user would create each cluster on node-2, with commands that are not the deploy's. */
const ownStarts: Readonly<Record<string, string>> = {
  microovn: 'microovn cluster bootstrap',
  'ovn-raft':
    'ovsdb-tool create-cluster /var/lib/ovn/ovnnb_db.db /usr/share/ovn/ovn-nb.ovsschema "tcp:$(hostname -i | cut -d" " -f1):6643"',
  'ovn-active-backup': `echo 'OVN_CTL_OPTS="--db-nb-create-insecure-remote=yes --db-sb-create-insecure-remote=yes"' >/etc/default/ovn-central
    systemctl enable --now ovn-ovsdb-server-nb ovn-ovsdb-server-sb`,
  lxd: 'printf "config: {core.https_address: \\"%s:8443\\"}\\ncluster: {server_name: first, enabled: true}\\n" "$(hostname -i)" | lxd init --preseed',
  incus: 'incus config set core.https_address "$(hostname -i):8443" && incus cluster enable node-2',
  postgres: `runuser -u postgres -- /usr/lib/postgresql/17/bin/initdb --data-checksums /var/lib/postgresql/17/main
    systemctl start postgresql@17-main`,
  openattic: 'oaconfig install',
  etcd: 'echo "initial-cluster: node-2=http://$address:2380" >>/etc/etcd.yaml; systemctl enable --now etcd',
  valkey: 'systemctl enable --now valkey',
};

test.for(recipes)('%s: finish --form completes what the user has begun', async (recipe) => {
  const lab = await deployByHand(`rest-${recipe.slice(0, 10)}`, recipe);
  const ownStart = ownStarts[recipe];
  if (ownStart !== undefined) {
    await lab.read('node-2', ownStart);
    await expect
      .poll(async () => (await lab.inspect()).forming?.steps.find(({ isDone }) => isDone)?.node, { timeout: 20_000 })
      .toBe('node-2');
  }
  await lab.follow(({ steps }) => steps.filter(({ isDone }) => isDone).length >= steps.length / 3);
  await lab.finish();
  await lab.expectFormed();
});

test('once it is formed, a lab is probed as a client and guarded like any other', async () => {
  const lab = await deployByHand('formed', 'postgres');
  await lab.follow();
  await lab.expectFormed();
  await lab.read('node-1', `psql -c 'ALTER ROLE app NOLOGIN'`);
  const listCodes = async () => (await lab.inspect()).warnings.map(({ code }) => code);
  await expect.poll(listCodes, { timeout: 30_000 }).toContain('client/refused');
  await quorateOk('kill', lab.name, 'node-1');
  await lab.refuses(/No node can join/, 'member', 'add', lab.name);
});
