import { readFileSync } from 'node:fs';
import { parseCib } from '../../../electron/products/ovn/pacemaker/observe/cib.ts';
import type { NodeReport } from '../../../electron/products/ovn/pacemaker/observe/node-reports.ts';
import { parseCfgtool, parseQuorumtool } from '../../../electron/products/ovn/pacemaker/observe/corosync.ts';
import { parseCrmMon, type CrmMon } from '../../../electron/products/ovn/pacemaker/observe/crm-mon.ts';
import type {
  NodeClusterView,
  PlacementInputs,
} from '../../../electron/products/ovn/pacemaker/observe/node-cluster-view.ts';
import { parsePlacementScores } from '../../../electron/products/ovn/pacemaker/observe/scores.ts';

/** Reads command output that was recorded on real Pacemaker nodes, from `test/fixtures/ha/`. */
export const readPacemakerFixture = (name: string) =>
  readFileSync(new URL(`../../fixtures/ha/${name}`, import.meta.url), 'utf8');

/**
 * Builds the cluster state as the node p1, p2 or p3 sees it (its `NodeClusterView`) in a healthy Pacemaker cluster: p1
 * is promoted and holds the virtual IP address, and p2 is the Designated Controller (DC).
 */
export function buildPacemakerOpinion(node: string, change: Partial<NodeClusterView> = {}): NodeClusterView {
  const id = node.slice(1);
  const nodeAddress = `10.233.0.2${id}`;
  return {
    addresses: ['127.0.0.1', nodeAddress, ...(node === 'p1' ? ['10.233.0.100'] : [])],
    configuredNodes: ['1', '2', '3'].map((one) => ({ id: one, name: `p${one}` })),
    unstartedServices: [],
    corosync: { ...parseQuorumtool(readPacemakerFixture('quorumtool.txt')), nodeId: id },
    corosyncLinks: parseCfgtool(readPacemakerFixture('cfgtool.txt').replace('10.233.0.21', nodeAddress)),
    pacemaker: readHealthyCrmMon(),
    stoppedDaemons: [],
    unresponsiveDaemons: [],
    storedCib: null,
    ...change,
  };
}

/** Returns the parsed `crm_mon` output of a healthy cluster. */
export const readHealthyCrmMon = (): CrmMon => parseCrmMon(readPacemakerFixture('crm-mon.xml'));

/**
 * Builds the `NodeClusterView` of a node that is isolated and without quorum, but promoted anyway
 * (no-quorum-policy=ignore).
 */
export function buildIsolatedOpinion(node: string): NodeClusterView {
  const mon = readHealthyCrmMon();
  const healthyOpinion = buildPacemakerOpinion(node);
  return {
    ...healthyOpinion,
    addresses: [...healthyOpinion.addresses, '10.233.0.100'],
    corosync:
      healthyOpinion.corosync === null
        ? null
        : { ...healthyOpinion.corosync, isQuorate: false, isActivityBlocked: true, totalVotes: 1 },
    pacemaker: {
      ...mon,
      dc: node,
      hasQuorum: false,
      noQuorumPolicy: 'ignore',
      instances: [
        { ...getPromotedInstance(mon, node), nodes: [node] },
        ...mon.instances.filter(({ id }) => id === 'VirtualIP').map((one) => ({ ...one, nodes: [node] })),
      ],
    },
  };
}

function getPromotedInstance(mon: CrmMon, node: string) {
  const promoted = mon.instances.find(({ role }) => role === 'Promoted');
  if (promoted === undefined) throw new Error(`nothing is promoted that could be on ${node}`);
  return promoted;
}

/**
 * Builds the reports of three responsive nodes, with overrides by node name. A null override means that the node has
 * never responded.
 */
export function buildPacemakerReports(
  changed: Readonly<Record<string, Partial<NodeReport> | null>> = {},
): readonly NodeReport[] {
  return ['p1', 'p2', 'p3'].map((node) => {
    const change = changed[node];
    if (change === null) return { node, answers: false, cut: false, clusterView: null };
    return { node, answers: true, cut: false, clusterView: buildPacemakerOpinion(node), ...change };
  });
}

/** Returns the recorded CIB and allocation scores, which explain why resources run where they do. */
export const readRecordedReasons = (): PlacementInputs => ({
  cib: parseCib(readPacemakerFixture('cib.xml')),
  scores: parsePlacementScores(readPacemakerFixture('crm-simulate.xml').replaceAll('node-', 'p')),
});
