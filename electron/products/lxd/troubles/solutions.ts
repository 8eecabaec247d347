import { buildStartSolution, type Solutions } from '../../../core/recipes/troubles/solution.ts';
import type { LxdDialect } from '../dialect.ts';

/** Builds the model repairs of the challenges of LXD or Incus. */
export function buildLxdSolutions({ service, adminArgv, localDatabase }: LxdDialect): Solutions {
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
