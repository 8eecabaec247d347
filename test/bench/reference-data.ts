/**
 * How the benchmark of `quorate data` fills a lab of one recipe, and how an operator would load the same file by hand.
 */
export interface DataSubject {
  readonly recipe: string;
  readonly deployOptions: readonly string[];
  /** The number of rows or keys in the file that is compared with the reference. */
  readonly count: number;
  /** Writes `/root/dump` on node-1, with `$1` rows or keys. */
  readonly dump: string;
  /** A script that prints the number of rows or keys on a node. */
  readonly counted: string;
  /** Whether the reference needs `/root/dump` on all nodes, or only on node-1. */
  readonly copiesToAll: boolean;
  /** The reference: each script runs on all nodes at once. It ends when every replica has the data, as a load does. */
  readonly byHand: readonly string[];
}

const until = (condition: string) => `until ${condition}; do sleep 0.05; done`;
const onFirst = (script: string) => `case $HOSTNAME in *node-1) ${script} ;; esac`;

export const dataSubjects: readonly DataSubject[] = [
  {
    recipe: 'postgres',
    deployOptions: [],
    count: 2_000_000,
    dump: `psql app -c "CREATE TABLE orders AS SELECT n AS id, n % 1000 AS customer, md5(n::text) AS item, now() AS at FROM generate_series(1, $1) n" \
  -c 'ALTER TABLE orders ADD PRIMARY KEY (id); CREATE INDEX ON orders (customer)'; pg_dump app >/root/dump`,
    counted: "psql -At app -c 'SELECT count(*) FROM orders'",
    copiesToAll: false,
    byHand: [
      onFirst(`psql -v ON_ERROR_STOP=1 app -f /root/dump
${until("psql -Atc 'SELECT bool_and(replay_lsn >= pg_current_wal_flush_lsn()) FROM pg_stat_replication' | grep -x t")}`),
    ],
  },
  {
    recipe: 'valkey',
    deployOptions: ['--memory', '1024'],
    count: 4_000_000,
    dump: `cd /root; rm -f dump; valkey-server --port 0 --unixsocket s --dbfilename dump --enable-debug-command yes &
${until('valkey-cli -s s PING')}; valkey-cli -s s DEBUG POPULATE "$1" user 40; valkey-cli -s s SHUTDOWN SAVE; wait`,
    counted: 'valkey-cli DBSIZE',
    copiesToAll: false,
    byHand: [
      onFirst(`systemctl stop valkey; rm -rf /var/lib/valkey/*; mv /root/dump /var/lib/valkey/appendonly.aof
systemctl start valkey; ${until('valkey-cli -e DBSIZE')}`),
      until(
        `valkey-cli -e DBSIZE | grep -x "$1" && ! valkey-cli INFO | grep -E 'aof_rewrite_(in_progress|scheduled):1'`,
      ),
    ],
  },
  {
    recipe: 'etcd',
    deployOptions: ['--set', 'quota=1024', '--memory', '1024'],
    count: 100_000,
    dump: `for ((n = 0; n < $1; n += 125)); do
  { echo; seq -f "put key-%g $(printf %01000d 0)" $n $((n + 124)); echo; echo; } | etcdctl txn >/dev/null
done; etcdctl snapshot save /root/dump`,
    counted: "etcdctl get --prefix '' --limit 1 -w json | jq .count",
    copiesToAll: true,
    byHand: [
      `etcdutl snapshot restore /root/dump --data-dir /root/new --name "$node" --initial-advertise-peer-urls "http://$address:2380" \
  --initial-cluster "$(etcdctl member list | awk -F ', ' '{ print $3 "=" $4 }' | paste -sd,)"`,
      'systemctl stop etcd; rm -r /var/lib/etcd/member; mv /root/new/member /var/lib/etcd/; rmdir /root/new',
      `systemctl start etcd; ${until('etcdctl endpoint health')}`,
    ],
  },
];
