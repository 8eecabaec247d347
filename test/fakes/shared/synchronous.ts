import type { DatabaseView } from '../../../shared/model/database.ts';

/** Puts a managed database into synchronous mode: commits wait for one standby, and only that one can be promoted. */
export const withSynchronousStandby = (database: DatabaseView, node: string): DatabaseView => ({
  ...database,
  replicas: database.replicas.map((replica) => {
    if (replica.sync === undefined) return replica;
    return replica.node === node
      ? { ...replica, sync: { ...replica.sync, mode: 'sync', synchronous: true } }
      : { ...replica, passedOver: `${replica.node} is not the synchronous standby` };
  }),
});
