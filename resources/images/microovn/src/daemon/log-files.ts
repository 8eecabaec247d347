import { copyFileSync, existsSync, readdirSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { writeDaemonLog } from './log.ts';
import { describeThrownValue } from './refusal.ts';

/** Maximum size of a log file in bytes. Older lines are in `NAME.log.1`, which has about the same size. */
const MAX_LOG_BYTES = 2 * 1024 * 1024;
const CHECK_INTERVAL_MS = 60_000;

/** Limits the size of the logs, for nodes that run for weeks. Checks them now and every minute. */
export function keepLogsSmall(folder: string): void {
  const rotate = () => {
    try {
      rotateLargeLogs(folder, MAX_LOG_BYTES);
    } catch (error) {
      writeDaemonLog(`logs: ${describeThrownValue(error)}`);
    }
  };
  rotate();
  setInterval(rotate, CHECK_INTERVAL_MS).unref();
}

/**
 * Rotates logs: copies each one larger than `maxBytes` to `NAME.log.1` and truncates it. This does not disturb the
 * daemons, because they open their logs for appending (OVS: `vlog_set_log_file__` in lib/vlog.c). A line that is
 * written between the two steps is lost.
 */
export function rotateLargeLogs(folder: string, maxBytes: number): void {
  if (!existsSync(folder)) return;
  for (const name of readdirSync(folder).filter((file) => file.endsWith('.log'))) {
    const file = join(folder, name);
    if (statSync(file).size <= maxBytes) continue;
    copyFileSync(file, `${file}.1`);
    truncateSync(file);
  }
}
