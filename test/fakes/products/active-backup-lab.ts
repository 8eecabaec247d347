import type { DatabaseView } from '../../../shared/model/database.ts';
import { activeBackup, type SyncCondition } from '../shared/replicas.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Found } from '../../../electron/engines/found.ts';

export const subnets = { mgmt: '172.28.31' };
export const request = { name: 'a', recipe: 'ovn-active-backup', nodes: 3, memoryMiB: 256, settings: { demo: true } };
export const none: Found = { nodes: [], networks: [], missing: [] };
export const ctl = '/usr/share/ovn/scripts/ovn-ctl';

export interface Lab {
  readonly found: Found;
  readonly view: LabView;
}

/** A lab with one condition for each node; `sb` defaults to `nb`. */
export function lab(nb: DatabaseView, sb: DatabaseView = nb, northd = 'node-1'): Lab {
  const up = (node: string) => nb.replicas.find((replica) => replica.node === node)?.kind !== 'gone';
  const names = nb.replicas.map(({ node }) => node);
  const found = names.map((node) => ({ node, name: `a-${node}`, id: node, state: up(node) ? 'running' : 'stopped' }));
  const nodes = names.map((name) => ({
    name,
    state: up(name) ? 'running' : 'stopped',
    services: name === northd && up(name) ? ['central', 'northd'] : ['central'],
  }));
  const databases = [nb, { ...sb, id: 'sb', short: 'OVN SB', title: 'OVN Southbound' }];
  return { found: { ...none, nodes: found }, view: { name: 'a', nodes, networks: [], databases } } as unknown as Lab;
}

export const of = (conditions: readonly SyncCondition[], source = 1) => lab(activeBackup(conditions, source));
