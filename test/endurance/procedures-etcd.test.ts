import { procedureSuite } from '../procedures/procedure-suite.ts';
import { onEach, roles } from '../procedures/procedure.ts';

const members = roles.map((role) => `$${role}=http://$${role}Address:2380`).join(',');

procedureSuite({ recipe: 'etcd', database: 'etcd', dataFolder: '/var/lib/etcd' }, [
  {
    // etcd's operations guide, "Disaster recovery". Each node fetches the leader's snapshot while nobody writes.
    title: 'restore',
    steps: [
      ...onEach(roles, {
        run: 'etcdctl --endpoints $leaderAddress:2379 snapshot save /root/snapshot.db',
        clients: 'stopped',
      }),
      ...onEach(roles, { run: 'systemctl stop etcd', clients: 'stopped' }),
      ...roles.map((on) => ({
        on,
        run: `etcdutl snapshot restore /root/snapshot.db --data-dir /root/new --name $${on} --initial-cluster ${members} --initial-cluster-token restored --initial-advertise-peer-urls http://$${on}Address:2380 && mv /var/lib/etcd/member /root/old && mv /root/new/member /var/lib/etcd/`,
      })),
      { on: 'leader', run: 'systemctl start etcd' },
      { on: 'follower', run: 'systemctl start etcd', clients: 'follower' },
      { on: 'other', run: 'systemctl start etcd', clients: 'other' },
    ],
  },
  {
    // "Configuration options", `--force-new-cluster`.
    title: 'recovery',
    steps: [
      { kill: ['leader', 'other'] },
      { on: 'follower', run: 'systemctl stop etcd' },
      { on: 'follower', run: "echo 'force-new-cluster: true' >>/etc/etcd.yaml" },
      { on: 'follower', run: 'systemctl start etcd', clients: 'follower' },
      { on: 'follower', run: 'sed -i /force-new-cluster/d /etc/etcd.yaml' },
    ],
  },
  {
    title: 'switchover',
    steps: [
      {
        on: 'leader',
        run: 'etcdctl move-leader "$(etcdctl member list | grep -F //$followerAddress: | cut -d, -f1)"',
        clients: 'follower',
      },
    ],
  },
]);
