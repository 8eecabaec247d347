import type { StoredMembershipReader } from '../../../core/recipes/stored-membership.ts';
import type { LxdDialect } from '../dialect.ts';
import { listServersAtIndex, readRaftLog } from './raft-log.ts';

/** Creates the reader of the last Raft configuration in a member's dqlite log. dqlite has no id for a cluster. */
export const createDqliteMembershipReader =
  ({ dataFolder }: LxdDialect): StoredMembershipReader =>
  async (operator, { replica: { node } }) => {
    const files = await operator.readFolder(node, `${dataFolder}/database/global`);
    try {
      const log = readRaftLog(files ?? new Map());
      // A daemon that is not clustered has the address `1`.
      const servers = listServersAtIndex(log, log.lastIndex).filter(({ address }) => address.includes(':'));
      return servers.length === 0 ? 'none' : { clusterId: null, servers };
    } catch (error) {
      if (error instanceof RangeError) return 'unreadable';
      throw error;
    }
  };
