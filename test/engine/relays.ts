import type { Engine } from '../../electron/engines/engine.ts';
import { until } from './until.ts';

/**
 * Waits until each of these nodes runs this number of the backend's programs: one while the lab is observed, otherwise
 * none.
 */
export async function relaysAre(
  engine: Pick<Engine, 'exec'>,
  nodes: readonly { readonly id: string }[],
  count: number,
): Promise<void> {
  let now: readonly string[] = [];
  await until(
    async () => {
      const counted = nodes.map(({ id }) => engine.exec(id, ['pgrep', '-cx', 'quorate-relay'], { timeout: 5000 }));
      now = (await Promise.all(counted)).map(({ stdout }) => stdout.trim());
      return now.every((one) => one === String(count)) ? true : null;
    },
    () => now,
  );
}
