import type { LabNeeds } from '../../../../shared/walkthrough/walkthrough.ts';

/**
 * The shipped walkthroughs as a course: its parts, each with its walkthroughs in the order in which they build on each
 * other.
 */
export const walkthroughCourse: readonly { readonly title: string; readonly names: readonly string[] }[] = [
  { title: 'Start here', names: ['first-lab'] },
  {
    title: 'MicroOVN: form, break and shrink it',
    names: ['microovn-by-hand', 'microovn-failed-joins', 'microovn-lose-nodes', 'microovn-shrink'],
  },
  { title: 'OVN: route and filter packets', names: ['routed-network', 'two-machines', 'kill-a-gateway'] },
  {
    title: 'OVN: keep its databases available',
    names: ['ovn-leaders', 'watch-an-election', 'active-backup', 'pacemaker', 'pacemaker-haproxy', 'four-ways'],
  },
  {
    title: 'LXD and Incus: run a cluster, and recover it',
    names: ['lxd-by-hand', 'lxd-resources', 'lxd-quorum', 'incus-on-ovn'],
  },
  {
    title: 'PostgreSQL: replicate and fail over',
    names: ['postgres-failover', 'split-brain', 'shared-database', 'patroni-without-etcd'],
  },
  { title: 'etcd and Valkey: know their traps', names: ['etcd-traps', 'data-centres', 'sentinel-lost-writes'] },
  { title: 'Operations: upgrade and recover', names: ['upgrade-ovn', 'lost-quorum', 'fsync'] },
];

/** The shipped walkthroughs that only use what the small `systemctl` of their recipe's older images supports. */
export const walkthroughsForOlderImages: readonly string[] = [
  'postgres-failover',
  'shared-database',
  'patroni-without-etcd',
  'etcd-traps',
  'sentinel-lost-writes',
];

/**
 * The labs that earlier releases deployed for a walkthrough that now deploys another recipe, by the name of the
 * walkthrough. A user who left it halfway continues in such a lab, so its commands must work in both recipes.
 */
export const formerWalkthroughLabs: Readonly<Record<string, readonly LabNeeds[]>> = {
  'first-lab': [{ recipe: 'ovn-raft', nodes: 3, settings: { demo: true } }],
};

/** Maps the step IDs in stored progress from earlier releases to the current ones, by the name of the walkthrough. */
export const renamedStepIds: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'first-lab': {
    'how-many-nodes-can-it-lose-now': 'what-if-a-second-node-failed-now',
  },
  'ovn-leaders': {
    'change-the-patience-of-the-followers': 'change-the-election-timer',
    'help-it-to-a-majority': 'restore-the-majority',
    'could-node-1-have-become-the-leader-at-once': 'can-a-node-that-comes-back-be-elected-at-once',
  },
  'active-backup': {
    'what-happens-when-node-1-dies': 'what-happens-when-the-active-server-dies',
    'what-will-node-1-do-when-it-comes-back': 'what-will-the-old-server-do-when-it-comes-back',
  },
  'lxd-quorum': {
    'you-stop-node-3-who-gets-its-vote': 'you-stop-the-voter-in-rack-3-who-gets-its-vote',
    'stop-node-3': 'stop-a-voter',
    'lose-the-reserves': 'lose-the-last-stand-by',
  },
  pacemaker: {
    'the-updates-are-installed-will-the-address-return-to-node-1': 'will-the-address-return-after-the-standby',
  },
  'pacemaker-haproxy': {
    'believe-the-guide': 'check-only-the-port',
  },
  'shared-database': {
    'step-1-set-up-the-first-host': 'set-up-the-first-host',
    'step-2-tell-the-second-host-where-the-database-is': 'tell-the-second-host-where-the-database-is',
    'step-3-open-the-database-for-the-second-host': 'open-the-database-for-the-second-host',
    'step-4-set-up-the-second-host': 'set-up-the-second-host',
  },
};

/**
 * A walkthrough looks up nodes in its lab, such as the leader, and stores them in variables. Earlier releases named
 * fixed nodes instead, and a lab that was left halfway has to continue with those. These are the variables' values for
 * such a lab, by the name of the walkthrough.
 */
export const legacyFoundNodes: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'first-lab': { leader: 'node-1', other: 'node-2' },
  'ovn-leaders': { leader: 'node-1', nb_leader: 'node-1', sb_leader: 'node-1', second: 'node-2', last: 'node-3' },
  'active-backup': { active: 'node-1', backup: 'node-2', other: 'node-3' },
  pacemaker: { active: 'node-1', survivor: 'node-1' },
  'lxd-quorum': { voter1: 'node-1', voter2: 'node-2', voter3: 'node-3', standby1: 'node-4', standby2: 'node-5' },
};
