import { serverCases } from './ovn-advice-cases.ts';
import { adviceSuite } from './ovn-advice.ts';
import { activeBackup, onLeader } from './ovn-layouts.ts';

const northd = 'ovn-ctl --ovn-manage-ovsdb=no --ovn-northd-priority=0';

adviceSuite({
  recipe: 'ovn-active-backup',
  settings: {},
  end: 'sb',
  cases: [
    ...serverCases(activeBackup),
    {
      title: 'northd is killed',
      strike: onLeader('pkill -KILL -F /var/run/ovn/ovn-northd.pid'),
      code: 'northd/absent',
      says: /start-northd/,
      stops: true,
    },
    {
      title: 'northd is paused',
      strike: onLeader('ovn-appctl -t ovn-northd pause'),
      code: 'northd/not-working',
      says: /paused/,
      stops: true,
    },
    {
      title: 'northd writes to a backup',
      strike: async ({ sh, leader, followers: [backup] }) => {
        const host = (await sh(backup, 'hostname -i')).trim();
        await sh(leader, `${northd} stop_northd && ${northd} --ovn-northd-sb-db=tcp:${host}:6642 start_northd`);
      },
      code: 'northd/not-working',
      says: /lacks the address.*\n.*start-northd/,
      stops: true,
    },
  ],
});
