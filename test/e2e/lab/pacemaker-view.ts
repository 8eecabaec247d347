import type { DatabaseView } from '../../../shared/model/database.ts';
import { activeBackup } from '../../fakes/shared/replicas.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import type { EntityView } from '../../../shared/model/entity.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { labView } from './views.ts';

/** The number of the node that holds the virtual IP address, or null if none does. */
type NodeNumber = number | null;

/** A Pacemaker lab of three nodes, in the form that the backend sends. Only for tests. */
export function pacemakerView(address: NodeNumber): LabView {
  const base = labView({ nodes: 3 });
  const promoted = address ?? 1;
  const nodes = [1, 2, 3];
  const servers = (id: string, short: string, title: string): DatabaseView => {
    const conditions = nodes.map((node) => (node === promoted ? 'active' : 'backup'));
    const database = activeBackup(conditions, promoted, { id, short, title, promotedBy: 'Pacemaker' });
    return { ...database, replicas: database.replicas.map((one) => ({ ...one, observedAt: base.at })) };
  };
  const virtualIp: EntityView = {
    kind: 'address',
    name: 'VirtualIP',
    state: address === null ? 'Stopped' : 'Started',
    pending: false,
    on: address === null ? [] : [{ node: `node-${String(address)}`, state: 'Started' }],
    facts: [{ id: 'address' as const, label: 'Address', value: '172.28.31.100' }],
  };
  return {
    ...base,
    recipeTitle: 'OVN on Pacemaker',
    members: [],
    warnings: [],
    databases: [servers('nb', 'OVN NB', 'OVN Northbound'), servers('sb', 'OVN SB', 'OVN Southbound')],
    entities: { source: 'crm_mon', observedAt: base.at, answers: true, entities: [virtualIp] },
  };
}

/** The address moves from node-1 to node-2, and is on no node for two seconds in between. */
export function addressEvents(): readonly LabEvent[] {
  const event = (secondsAgo: number, was: string, is: string): LabEvent => ({
    timestamp: new Date(Date.now() - secondsAgo * 1000).toISOString(),
    type: 'entity',
    action: 'on',
    actor_id: 'address VirtualIP',
    actor_name: 'address VirtualIP',
    attributes: { was, is },
  });
  return [event(50, '', 'node-1'), event(30, 'node-1', ''), event(20, '', 'node-2')];
}
