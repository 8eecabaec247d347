import { faultSuite, type Fault } from './fault-suite.ts';

const control = 'ovn-appctl -t /var/run/ovn/ovnnb_db.ctl';

const faults = (['kill', 'pause', 'cut'] as const).map((action): Fault => ({
  title: `a backup after ${action}`,
  strike: async ({ act, followers: [node] }) => {
    await act(node, action);
    return [node];
  },
  canLose: 'backups',
  inSync: 1,
  // Its server still responds, and says so after some seconds.
  also: action === 'cut' ? ['replica/not-in-sync'] : [],
}));

faultSuite({
  recipe: 'ovn-active-backup',
  settings: { demo: false },
  database: 'nb',
  promote: async ({ sh }, node) => {
    await sh(node, `${control} ovsdb-server/disconnect-active-ovsdb-server`);
  },
  faults,
});
