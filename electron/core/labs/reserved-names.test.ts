import { createHash } from 'node:crypto';
import { afterEach, expect, it, vi } from 'vitest';
import { getCurrentOwner } from '../../engines/owner.ts';
import { cleanUpIfAbandoned, reserveName, type ReservedNameKind } from './reserved-names.ts';

afterEach(() => void vi.unstubAllEnvs());

/** Lists the values of `XDG_STATE_HOME` with which a process would clean up a name. */
async function listCleaners(kind: ReservedNameKind, name: string): Promise<readonly string[]> {
  const cleaners: string[] = [];
  for (const folder of ['', '/first', '/second']) {
    vi.stubEnv('XDG_STATE_HOME', folder);
    await cleanUpIfAbandoned(kind, name, () => Promise.resolve(void cleaners.push(folder)));
  }
  return cleaners;
}

it.for([
  ['recipe-test', ['/first']],
  ['run', ['', '/first', '/second']],
] as const)('what a %s has left is removed with the state folders %j', async ([kind, cleaners]) => {
  vi.stubEnv('XDG_STATE_HOME', '/first');
  const reserved = await reserveName(kind);
  reserved.release();
  expect(await listCleaners(kind, reserved.name)).toEqual(cleaners);
});

it("the labs of an earlier release's recipe test belong to the default state folder", async () => {
  const releasedCode = createHash('sha256').update(getCurrentOwner()).digest('hex').slice(0, 4);
  expect(await listCleaners('recipe-test', `recipe-test-${releasedCode}1a2b`)).toEqual(['']);
});
