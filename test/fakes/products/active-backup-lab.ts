import type { DatabaseView } from '../../../shared/model/database.ts';
import { activeBackup, type SyncCondition } from '../shared/replicas.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { FoundResources } from '../../../electron/engines/found-resources.ts';

/** The subnets of the sample lab, for tests of the `ovn-active-backup` recipe. */
export const subnets = { mgmt: '172.28.31' };
/** The deploy request of the sample lab. */
export const request = { name: 'a', recipe: 'ovn-active-backup', nodes: 3, memoryMiB: 256, settings: { demo: true } };
/** An engine listing without nodes or networks. */
export const emptyListing: FoundResources = { nodes: [], networks: [], listingErrors: [] };
/** The path of `ovn-ctl` in a node. */
export const ovnCtlPath = '/usr/share/ovn/scripts/ovn-ctl';

/** A sample lab, as the engine lists it (`found`) and as the observer reports it (`view`). */
export interface SampleActiveBackupLab {
  readonly resources: FoundResources;
  readonly view: LabView;
}

/**
 * Builds a sample OVN active-backup lab from the views of its Northbound and Southbound databases; `sb` defaults to
 * `nb`. A node is stopped if its Northbound replica is `gone`. `northd` names the node that runs ovn-northd.
 */
export function buildActiveBackupLab(
  nb: DatabaseView,
  sb: DatabaseView = nb,
  northd = 'node-1',
): SampleActiveBackupLab {
  const isUp = (node: string) => nb.replicas.find((replica) => replica.node === node)?.kind !== 'gone';
  const names = nb.replicas.map(({ node }) => node);
  const found = names.map((node) => ({
    node,
    name: `a-${node}`,
    id: node,
    labels: {},
    state: isUp(node) ? 'running' : 'stopped',
  }));
  const nodes = names.map((name) => ({
    answers: { answers: true },
    name,
    state: isUp(name) ? 'running' : 'stopped',
    services: name === northd && isUp(name) ? ['central', 'northd'] : ['central'],
  }));
  const databases = [nb, { ...sb, id: 'sb', short: 'OVN SB', title: 'OVN Southbound' }];
  return {
    resources: { ...emptyListing, nodes: found },
    view: { name: 'a', nodes, networks: [], databases },
  } as unknown as SampleActiveBackupLab;
}

/** Builds a sample lab from one replication condition per node, the same for both databases. */
export const buildLabFromSyncConditions = (conditions: readonly SyncCondition[], source = 1) =>
  buildActiveBackupLab(activeBackup(conditions, source));
