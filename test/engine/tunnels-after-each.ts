import { afterEach } from 'vitest';
import { pendingTunnelChecks } from './tunnels.ts';

// Vitest loads this setup file for every test file with real containers. After each test that has not failed, it checks
// the tunnels of the labs in which a node was brought back. Such a node can vote again and still forward nothing, which
// only a real packet reveals.
afterEach(async ({ task }) => {
  const checks = [...pendingTunnelChecks.values()];
  pendingTunnelChecks.clear();
  if (task.result?.state !== 'fail') for (const check of checks) await check();
}, 300_000);
