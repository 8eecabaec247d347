import type { OvnDatabase } from './database-server.ts';

/**
 * A command for a database server as a user types it in the node, e.g. `ovn-appctl -t /var/run/ovn/ovnnb_db.ctl
 * cluster/kick OVN_Northbound 44a2`.
 */
export function appctl(database: OvnDatabase, verb: string, ...rest: readonly string[]): string {
  return [control(database), verb, database.name, ...rest].join(' ');
}

/** The command that restarts a database server: it exits, and its supervisor starts it again. */
export function restart(database: OvnDatabase): string {
  return `${control(database)} exit`;
}

/** The command that shows what a backup replicates. */
export function syncStatus(database: OvnDatabase): string {
  return `${control(database)} ovsdb-server/sync-status`;
}

/** The start of every command for a database server. */
export function control({ appctl: program = 'ovn-appctl', ctl }: OvnDatabase): string {
  return `${program} -t ${ctl}`;
}

/** `ovn-nbctl` or `ovn-sbctl` on the server's own socket, which works while clients cannot connect. */
export function localCtl({ id, appctl: program = 'ovn-appctl', socket }: OvnDatabase): string {
  return `${program.replace(/appctl$/, `${id}ctl`)} --db=unix:${socket} --no-leader-only`;
}
