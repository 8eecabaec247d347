import { pacemakerChange } from './hunt/changes-pacemaker.ts';
import { adviceSuite, type AdviceCase } from './ovn-advice.ts';
import { control, virtualIp } from './pacemaker-faults.ts';

const changed = (title: string, code: string, says: RegExp): AdviceCase => ({
  title,
  strike: (lab) => pacemakerChange(title).apply(lab),
  code,
  says,
});

const typed =
  (line: string): AdviceCase['strike'] =>
  ({ sh, leader }) =>
    sh(leader, line);

// Each case ends with a healthy lab, but some leave harmless settings behind.
adviceSuite({
  recipe: 'ovn-pacemaker',
  settings: { token: 3000, manage_northd: true },
  end: 'hv',
  cases: [
    changed('fencing is on without a device', 'failover/blocked', /no STONITH resources have been defined/),
    changed('the address is unmanaged', 'failover/blocked', /pcs resource manage VirtualIP/),
    changed('the address avoids both backups', 'replica/blocked', /pcs constraint delete/),
    changed('the cluster is in maintenance', 'resource/unmanaged', /maintenance-mode=false/),
    {
      title: 'no resource is managed by default',
      strike: typed('pcs resource defaults update is-managed=false'),
      code: 'resource/unmanaged',
      says: /pcs resource defaults set update/,
    },
    {
      title: 'a ban of the address was forgotten',
      strike: ({ sh, leader, followers: [node] }) => sh(leader, `pcs resource ban VirtualIP ${node}`),
      code: 'resource/moved',
      says: /pcs resource clear VirtualIP/,
    },
    {
      title: 'the northd that Pacemaker manages is paused',
      strike: typed('ovn-appctl -t ovn-northd pause'),
      code: 'northd/not-working',
      says: /paused/,
      stops: true,
    },
    changed('only Pacemaker is stopped on a backup', 'replica/offline', /still votes/),
    changed('the backups have reached their fail count', 'replica/blocked', /reaching migration threshold/),
    changed('a backup is unhealthy', 'replica/blocked', /#health-disk=red|node-health-strategy/),
    changed('only two servers may run', 'replica/blocked', /clone-max=/),
    changed('a backup is in standby', 'replica/blocked', /pcs node unstandby/),
    {
      title: 'the address is disabled',
      strike: typed('pcs resource disable VirtualIP'),
      code: 'resource/disabled',
      says: /pcs resource enable VirtualIP/,
      stops: 'for clients',
    },
    {
      title: 'the address was removed from its interface',
      // The first monitor runs after the start. It would repair this.
      strike: typed(`crm_resource --wait --timeout=50; set -- ${virtualIp}; ip address del "$1" dev "$2"`),
      code: 'address/nowhere',
      says: /pcs resource refresh VirtualIP/,
      stops: 'for clients',
    },
    {
      title: 'a backup was made active by hand',
      strike: ({ sh, followers: [node] }) =>
        sh(node, `crm_resource --wait --timeout=50; ${control} ovsdb-server/disconnect-active-ovsdb-server`),
      code: 'resource/role-differs',
      says: /pcs resource restart/,
      stops: 'for clients',
    },
    {
      title: 'no server may be promoted',
      strike: typed('pcs resource meta ovndb_servers-master promoted-max=0'),
      code: 'failover/stuck',
      says: /promoted-max=0/,
      stops: 'for clients',
    },
    {
      title: 'the server of a backup is killed',
      strike: ({ sh, followers: [node] }) => sh(node, 'pkill -KILL -F /var/run/ovn/ovnnb_db.pid'),
      code: 'resource/failed',
      says: /Result of monitor operation for ovndb_servers on node-\d: not running/,
    },
  ],
});
