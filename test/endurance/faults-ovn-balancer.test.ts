import { faultSuite, type Fault } from './fault-suite.ts';
import { refusal } from './pacemaker-faults.ts';

const faults: readonly Fault[] = [
  { title: 'nothing is broken', strike: async () => [], canLose: 1 },
  {
    title: 'the promoted node was killed',
    strike: async ({ act, leader }) => {
      await act(leader, 'kill');
      return [leader];
    },
    canLose: 0,
  },
  ...(['kill', 'pause', 'cut'] as const).map((action): Fault => ({
    title: `the balancer after ${action}`,
    strike: async ({ act }) => {
      await act('balancer', action);
      return [];
    },
    canLose: 'broken',
    warning: 'balancer/away',
  })),
  {
    title: 'HAProxy also sends clients to backups, because its check only connects',
    strike: async ({ sh, followers }) => {
      // Whether a backup listens depends on the order in which the servers were started.
      for (const node of followers)
        await sh(node, 'ovn-appctl -t /var/run/ovn/ovnnb_db.ctl ovsdb-server/add-remote ptcp:6641');
      await sh('balancer', "sed -i '/tcp-check/d' /etc/haproxy/haproxy.cfg && sv 2 haproxy");
      return [];
    },
    canLose: 'broken',
    warning: 'balancer/several-servers',
  },
];

faultSuite({
  recipe: 'ovn-pacemaker',
  settings: { token: 3000, address: 'haproxy' },
  database: 'nb',
  refusal,
  faults,
});
