import { readFileSync } from 'node:fs';
import { readCib } from '../../../electron/products/ovn/pacemaker/observe/cib.ts';
import type { NodeReport } from '../../../electron/products/ovn/pacemaker/observe/node-reports.ts';
import { readCfgtool, readQuorumtool } from '../../../electron/products/ovn/pacemaker/observe/corosync.ts';
import { readCrmMon, type CrmMon } from '../../../electron/products/ovn/pacemaker/observe/crm-mon.ts';
import type { Opinion, Reasons } from '../../../electron/products/ovn/pacemaker/observe/opinion.ts';
import { readScores } from '../../../electron/products/ovn/pacemaker/observe/scores.ts';

/** Output that was recorded on real nodes. */
export const recorded = (name: string) => readFileSync(new URL(`../../fixtures/ha/${name}`, import.meta.url), 'utf8');

/** The opinion of p1, p2 or p3 of a healthy cluster: p1 promoted with the address, p2 the DC. */
export function opinionOf(node: string, change: Partial<Opinion> = {}): Opinion {
  const id = node.slice(1);
  const own = `10.233.0.2${id}`;
  return {
    addresses: ['127.0.0.1', own, ...(node === 'p1' ? ['10.233.0.100'] : [])],
    configured: ['1', '2', '3'].map((one) => ({ id: one, name: `p${one}` })),
    unstarted: [],
    corosync: { ...readQuorumtool(recorded('quorumtool.txt')), nodeId: id },
    links: readCfgtool(recorded('cfgtool.txt').replace('10.233.0.21', own)),
    pacemaker: healthy(),
    stopped: [],
    silent: [],
    stored: null,
    ...change,
  };
}

/** `crm_mon` of a healthy cluster. */
export const healthy = (): CrmMon => readCrmMon(recorded('crm-mon.xml'));

/** The opinion of a node that is alone, without a majority, and promoted anyway (no-quorum-policy=ignore). */
export function isolated(node: string): Opinion {
  const mon = healthy();
  const own = opinionOf(node);
  return {
    ...own,
    addresses: [...own.addresses, '10.233.0.100'],
    corosync: own.corosync === null ? null : { ...own.corosync, quorate: false, blocked: true, totalVotes: 1 },
    pacemaker: {
      ...mon,
      dc: node,
      quorate: false,
      noQuorumPolicy: 'ignore',
      instances: [
        { ...promotedOn(mon, node), nodes: [node] },
        ...mon.instances.filter(({ id }) => id === 'VirtualIP').map((one) => ({ ...one, nodes: [node] })),
      ],
    },
  };
}

function promotedOn(mon: CrmMon, node: string) {
  const found = mon.instances.find(({ role }) => role === 'Promoted');
  if (found === undefined) throw new Error(`nothing is promoted that could be on ${node}`);
  return found;
}

/** Reports of three nodes that respond, with these changes. Null: the node does not respond and never did. */
export function reportsOf(changed: Readonly<Record<string, Partial<NodeReport> | null>> = {}): readonly NodeReport[] {
  return ['p1', 'p2', 'p3'].map((node) => {
    const change = changed[node];
    if (change === null) return { node, answers: false, cut: false, opinion: null };
    return { node, answers: true, cut: false, opinion: opinionOf(node), ...change };
  });
}

export const reasons = (): Reasons => ({
  cib: readCib(recorded('cib.xml')),
  scores: readScores(recorded('crm-simulate.xml').replaceAll('node-', 'p')),
});
