import type { MicroOvnCommand } from '../command.ts';
import { CommandError } from '../command-error.ts';

/** The interval between two requests, as in MicroOVN. */
const POLL_INTERVAL_SECONDS = 0.5;

/** The command `microovn waitready`, which polls the daemon until it responds. */
export const waitreadyCommand: MicroOvnCommand = {
  name: 'waitready',
  summary: 'Wait until the daemon responds, with or without a cluster',
  flags: [
    { name: 'timeout', shorthand: 't', kind: 'integer', usage: 'Give up after `SECONDS`; 0: never', defaultValue: '0' },
  ],
  run: async ({ daemon, flags }) => {
    const timeoutSeconds = flags.number('timeout');
    const deadlineAt = timeoutSeconds > 0 ? performance.now() + timeoutSeconds * 1000 : Infinity;
    for (;;) {
      try {
        const remainingSeconds = (deadlineAt - performance.now()) / 1000;
        // One request gets the remaining time, but at least one poll interval and at most 30 s.
        await daemon.call('GET /core/1.0/ready', {
          timeoutSeconds: Math.max(POLL_INTERVAL_SECONDS, Math.min(remainingSeconds, 30)),
        });
        return;
      } catch (thrown) {
        if (!(thrown instanceof CommandError)) throw thrown;
        if (performance.now() + POLL_INTERVAL_SECONDS * 1000 >= deadlineAt) {
          throw new CommandError(`MicroCluster still not running after context deadline exceeded: ${thrown.message}`, {
            cause: thrown,
          });
        }
      }
      await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_SECONDS * 1000));
    }
  },
};
