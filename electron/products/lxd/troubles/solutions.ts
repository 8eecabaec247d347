import { buildStartSolution, type Solutions } from '../../../core/recipes/troubles/solution.ts';
import type { LxdDialect } from '../dialect.ts';

/** Builds the model repairs of the challenges of LXD or Incus. */
export function buildLxdSolutions({ service, adminArgv, dataFolder, localDatabase }: LxdDialect): Solutions {
  const stop = `systemctl stop ${service}.service ${service}.socket`;
  const start = `systemctl start ${service} && ${adminArgv.join(' ')} waitready --timeout=90`;
  return {
    'daemon-stopped': buildStartSolution('The daemon', start),
    'port-blocked': [
      {
        on: 'follower',
        why: 'Heartbeats, Raft and forwarded requests all use port 8443, and a firewall rule drops what arrives there. Delete only that rule, since flushing the chain would remove the others too.',
        run: 'iptables -D INPUT -i eth0 -p tcp --dport 8443 -j DROP',
      },
    ],
    'log-damaged': [
      { on: 'follower', why: 'Stop the daemon, which otherwise keeps trying to load the damaged log.', run: stop },
      {
        on: 'follower',
        why: 'The folder global is only the replica of this member, and the two others have every committed write. Its identity is in local.db, which stays. Do this on one member at a time, and only while the others have a leader.',
        run: `mv ${dataFolder}/database/global ${dataFolder}/database/global.damaged`,
      },
      { on: 'follower', why: 'The member starts with an empty log, and the leader sends it the database.', run: start },
    ],
    'address-setting': [
      {
        on: 'follower',
        why: 'The other members know $follower by its real address, but its own cluster.https_address names another. The API refuses to change that key in a cluster, so correct it in the local database.',
        run: `sqlite3 -cmd '.timeout 5000' ${localDatabase} "UPDATE config SET value = '$address:8443' WHERE key = 'cluster.https_address'"`,
      },
      {
        on: 'follower',
        why: 'The daemon reads the address when it starts. It may be waiting for the cluster, and would then not stop gracefully.',
        run: `systemctl kill --signal=KILL ${service}; ${start}`,
      },
    ],
  };
}
