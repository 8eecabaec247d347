import { parseTimerMs, type ProductTimer } from '../../core/recipes/timers.ts';
import { lxdClientCommand } from './commands.ts';
import type { LxdDialect } from './dialect.ts';
import { defaultOfflineThresholdSeconds } from './settings.ts';

const key = 'cluster.offline_threshold';

/** Lists the timers of an LXD or Incus cluster. The election timeout of dqlite cannot be changed. */
export const listLxdTimers = (dialect: LxdDialect): readonly ProductTimer[] => [
  {
    name: key,
    defaultMs: defaultOfflineThresholdSeconds * 1000,
    setting: 'offlineThreshold',
    restoreCommand: `${dialect.client} config unset ${key}`,
    read: async ({ operator, node }) => {
      const seconds = await operator.run(lxdClientCommand(dialect, node, 'config', 'get', key));
      return parseTimerMs(seconds || String(defaultOfflineThresholdSeconds), 's');
    },
  },
];
