import { join } from 'node:path';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { buildCli, quorate } from './quorate.ts';
import { getNodeImage } from './run-lab.ts';

const lab = `variables-${process.pid}`;
const writeOvn = 'ovn-nbctl --timeout 20 ls-add from-client && ovn-sbctl --timeout 20 show && ovn-nbctl ls-list';
const writeSql = `psql -c "create table t as select 'from-client' as v" && env -i psql "$DATABASE_URL" -c 'table t'`;
const writeLxd = (client: string) => `${client} profile create from-client && ${client} profile list node-2:`;

/** Each script uses nothing but the variables, and prints `from-client` after it has written and read that. */
const cases = [
  ['ovn-raft', ['--set', 'demo=false'], writeOvn],
  ['microovn', ['--set', 'demo=false'], writeOvn.replaceAll('ovn-', '/usr/bin/ovn-')],
  ['ovn-active-backup', ['--set', 'demo=false'], writeOvn],
  ['ovn-pacemaker', ['--set', 'demo=false'], writeOvn],
  ['lxd', [], writeLxd('lxc')],
  ['incus', [], writeLxd('incus')],
  ['postgres', [], writeSql],
  ['patroni', [], `curl -sf "\${PATRONI_URLS%%,*}/cluster" && ${writeSql}`],
  [
    'patroni',
    ['--set', 'haproxy=true'],
    `unset PGTARGETSESSIONATTRS; [ "$PGHOST" = 127.0.0.1 ] && ${writeSql} &&
     [ "$(psql -p 5433 -Atc 'select pg_is_in_recovery()')" = t ]`,
  ],
  ['etcd', [], 'etcdctl put key from-client && etcdctl get key'],
  [
    'valkey',
    [],
    `sentinel=\${SENTINELS##*,}
     set -- $(valkey-cli -h "\${sentinel%:*}" -p "\${sentinel#*:}" sentinel get-master-addr-by-name "$SENTINEL_NAME")
     valkey-cli -h "$1" -p "$2" set key from-client && valkey-cli -h "$1" -p "$2" get key`,
  ],
  [
    'openattic',
    [],
    `api() { curl -sf -H "Authorization: Token $OPENATTIC_TOKEN" "$@"; }
     pool='{"name": "from-client", "megs": 10, "host": "openattic02.yourdomain.com"}'
     api "\${OPENATTIC_URLS%%,*}/pools" --json "$pool" >/dev/null && api "\${OPENATTIC_URLS##*,}/pools"`,
  ],
] as const;

beforeAll(buildCli, 120_000);

const options = { timeout: 400_000, tags: ['independent'] };

async function deploy(recipe: string, ...args: readonly string[]): Promise<void> {
  onTestFinished(async () => void (await quorate('destroy', lab, '--yes')), 120_000);
  expect(await quorate('deploy', recipe, '--name', lab, ...args)).toMatchObject({ exitCode: 0 });
}

const runClient = async (script: string, ...args: readonly string[]) =>
  quorate('run', lab, '--no-input', '--image', await getNodeImage(lab), ...args, '--', 'sh', '-c', script);

const success = { exitCode: 0, stdout: expect.stringContaining('from-client') as string };

test.for(cases)(
  "in %s %j, the product's own client writes with the variables alone",
  options,
  async ([recipe, args, script]) => {
    await deploy(recipe, ...args);
    expect(await runClient(script)).toMatchObject(success);
  },
);

test('a client of etcd gets the certificates and the password that a user has set up by hand', options, async () => {
  await deploy('etcd', '--nodes', '1');
  const secure = `
    etcdctl user add root:se:cret && etcdctl user grant-role root root && etcdctl auth enable
    address=$(sed -n 's|^advertise-client-urls: http://\\(.*\\):.*|\\1|p' /etc/etcd.yaml)
    mkdir /etc/pki-etcd; cd /etc/pki-etcd
    openssl req -x509 -newkey rsa:2048 -nodes -subj /O=lab -addext "subjectAltName=IP:$address" -keyout key -out cert
    sed -i '/client-urls/s/http:/https:/' /etc/etcd.yaml
    echo "client-transport-security:
      { cert-file: $PWD/cert, key-file: $PWD/key, trusted-ca-file: $PWD/cert, client-cert-auth: true }" >>/etc/etcd.yaml
    echo "export ETCDCTL_ENDPOINTS=https://$address:2379 ETCDCTL_USER=root:se:cret \\
      ETCDCTL_CACERT=$PWD/cert ETCDCTL_CERT=$PWD/cert ETCDCTL_KEY=$PWD/key" >/etc/default/etcdctl
    systemctl restart etcd
    timeout 60 bash -c 'until etcdctl endpoint health; do sleep 1; done'`;
  expect(await quorate('exec', '-n', lab, 'node-1', '--', 'bash', '-ec', secure)).toMatchObject({ exitCode: 0 });

  const write = 'etcdctl put key from-client && etcdctl get key';
  expect(await runClient(write)).toMatchObject(success);
  expect((await runClient(`unset ETCDCTL_CERT ETCDCTL_KEY; ${write}`)).stderr).toContain('context deadline exceeded');
  expect((await runClient(`unset ETCDCTL_USER ETCDCTL_PASSWORD; ${write}`)).stderr).toContain('permission denied');
  expect(await runClient(write, '--env', 'ETCDCTL_USER=root:se:cret', '--env', 'ETCDCTL_PASSWORD=')).toMatchObject(
    success,
  );
  // etcdctl exits if an option's variable exists, even with an empty value.
  const withOption = 'etcdctl --endpoints "https://$QUORATE_ADDRESSES:2379" get key';
  expect(await runClient(withOption, '--env', 'ETCDCTL_ENDPOINTS=')).toMatchObject(success);
});

test("the manual's example of a recipe folder gives a URL at which NATS responds", options, async () => {
  const folder = join(import.meta.dirname, '..', '..', 'resources', 'recipe-examples', 'nats');
  onTestFinished(async () => void (await quorate('recipe', 'remove', 'nats')));
  expect(await quorate('recipe', 'add', folder, '--yes')).toMatchObject({ exitCode: 0 });
  await deploy('nats');
  const greetServers = `
    for url in $(echo "$NATS_URL" | tr , ' '); do
      server=\${url#nats://}
      bash -c 'head -n 1 <"/dev/tcp/$0/$1"' "\${server%:*}" "\${server#*:}"
    done`;
  const { stdout } = await runClient(greetServers);
  expect(stdout.match(/(?<="server_name":")node-\d/g)).toEqual(['node-1', 'node-2', 'node-3']);
});
