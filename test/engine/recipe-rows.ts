import { quorate, type QuorateResult } from './quorate.ts';
import { until } from './until.ts';

/** Shell commands that write a row to the database of a lab, and print all rows. They work on every member. */
export interface RowCommands {
  readonly write: (row: string) => string;
  readonly read: string;
}

const switches = (nbctl: string): RowCommands => ({
  write: (row) => `${nbctl} --timeout=30 --may-exist ls-add ${row}`,
  read: `${nbctl} --timeout=30 ls-list`,
});

const profiles = (client: string): RowCommands => ({
  write: (row) => `${client} profile set default user.${row}=true`,
  read: `${client} profile show default`,
});

const table: RowCommands = {
  write: (row) =>
    `psql -c 'CREATE TABLE IF NOT EXISTS rows (name text PRIMARY KEY)' -c "INSERT INTO rows VALUES ('${row}')"`,
  read: "psql -Atc 'SELECT name FROM rows ORDER BY name'",
};

const commands: Readonly<Record<string, RowCommands>> = {
  microovn: switches('microovn.ovn-nbctl'),
  lxd: profiles('lxc'),
  incus: profiles('incus'),
  postgres: {
    write: (row) => `psql -h node-1 -U app -c 'CREATE TABLE IF NOT EXISTS ${row} ()'`,
    read: "psql app -c '\\dt'",
  },
  etcd: { write: (row) => `etcdctl put rows/${row} ''`, read: 'etcdctl get --prefix --keys-only rows/' },
  patroni: table,
  valkey: {
    write: (row) => `valkey-cli -e -h "$(primary-address)" SADD rows ${row}`,
    read: 'valkey-cli -e SORT_RO rows ALPHA',
  },
  openattic: { write: (row) => `oaconfig pools create ${row} 100 "$(hostname)"`, read: 'oaconfig pools' },
};

/**
 * Returns the commands that write and read test rows in a recipe's lab. Recipes without an entry above run plain OVN.
 */
export const getRowCommands = (recipe: string): RowCommands => commands[recipe] ?? switches('ovn-nbctl');

/** Unlike two changes of one profile, two new profiles cannot overwrite each other. */
const newProfiles = (client: string): RowCommands => ({
  write: (row) => `${client} profile create ${row} </dev/null`,
  read: `${client} query /1.0/profiles`,
});

const localSwitches = (nbctl: string, runFolder: string): RowCommands =>
  switches(`${nbctl} --no-leader-only --db=unix:${runFolder}/ovnnb_db.sock`);

const localCommands: Readonly<Record<string, RowCommands>> = {
  'ovn-raft': localSwitches('ovn-nbctl', '/var/run/ovn'),
  'ovn-active-backup': localSwitches('ovn-nbctl', '/var/run/ovn'),
  'ovn-pacemaker': localSwitches('ovn-nbctl', '/var/run/ovn'),
  microovn: localSwitches('microovn.ovn-nbctl', '/var/snap/microovn/common/run/ovn'),
  lxd: newProfiles('lxc'),
  incus: newProfiles('incus'),
  postgres: table,
  valkey: { ...getRowCommands('valkey'), write: (row) => `valkey-cli -e SADD rows ${row}` },
};

/** Like {@link getRowCommands}, but the commands only connect to the server on their own node. */
export const getLocalRowCommands = (recipe: string): RowCommands => localCommands[recipe] ?? getRowCommands(recipe);

/** Runs a shell command in a node until it succeeds, since clients fail during an election. Returns its output. */
export function retryInNode(lab: string, node: string, line: string): Promise<string> {
  let last: QuorateResult | null = null;
  return until(
    async () => {
      last = await quorate('exec', lab, node, '--', 'sh', '-c', line);
      return last.exitCode === 0 ? last.stdout.trim() : null;
    },
    () => ({ line, last }),
    60_000,
  );
}
