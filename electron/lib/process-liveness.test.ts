import { expect, it } from 'vitest';
import { isOwnerRunning, thisProcess } from './process-liveness.ts';

it('knows its own work after the host name has changed, but not that of another machine', () => {
  const owner = thisProcess('an-earlier-name');
  expect([owner, { ...owner, host: 'another-machine' }].map(isOwnerRunning)).toEqual([true, false]);
});
