import { expect, it } from 'vitest';
import { toWireError } from '../../../shared/errors.ts';
import { toyRecipe } from '../../../test/fakes/runs/toy-recipe.ts';
import { linkedLab } from '../../../test/fakes/shared/linked.ts';
import { activeBackup, cluster } from '../../../test/fakes/shared/replicas.ts';
import { dataOf, refuseTooLarge, refuseUnwritable, writerOf } from './refusals.ts';

/** Null if it does not refuse. */
function refusalOf(work: () => unknown) {
  try {
    work();
    return null;
  } catch (error) {
    return toWireError(error);
  }
}
const saying = (part: string) => ({ code: 'input/invalid', message: expect.stringContaining(part) });

it('says why a recipe without the part cannot save or load', () => {
  expect(refusalOf(() => dataOf(toyRecipe, 'a'))).toMatchObject(saying('its recipe toy does not say how'));
});

it('uses the only server that takes writes', () => {
  expect(writerOf('a', activeBackup(['backup', 'active'], 2))).toBe('node-2');
  expect(refusalOf(() => writerOf('a', activeBackup(['active', 'active'])))).toMatchObject(saying('Several servers'));
  expect(refusalOf(() => writerOf('a', cluster(['up', 'up', 'up'], false)))).toMatchObject(saying('No server'));
});

it('refuses a load while another database of the lab cannot pass it on', () => {
  const withSecond = (...second: Parameters<typeof cluster>[0]) =>
    linkedLab([cluster(['up', 'up', 'up']), cluster(second, true, { id: 'sb', short: 'OVN SB' })], []);
  expect(refusalOf(() => refuseUnwritable(withSecond('up', 'up', 'silent')))).toBeNull();
  expect(refusalOf(() => refuseUnwritable(withSecond('up', 'silent', 'silent')))).toMatchObject(saying('OVN SB'));
});

it('names the memory that would do, and ignores nodes without a database', () => {
  const nodes = [{ memoryLimitMiB: 256 }, { memoryLimitMiB: 128, auxiliary: 'balancer' }];
  const needing = (miB: number) => refusalOf(() => refuseTooLarge('nb.db', miB, { name: 'a', recipe: 'toy' }, nodes));
  expect(needing(256)).toBeNull();
  expect(needing(257)).toMatchObject({
    ...saying('nb.db needs about 257 MiB of memory in each node, and those of a have 256 MiB'),
    fix: expect.stringContaining('`quorate deploy toy --memory 512`'),
  });
  expect(needing(70_000)?.fix).toContain('No lab is large enough');
});
