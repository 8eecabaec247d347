import { afterEach } from 'vitest';
import { broughtBack } from './tunnels.ts';

// Vitest loads this for every file with real containers. A node can vote again and still forward nothing, which only a
// packet shows.
afterEach(async ({ task }) => {
  const checks = [...broughtBack.values()];
  broughtBack.clear();
  if (task.result?.state !== 'fail') for (const check of checks) await check();
}, 300_000);
