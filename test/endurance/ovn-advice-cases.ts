import type { AdviceCase } from './ovn-advice.ts';
import { blockPort, everywhere, fillDisk, onFollower, onLeader, removeRemote } from './ovn-layouts.ts';
import type { OvnLayout, RaftLayout } from './ovn-layouts.ts';

const northd = 'northd/not-working';
const chassis = 'chassis/not-working';
const setting = (text: string) => onFollower(`ovs-vsctl set open . external_ids:${text}`);

/** Faults of the servers that every recipe can have. */
export const serverCases = (layout: OvnLayout): readonly AdviceCase[] => [
  {
    title: 'the leader has no remote',
    strike: onLeader(removeRemote(layout, 'nb')),
    code: 'client/unreachable',
    says: /add-remote.*\nConnection refused/,
    stops: true,
  },
  {
    title: 'a follower has no remote',
    strike: onFollower(removeRemote(layout, 'nb')),
    code: 'client/unreachable',
    says: /add-remote/,
  },
  {
    title: 'a follower has a full disk',
    strike: onFollower(fillDisk(layout, 'nb')),
    code: 'replica/cannot-write',
    says: /disk full\.\nFree/,
    mend: onFollower('rm /dev/shm/fill'),
  },
];

/** Faults of northd and of chassis, in recipes with runit. */
export const daemonCases = ({ run, services }: RaftLayout): readonly AdviceCase[] => [
  {
    title: 'port 6641 is blocked',
    strike: onLeader(blockPort(6641)),
    code: 'client/unreachable',
    says: /not known\.\nno answer/,
    stops: true,
    mend: onLeader(blockPort(6641).replace('add', 'del')),
  },
  {
    title: 'northd is paused',
    strike: everywhere('ovn-appctl -t ovn-northd pause'),
    code: northd,
    says: /paused/,
    stops: true,
  },
  {
    title: 'northd is stopped',
    strike: everywhere('sv -w 10 stop ovn-northd'),
    code: 'northd/absent',
    says: /sv up|snap start/,
    stops: true,
  },
  {
    title: 'northd is frozen',
    strike: everywhere(`pkill -STOP -F ${run}/ovn-northd.pid`),
    code: northd,
    says: /frozen/,
    stops: true,
  },
  {
    title: 'northd keeps ending',
    strike: onFollower(
      "sed -i 's/^exec ovn-northd/ulimit -v 1000; &/' /etc/service/ovn-northd/run && sv term ovn-northd",
    ),
    code: northd,
    says: /keeps crashing.*\.\nThe cause is not known/,
    mend: onFollower("sed -i 's/^ulimit -v 1000; //' /etc/service/ovn-northd/run"),
  },
  {
    title: 'ovn-controller is stopped',
    strike: onFollower(`sv down ${services.controller}`),
    code: chassis,
    says: /sv up|snap start/,
  },
  {
    title: 'ovn-controller is paused',
    strike: onFollower('ovn-appctl -t ovn-controller debug/pause'),
    code: chassis,
    says: /paused/,
  },
  {
    title: 'ovn-controller is frozen',
    strike: onFollower(`pkill -STOP -F ${run}/ovn-controller.pid`),
    code: chassis,
    says: /frozen/,
  },
  {
    title: 'ovs-vswitchd is stopped',
    strike: onFollower(`sv down ${services.vswitchd}`),
    code: chassis,
    says: /^ovs-vswitchd/,
  },
  {
    title: "the switch's database is stopped",
    strike: onFollower(`sv down ${services.switchDatabase}`),
    code: chassis,
    says: /^The database of Open vSwitch/,
  },
  {
    title: 'ovn-encap-ip is wrong',
    strike: setting('ovn-encap-ip=127.0.0.1'),
    code: 'tunnel/down',
    says: /ovn-encap-ip is 127/,
  },
  {
    title: 'ovn-remote is wrong',
    strike: setting('ovn-remote=tcp:127.0.0.1:1'),
    code: chassis,
    says: /Its ovn-remote.*\n.*refused/,
  },
  { title: 'system-id is new', strike: setting('system-id=other'), code: chassis, says: /Its system-id is other/ },
  {
    title: 'ovn-encap-type is missing',
    strike: onFollower('ovs-vsctl remove open . external_ids ovn-encap-type'),
    code: chassis,
    says: /ovn-encap-type is not set/,
  },
  {
    title: 'a chassis does not confirm a change',
    strike: async (lab) => {
      await setting('ovn-bridge-remote=unix:/nowhere')(lab);
      await lab.sh(lab.leader, 'sleep 2 && ! ovn-nbctl --timeout=3 --wait=hv sync');
    },
    code: chassis,
    says: /^Changes do not reach the chassis/,
    mend: onFollower('ovs-vsctl remove open . external_ids ovn-bridge-remote'),
  },
];
