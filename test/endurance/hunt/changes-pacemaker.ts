import type { Change, ChangedLab, ChangeList } from './change.ts';
import { linkChanges } from './link-changes.ts';

const resource = 'ovndb_servers';
const clone = 'ovndb_servers-master';

/** Commands of an operator on the promoted node. A cluster that cannot come to rest is a result too. */
const typed = (title: string, line: string | ((lab: ChangedLab) => string)): Change => ({
  title,
  apply: (lab) =>
    lab.sh(
      lab.leader,
      `${typeof line === 'string' ? line : line(lab)} && { crm_resource --wait --timeout=60 || true; }`,
    ),
});

const onBoth = ({ followers }: ChangedLab, line: (node: string) => string) => followers.map(line).join(' && ');

/** What does not depend on how clients find the promoted server. */
const clusterChanges: readonly Change[] = [
  typed('fencing is on without a device', 'pcs property set stonith-enabled=true'),
  typed(
    'fencing is on with a device that lacks the promoted node',
    ({ followers }) =>
      `pcs stonith create fence null hostlist='${followers.join(' ')}' && pcs property set stonith-enabled=true`,
  ),
  typed(
    'fencing is on with a device that works',
    ({ leader, followers }) =>
      `pcs stonith create fence null hostlist='${leader} ${followers.join(' ')}' && pcs property set stonith-enabled=true`,
  ),
  typed('the cluster is in maintenance', 'pcs property set maintenance-mode=true'),
  typed('the promoted node is in maintenance', ({ leader }) => `pcs node maintenance ${leader}`),
  typed('a backup is in maintenance', ({ followers: [node] }) => `pcs node maintenance ${node}`),
  typed('a backup is in standby', ({ followers: [node] }) => `pcs node standby ${node}`),
  typed('the databases are unmanaged', `pcs resource unmanage ${resource}`),
  typed('a backup is banned', ({ followers: [, node] }) => `pcs resource ban ${clone} ${node}`),
  typed(
    'a rule pins the promoted role',
    ({ leader }) => `pcs constraint location ${clone} rule role=Promoted score=-INFINITY '#uname' ne ${leader}`,
  ),
  typed(
    'a move has left its constraint',
    ({ followers: [node] }) => `pcs resource move-with-constraint ${clone} ${node} --promoted`,
  ),
  typed('the backups have reached their fail count', (lab) =>
    onBoth(lab, (node) => `crm_attribute -t status -N ${node} -n 'fail-count-${resource}#start_0' -v INFINITY`),
  ),
  typed(
    'the cluster is opt-in, and one backup was forgotten',
    ({ leader, followers: [node] }) =>
      `for id in $(crm_resource --list-raw | grep -v :) ${clone}; do pcs constraint location $id prefers ${leader}=0 ${node}=0; done` +
      ' && pcs property set symmetric-cluster=false',
  ),
  typed('only two servers may run', `pcs resource meta ${clone} clone-max=2`),
  typed('two servers may be promoted', `pcs resource meta ${clone} promoted-max=2`),
  typed(
    'only the promoted node has capacity',
    ({ leader }) =>
      `pcs node utilization ${leader} cpu=2 && pcs resource utilization ${resource} cpu=1 && pcs property set placement-strategy=utilization`,
  ),
  typed(
    'a backup is unhealthy',
    ({ followers: [node] }) =>
      `pcs property set node-health-strategy=migrate-on-red && attrd_updater -N ${node} -n '#health-disk' -U red`,
  ),
  typed(
    'the promoted role needs a resource that cannot move',
    ({ leader }) =>
      `pcs resource create anchor ocf:pacemaker:Dummy --disabled && pcs constraint location anchor rule score=-INFINITY '#uname' ne ${leader}` +
      ` && pcs resource enable anchor --wait=60 && pcs constraint colocation add Promoted ${clone} with anchor`,
  ),
  ...['freeze', 'ignore'].map((policy) =>
    typed(`no-quorum-policy is ${policy}`, `pcs property set no-quorum-policy=${policy}`),
  ),
  {
    title: 'only Pacemaker is stopped on a backup',
    apply: ({ sh, followers: [node] }) => sh(node, 'systemctl stop pacemaker'),
  },
  { title: 'the cluster is stopped on a backup', apply: ({ sh, followers: [, node] }) => sh(node, 'pcs cluster stop') },
];

const addressChanges: readonly Change[] = [
  typed('the address avoids a backup', ({ followers: [node] }) => `pcs constraint location VirtualIP avoids ${node}`),
  typed(
    'the address avoids both backups',
    ({ followers }) => `pcs constraint location VirtualIP avoids ${followers.join(' ')}`,
  ),
  typed('the address is unmanaged', 'pcs resource unmanage VirtualIP'),
  typed(
    'the colocation is deleted',
    `pcs resource meta VirtualIP resource-stickiness=100 && pcs constraint colocation delete VirtualIP ${clone}`,
  ),
];

export const pacemakerChanges: readonly Change[] = [...clusterChanges, ...addressChanges];

/** The change with this title, for tests that expect a certain result of it. */
export function pacemakerChange(title: string): Change {
  const change = pacemakerChanges.find((one) => one.title === title);
  if (change === undefined) throw new Error(`There is no change "${title}".`);
  return change;
}

const lab = { recipe: 'ovn-pacemaker', database: 'nb' };

export const lists: readonly ChangeList[] = [
  { ...lab, name: 'pacemaker', settings: { token: 3000 }, changes: [...pacemakerChanges, ...linkChanges(5405, 6641)] },
  {
    ...lab,
    name: 'pacemaker-haproxy',
    settings: { token: 3000, address: 'haproxy', manage_northd: true },
    changes: [...clusterChanges, ...linkChanges(5405, 6641)],
  },
];
