import type { HealthyVariant } from '../../../core/recipes/troubles/trouble.ts';
import type { LxdDialect } from '../dialect.ts';
import { buildLxdFaultScripts } from './fault-scripts.ts';

/** Returns the healthy variants of the LXD and Incus recipes. */
export function buildLxdVariants(dialect: LxdDialect): readonly HealthyVariant[] {
  const { client, dataFolder } = dialect;
  const { crash, start, waitUntilReady } = buildLxdFaultScripts(dialect);
  return [
    {
      name: 'other-client-port',
      title: 'Clients use port 9443 on all addresses, and metrics have a port of their own',
      check: `[ "$(${client} config get core.metrics_address)" = :9100 ]
[ "$(${client} config get core.https_address)" = :9443 ]`,
      // The change closes the listener that clients and members have shared, until the daemon restarts.
      stage: (['follower', 'other', 'leader'] as const).map((on) => ({
        on,
        run: `${client} config set core.https_address=:9443 core.metrics_address=:9100
${crash}; sleep 1; ${start}; ${waitUntilReady}
until [ "$(${client} cluster list -f csv | grep -c ONLINE)" = 3 ]; do sleep 0.5; done`,
      })),
    },
    {
      name: 'other-names',
      title: 'The members have other names than their nodes',
      check: `for name in $leader $follower $other; do ${client} cluster show "host\${name#node-}"; done`,
      stage: [
        {
          on: 'leader',
          run: `for name in $leader $follower $other; do ${client} cluster rename $name "host\${name#node-}"; done`,
        },
      ],
    },
    {
      name: 'extra-objects',
      title: 'There is a second pool, a project, and a group whose member is only scheduled by hand',
      check: `${client} storage show archive --target $node
${client} storage volume show archive backups --project tenant --target $follower
${client} cluster group show batch | grep -- "- $follower"
[ "$(${client} cluster get $follower scheduler.instance)" = manual ]`,
      stage: [
        {
          on: 'leader',
          run: `for name in $leader $follower $other; do ${client} storage create archive dir --target $name; done
${client} storage create archive dir
${client} project create tenant
${client} storage volume create archive backups --project tenant --target $follower
${client} cluster group create batch
${client} cluster group assign $follower batch
${client} cluster set $follower scheduler.instance manual`,
        },
      ],
    },
    {
      name: 'event-hubs',
      title: 'Two members are event hubs, and the cluster has a certificate for its host names',
      check: `for name in $follower $other; do ${client} cluster show $name | grep -- '- event-hub'; done
openssl x509 -in ${dataFolder}/cluster.crt -noout -subject | grep operator`,
      stage: [
        {
          on: 'leader',
          run: `for name in $follower $other; do ${client} cluster role add $name event-hub; done
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:secp384r1 -nodes -days 3650 -subj /CN=operator -addext "subjectAltName=DNS:$leader,DNS:$follower,DNS:$other" -keyout /root/own.key -out /root/own.crt
${client} cluster update-certificate /root/own.crt /root/own.key`,
        },
      ],
    },
  ];
}
