import type { LxdDialect } from '../../../electron/products/lxd/dialect.ts';
import { buildLxdFaultScripts } from '../../../electron/products/lxd/troubles/fault-scripts.ts';
import type { Trouble } from '../../../electron/core/recipes/troubles/trouble.ts';
import { commandVariation, linkVariations, variation } from './common.ts';

/**
 * Returns the variations for LXD or Incus: configuration changes and faults under which Quorate's verdict must stay
 * true.
 */
export function lxdVariations(dialect: LxdDialect): readonly Trouble[] {
  const breaks = buildLxdFaultScripts(dialect);
  // Use a timeout, because another trouble may have made the daemon hang.
  const client = `timeout 40 ${dialect.client}`;
  const edit = (expression: string) =>
    `${client} cluster show $node | sed '${expression}' | ${client} cluster edit $node`;
  return [
    commandVariation('five voters are allowed', 'leader', `${client} config set cluster.max_voters=5`),
    commandVariation('no stand-bys are allowed', 'leader', `${client} config set cluster.max_standby=0`),
    commandVariation(
      'the offline threshold is an hour',
      'leader',
      `${client} config set cluster.offline_threshold=3600`,
    ),
    commandVariation(
      'a follower has its own failure domain',
      'other',
      edit('s/^failure_domain:.*/failure_domain: rack-2/'),
    ),
    commandVariation('a follower is the event hub', 'other', edit('s/^roles:$/roles:\\n- event-hub/')),
    commandVariation('the leader is evacuated', 'leader', `${client} cluster evacuate $node --force`),
    commandVariation('a follower is renamed', 'other', `${client} cluster rename $node renamed`),
    commandVariation('a follower is removed', 'leader', `${client} cluster remove $other`),
    commandVariation('the daemon of the leader is stopped', 'leader', breaks.stop),
    commandVariation('the disk of the leader is full', 'leader', breaks.fillDisk),
    variation(
      'all disks fill up under the running daemons',
      ...(['follower', 'other', 'leader'] as const).map((on) => ({ on, run: breaks.fillDiskAfterStart })),
    ),
    commandVariation('a follower is not trusted', 'other', breaks.distrustOwnCertificate),
    commandVariation('the leader is not trusted', 'leader', breaks.distrustOwnCertificate),
    commandVariation('a follower seems to have an older version', 'other', breaks.lowerSchemaVersion("name = '$node'")),
    ...linkVariations(8443),
  ];
}
