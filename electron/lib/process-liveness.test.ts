import { hostname } from 'node:os';
import { expect, it, vi } from 'vitest';
import { isOwnerRunning, thisProcess } from './process-liveness.ts';

vi.mock('node:os', async (importOriginal) => ({ ...(await importOriginal<object>()), hostname: vi.fn(() => 'home') }));

it('knows its own work after the host name has changed, but not that of another machine', () => {
  const owner = thisProcess();
  vi.mocked(hostname).mockReturnValue('office');
  expect([owner, { ...owner, host: 'elsewhere' }].map(isOwnerRunning)).toEqual([true, false]);
});
