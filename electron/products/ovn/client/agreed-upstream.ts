import { readStringColumn } from '../../../../shared/ovsdb/rows.ts';
import type { AccessContext } from '../../../core/recipes/client-access.ts';
import { tryRead } from '../../../lib/try-read.ts';
import type { ObservedOvnDatabase } from '../observe/ovsdb/database-server.ts';
import { parseEndpoint } from '../observe/routes/endpoints.ts';
import { parseOvsdbSyncStatus, type SyncStatus } from '../observe/sync/status.ts';
import { requestLocally } from './local-request.ts';

/** How the clients of an active-backup database reach its active server. */
export type ActiveServerRoute = 'own-address' | 'shared-address';

/** One server of an active-backup database, with the address of its node. */
type ServerStatus = { readonly address: string } & Pick<SyncStatus, 'state' | 'source' | 'isReplicating'>;

/** Asks the server in each running member, and returns {@link findAgreedUpstream}. Null if one does not respond. */
export async function readAgreedUpstream(
  { members, socketsByAddress }: AccessContext,
  { controlSocket }: ObservedOvnDatabase,
  route: ActiveServerRoute,
): Promise<string | null> {
  const servers = [...socketsByAddress].map(async ([address, sockets]) => {
    const response = await requestLocally(sockets, controlSocket, 'ovsdb-server/sync-status');
    return { address, ...parseOvsdbSyncStatus(readStringColumn(response)) };
  });
  const statuses = await tryRead(Promise.all(servers));
  return statuses === undefined ? null : findAgreedUpstream(statuses, members, route);
}

/**
 * Returns the address from which all backups replicate, which also serves clients, because a backup is one. A backup
 * goes on naming a server that has died, so the result is null unless that address leads to the only active server.
 */
export function findAgreedUpstream(
  servers: readonly ServerStatus[],
  members: AccessContext['members'],
  route: ActiveServerRoute,
): string | null {
  const [active, secondActive] = servers.filter(({ state }) => state === 'active');
  const backups = servers.filter(({ state }) => state === 'backup');
  const upstream = backups[0]?.source ?? '';
  const host = parseEndpoint(upstream)?.host;
  if (active === undefined || secondActive !== undefined || host === undefined) return null;
  if (!backups.every(({ source, isReplicating }) => isReplicating && source === upstream)) return null;
  const isExpected =
    route === 'own-address' ? host === active.address : members.every(({ address }) => address !== host);
  return isExpected ? upstream : null;
}
