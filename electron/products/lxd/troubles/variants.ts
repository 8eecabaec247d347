import type { HealthyVariant } from '../../../core/recipes/troubles/trouble.ts';
import type { LxdDialect } from '../dialect.ts';
import { buildLxdFaultScripts } from './fault-scripts.ts';

/** Returns the healthy variants of the LXD and Incus recipes. */
export function buildLxdVariants(dialect: LxdDialect): readonly HealthyVariant[] {
  const { client } = dialect;
  const { crash, start, waitUntilReady } = buildLxdFaultScripts(dialect);
  return [
    {
      name: 'other-client-port',
      title: 'Clients use port 9443 on all addresses, and metrics have a port of their own',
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
  ];
}
