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

test.for(cases)(
  "in %s %j, the product's own client writes with the variables alone",
  { timeout: 400_000, tags: ['independent'] },
  async ([recipe, options, script]) => {
    onTestFinished(async () => void (await quorate('destroy', lab, '--yes')), 120_000);
    expect(await quorate('deploy', recipe, '--name', lab, ...options)).toMatchObject({ exitCode: 0 });
    const image = await getNodeImage(lab);
    expect(await quorate('run', lab, '--no-input', '--image', image, '--', 'sh', '-c', script)).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining('from-client') as string,
    });
  },
);
