import type { Engine } from '../../electron/engines/engine.ts';
import { until } from './until.ts';

/**
 * Waits until each node runs `count` processes of `quorate-relay`, the backend's helper program. A node has one while
 * its lab is observed, and otherwise none.
 */
export async function waitForRelayCount(
  engine: Pick<Engine, 'exec'>,
  nodes: readonly { readonly id: string }[],
  count: number,
): Promise<void> {
  let counts: readonly string[] = [];
  await until(
    async () => {
      const counted = nodes.map(({ id }) => engine.exec(id, ['pgrep', '-cx', 'quorate-relay'], { timeoutMs: 5000 }));
      counts = (await Promise.all(counted)).map(({ stdout }) => stdout.trim());
      return counts.every((one) => one === String(count)) ? true : null;
    },
    () => counts,
  );
}
