import { setTimeout as sleep } from 'node:timers/promises';
import { replaceCertificate } from '../../../electron/products/ovn/troubles/layout.ts';
import { blockPort } from '../../../electron/recipes/troubles/common.ts';
import * as ovn from './ovn-layouts.ts';
import { control, everywhere, fillDisk, onFollower, onLeader, removeRemote } from './ovn-layouts.ts';
import type { Change, ChangeList } from './change.ts';
import { linkChanges } from './link-changes.ts';

const pauseNorthd = 'ovn-appctl -t ovn-northd pause';

/** A change that Quorate only looks for every so many seconds, which is longer than the hunt waits (docs/reference/limits.md). */
const seenWithin =
  (seconds: number, apply: Change['apply']): Change['apply'] =>
  async (lab) => {
    await apply(lab);
    await sleep(seconds * 1000);
  };

/** What can be done to the servers of every recipe. */
const serverChanges = (layout: ovn.OvnLayout): readonly Change[] => [
  { title: "the leader's Northbound has no remote", apply: seenWithin(10, onLeader(removeRemote(layout, 'nb'))) },
  { title: "a follower's Northbound has no remote", apply: seenWithin(20, onFollower(removeRemote(layout, 'nb'))) },
  { title: "a follower's Southbound has no remote", apply: seenWithin(20, onFollower(removeRemote(layout, 'sb'))) },
  { title: "a follower's Northbound is stopped", apply: onFollower(layout.stop('nb')) },
  { title: "a follower's Southbound is stopped", apply: onFollower(layout.stop('sb')) },
  { title: "a follower's Northbound is frozen", apply: onFollower(`pkill -STOP -F ${layout.run}/ovnnb_db.pid`) },
  { title: "a follower's disk is full", apply: seenWithin(10, onFollower(fillDisk(layout, 'nb'))) },
  { title: "the leader's disk is full", apply: seenWithin(10, onLeader(fillDisk(layout, 'nb'))) },
  { title: 'the Northbound is compacted', apply: everywhere(`${control(layout, 'nb')} ovsdb-server/compact`) },
  { title: "northd is paused on the leader's node", apply: onLeader(pauseNorthd) },
  { title: "northd is frozen on the leader's node", apply: onLeader(`pkill -STOP -F ${layout.run}/ovn-northd.pid`) },
];

const raftChanges = (layout: ovn.RaftLayout): readonly Change[] => [
  ...serverChanges(layout),
  { title: "the leader's port 6641 is blocked", apply: seenWithin(10, onLeader(blockPort(6641))) },
  { title: "a follower's port 6641 is blocked", apply: seenWithin(60, onFollower(blockPort(6641))) },
  { title: "a follower's Raft port is blocked", apply: onFollower(blockPort(6643)) },
  {
    title: 'the followers cannot reach each other',
    apply: async ({ sh, followers: [node, other] }) => {
      const [, host] = (await sh(other, `ovsdb-tool db-local-address ${layout.data}/ovnnb_db.db`)).split(':');
      await sh(node, `ip route add blackhole ${host}`);
    },
  },
  {
    title: "a follower's link is slow",
    apply: onFollower('tc qdisc add dev eth0 root tbf rate 512kbit burst 4k latency 500ms'),
  },
  {
    title: 'the election timer is doubled',
    apply: onLeader(`${control(layout, 'nb')} cluster/change-election-timer OVN_Northbound 2000`),
  },
  {
    title: 'a follower has left the Northbound',
    apply: onFollower(`${control(layout, 'nb')} cluster/leave OVN_Northbound`),
  },
  { title: 'northd is paused everywhere', apply: everywhere(pauseNorthd) },
  {
    title: "northd runs only on the leader's node",
    apply: ({ sh, followers }) => Promise.all(followers.map((node) => sh(node, 'sv -w 10 stop ovn-northd'))),
  },
  { title: 'ovn-controller is stopped', apply: onFollower(`sv -w 10 stop ${layout.services.controller}`) },
  { title: 'ovn-encap-ip is wrong', apply: onFollower('ovs-vsctl set open . external_ids:ovn-encap-ip=127.0.0.1') },
];

export const ovnRaftChanges: readonly Change[] = raftChanges(ovn.ovnRaft('tcp'));

export const ovnRaftTlsChanges: readonly Change[] = [
  ...raftChanges(ovn.ovnRaft('ssl')),
  {
    title: "the leader's certificate has expired",
    apply: seenWithin(10, (lab) => ovn.expireCertificate(lab, lab.leader)),
  },
  {
    title: "a follower's certificate has expired",
    apply: seenWithin(20, (lab) => ovn.expireCertificate(lab, lab.followers[0])),
  },
];

export const microovnChanges: readonly Change[] = [
  ...raftChanges(ovn.microovn),
  {
    title: "a follower's certificate is self-signed",
    apply: seenWithin(20, onFollower(replaceCertificate(`${ovn.microovnPki}/ovnnb`))),
  },
  { title: 'the Southbound is read-only', apply: onLeader('ovn-sbctl set-connection read-only pssl:6642 || true') },
  { title: 'the Northbound has no connection', apply: seenWithin(10, onLeader('ovn-nbctl del-connection || true')) },
  { title: 'a follower has disabled central', apply: onFollower('microovn disable central') },
  { title: "a follower's daemon is stopped", apply: onFollower('sv -w 10 stop daemon') },
];

const backup = `${control(ovn.activeBackup, 'nb')} ovsdb-server`;

export const activeBackupChanges: readonly Change[] = [
  ...serverChanges(ovn.activeBackup),
  { title: 'a backup was made active', apply: onFollower(`${backup}/disconnect-active-ovsdb-server`) },
  { title: 'a backup excludes a table', apply: onFollower(`${backup}/set-sync-exclude-tables OVN_Northbound:DNS`) },
  {
    title: 'a backup follows the other one',
    apply: async ({ sh, followers: [node, other] }) => {
      const [host] = (await sh(other, 'hostname -i')).trim().split(' ');
      await sh(node, `${backup}/set-active-ovsdb-server tcp:${host}:6641 && ${backup}/connect-active-ovsdb-server`);
      // Only this makes a server that is a backup already connect to its new source.
      await sh(node, `${backup}/set-sync-exclude-tables ''`);
    },
  },
  { title: 'northd is stopped', apply: onLeader('ovn-ctl --ovn-manage-ovsdb=no stop_northd') },
];

export const lists: readonly ChangeList[] = [
  {
    name: 'ovn-raft',
    recipe: 'ovn-raft',
    settings: {},
    database: 'nb',
    changes: [...ovnRaftChanges, ...linkChanges(6641, 6643)],
  },
  {
    name: 'ovn-raft-tls',
    recipe: 'ovn-raft',
    settings: { transport: 'ssl' },
    database: 'nb',
    changes: ovnRaftTlsChanges,
  },
  {
    name: 'microovn',
    recipe: 'microovn',
    settings: { electionTimer: 1000 },
    database: 'nb',
    changes: [...microovnChanges, ...linkChanges(6641, 6643)],
  },
  {
    name: 'ovn-active-backup',
    recipe: 'ovn-active-backup',
    settings: {},
    database: 'nb',
    changes: [...activeBackupChanges, ...linkChanges(6641)],
  },
];
