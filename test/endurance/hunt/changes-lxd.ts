import { incusDialect, lxdDialect, type Dialect } from '../../../electron/products/lxd/dialect.ts';
import { breaksOf } from '../../../electron/products/lxd/troubles/breaks.ts';
import type { Change, ChangedLab, ChangeList } from './change.ts';
import { linkChanges } from './link-changes.ts';

type Where = (lab: ChangedLab) => readonly string[];
const leader: Where = (lab) => [lab.leader];
const follower: Where = ({ followers: [, last] }) => [last];
const all: Where = (lab) => [...lab.followers, lab.leader];

const change = (title: string, where: Where, line: string | ((lab: ChangedLab) => string)): Change => ({
  title,
  apply: async (lab) => {
    for (const node of where(lab)) await lab.sh(node, typeof line === 'string' ? line : line(lab));
  },
});

/** What operators do to the members of a cluster. */
function changesOf(dialect: Dialect): readonly Change[] {
  const { admin, daemon } = dialect;
  const breaks = breaksOf(dialect);
  // Another change may have made the daemon hang.
  const client = `timeout 40 ${dialect.client}`;
  const edit = (expression: string) =>
    `${client} cluster show $(hostname) | sed '${expression}' | ${client} cluster edit $(hostname)`;
  return [
    change('five voters are allowed', leader, `${client} config set cluster.max_voters=5`),
    change('no stand-bys are allowed', leader, `${client} config set cluster.max_standby=0`),
    change('the offline threshold is an hour', leader, `${client} config set cluster.offline_threshold=3600`),
    change('a follower has its own failure domain', follower, edit('s/^failure_domain:.*/failure_domain: rack-2/')),
    change('a follower is the event hub', follower, edit('s/^roles:$/roles:\\n- event-hub/')),
    change('the leader is evacuated', leader, `${client} cluster evacuate $(hostname) --force`),
    change('a follower is renamed', follower, `${client} cluster rename $(hostname) other`),
    change('a follower is removed', leader, (lab) => `${client} cluster remove ${lab.followers[1]}`),
    change('the daemon of a follower is stopped', follower, breaks.stop),
    change('the daemon of the leader is stopped', leader, breaks.stop),
    change('the daemon of a follower hangs', follower, `pkill -STOP -x ${daemon}`),
    change('the disk of a follower is full', follower, breaks.fullDisk),
    change('the disk of the leader is full', leader, breaks.fullDisk),
    change('all disks fill up under the running daemons', all, breaks.fillingDisk),
    change('a follower is not trusted', follower, breaks.untrusted),
    change('the leader is not trusted', leader, breaks.untrusted),
    change('no member is trusted', leader, breaks.allUntrusted),
    change('a follower has a new server certificate', follower, breaks.otherServerCertificate),
    change('a follower has another cluster certificate', follower, breaks.otherClusterCertificate),
    change('a follower has another address', follower, breaks.otherAddress),
    change('the cluster address of a follower is edited', follower, breaks.otherAddressSetting),
    change('the port for clients is blocked on the leader', leader, breaks.clientPortBlocked),
    change('the cluster port of a follower is blocked', follower, breaks.clusterPortBlocked),
    change(
      'the followers cannot reach each other',
      follower,
      ({ followers: [other] }) => `ip route add blackhole "$(getent ahostsv4 ${other} | awk '{ print $1; exit }')"`,
    ),
    change(
      'a follower seems to have an older version',
      follower,
      `for try in 1 2 3; do timeout 20 ${admin.join(' ')} sql global "UPDATE nodes SET schema = schema - 1 WHERE name = '$(hostname)'" && exit; done; exit 1`,
    ),
  ];
}

export const lxdChanges: readonly Change[] = changesOf(lxdDialect);
export const incusChanges: readonly Change[] = changesOf(incusDialect);

const settings = { offlineThreshold: 11 };

export const lists: readonly ChangeList[] = [
  { name: 'lxd', recipe: 'lxd', settings, database: 'dqlite', changes: [...lxdChanges, ...linkChanges(8443)] },
  { name: 'incus', recipe: 'incus', settings, database: 'dqlite', changes: [...incusChanges, ...linkChanges(8443)] },
];
