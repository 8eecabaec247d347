import type { OvnDatabase } from './database-server.ts';

/**
 * Formats a command for a database server as a user would type it in the node, e.g. `ovn-appctl -t
 * /var/run/ovn/ovnnb_db.ctl cluster/kick OVN_Northbound 44a2`.
 */
export function appctl(database: OvnDatabase, verb: string, ...args: readonly string[]): string {
  return [control(database), verb, database.name, ...args].join(' ');
}

/** Formats the command that restarts a database server: the server exits, and its supervisor starts it again. */
export function restart(database: OvnDatabase): string {
  return `${control(database)} exit`;
}

/** Formats the command that shows what a backup replicates. */
export function syncStatus(database: OvnDatabase): string {
  return `${control(database)} ovsdb-server/sync-status`;
}

/** Formats the start of every `ovn-appctl` command for a database server. */
export function control({ appctl: program = 'ovn-appctl', ctl }: OvnDatabase): string {
  return `${program} -t ${ctl}`;
}

/**
 * Formats an `ovn-nbctl` or `ovn-sbctl` command that uses the server's Unix socket, which works even while clients
 * cannot connect over the network.
 */
export function localCtl({ id, appctl: program = 'ovn-appctl', socket }: OvnDatabase): string {
  return `${program.replace(/appctl$/, `${id}ctl`)} --db=unix:${socket} --no-leader-only`;
}
