import type { DatabaseView, Impairment } from '../../../../../shared/model/database.ts';
import { adviseCommand, actionRemedy, type Advice } from '../../../../../shared/verdict/remedy.ts';
import type { CrmMon } from './crm-mon.ts';
import { valueOf, type Scores } from './scores.ts';

/** Why Pacemaker would not promote the databases of a node that responds. */
export interface Blocker {
  readonly impairment: Impairment;
  /** Its vote still counts: a node in standby or in maintenance votes like any other (votequorum(5)). */
  readonly votes: boolean;
}

/**
 * Why Pacemaker would not promote the databases of a node now. Null if there is no known reason.
 * @param resources resources that must run there for this: the databases, and the address that clients use
 * @param scores null while they are not known
 */
export function blockerOf(
  mon: CrmMon,
  node: string,
  resources: readonly string[],
  scores: Scores | null,
): Blocker | null {
  const status = mon.nodes.find(({ name }) => name === node)?.status ?? 'online';
  const offline = (message: string, advice: Advice = {}): Blocker => ({
    impairment: { cause: 'offline', message: `${node} ${message}`, ...advice },
    votes: false,
  });
  const blocked = (why: string, advice: Advice): Blocker => ({
    impairment: { cause: 'blocked', message: `${node} cannot take over: ${why}`, ...advice },
    votes: true,
  });
  if (/^(?:OFFLINE|UNCLEAN)/.test(status))
    return offline(
      `responds, but its status in Pacemaker is ${status}`,
      adviseCommand(`pcs cluster start ${node}`, actionRemedy('start-cluster', node)),
    );
  if (status === 'pending') return offline('is still joining the cluster');
  if (status === 'standby (on-fail)')
    return blocked('it is in standby after a failure', adviseCommand('pcs resource cleanup', actionRemedy('cleanup')));
  if (status.startsWith('standby'))
    return blocked('it is in standby', adviseCommand(`pcs node unstandby ${node}`, actionRemedy('unstandby', node)));
  // Maintenance of the whole cluster is not the problem of one node: nothing is promoted anywhere.
  if (status === 'maintenance' && !mon.maintenance)
    return blocked('it is in maintenance', adviseCommand(`pcs node unmaintenance ${node}`));
  const resource = blockedOn(mon, node).find((one) => resources.includes(one));
  if (resource !== undefined)
    return blocked(
      `${resource} is blocked there after a failure`,
      adviseCommand(`pcs resource cleanup ${resource}`, actionRemedy('cleanup')),
    );
  const isForbidden = scores?.promotion.some(
    (one) => one.node === node && resources.includes(one.resource) && valueOf(one.score) === -Infinity,
  );
  return isForbidden === true
    ? blocked('a constraint forbids its promotion', {
        fix: 'Find it with `pcs constraint --full`, then `pcs constraint delete ID`.',
      })
    : null;
}

/** Resources that Pacemaker does not start on a node until their failures are cleaned up. */
function blockedOn({ instances, history }: CrmMon, node: string): readonly string[] {
  return [
    ...history.filter((one) => one.node === node && one.blocked).map(({ resource }) => resource),
    ...instances.filter(({ blocked, nodes }) => blocked && nodes.includes(node)).map(({ id }) => id),
  ];
}

/** Adds the blockers to the replicas that they affect: the voters of Corosync, and the backups of a database. */
export function withBlockers(database: DatabaseView, blockers: ReadonlyMap<string, Blocker>): DatabaseView {
  const replicas = database.replicas.map((replica) => {
    const blocker = blockers.get(replica.node);
    const counts = database.protocol === 'corosync' ? blocker?.votes === false : replica.leads !== true;
    return blocker === undefined || !counts ? replica : { ...replica, impaired: blocker.impairment };
  });
  return { ...database, replicas };
}
