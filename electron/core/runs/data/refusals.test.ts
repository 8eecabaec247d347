import { expect, it } from 'vitest';
import { toWireError } from '../../../../shared/errors.ts';
import { toyRecipe } from '../../../../test/fakes/runs/toy-recipe.ts';
import { buildViewWithLinkFaults } from '../../../../test/fakes/shared/linked.ts';
import { activeBackup, cluster } from '../../../../test/fakes/shared/replicas.ts';
import type { RecipeData } from '../../recipes/data/data.ts';
import { parseDataDescription } from '../../recipes/data/description.ts';
import { readDisks, refuseFullDisk } from './disk-space.ts';
import {
  requireDataSupport,
  refuseDataLoss,
  refuseOversizedLoad,
  refuseUnsupportedLoad,
  refuseUnwritable,
  requireNodeWithAllWrites,
} from './refusals.ts';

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
  expect(refusalOf(() => requireDataSupport(toyRecipe, 'a'))).toMatchObject(saying('its recipe toy does not say how'));
});

const writerOf = (database: ReturnType<typeof cluster>) =>
  requireNodeWithAllWrites(buildViewWithLinkFaults([database], []), database.id);

it('uses any voting member of a leaderless database', () => {
  const database = cluster(['silent', 'up', 'up'], false);
  expect(writerOf({ ...database, traits: { ...database.traits, leaderless: true } })).toBe('node-2');
});

it.for([
  ['add', [false], true, 'can only replace'],
  ['several-files', [false, false], false, 'loads one file'],
  ['archives', [true], false, 'x is a folder'],
] as const)('refuses what needs the feature %s, unless the recipe has it', ([feature, folders, add, why]) => {
  const request = { lab: 'a', bytes: 0, add, inputs: folders.map((isFolder) => ({ name: 'x', isFolder })) };
  const accepting = (accepts: RecipeData['accepts']) =>
    refusalOf(() => refuseUnsupportedLoad({ ...toyRecipe, data: { accepts } as RecipeData }, request));
  expect([accepting([]), accepting([feature])]).toMatchObject([saying(why), null]);
});

it('refuses only the errors that lose data, and lists them with their lines', () => {
  const harmless = 'error a.sql:1: no such table\n';
  expect(refusalOf(() => refuseDataLoss('a.sql', parseDataDescription(harmless)))).toBeNull();
  const found = parseDataDescription(
    `${harmless}loss a: b.sql:7: bad value: 1:2: x\nloss c.dump:0: cut\nfix Use both.`,
  );
  expect(found.errors[1]).toEqual({ file: 'a: b.sql', line: 7, message: 'bad value: 1:2: x', losesData: true });
  expect(refusalOf(() => refuseDataLoss('a.sql', found))).toMatchObject({
    ...saying('2 errors that lose data'),
    detail: 'a: b.sql:7: bad value: 1:2: x\nc.dump: cut',
    fix: expect.stringMatching(/^Use both\..*--ignore-errors/),
  });
});

it('adds up the disk space of nodes that share a disk', async () => {
  const refusalWith = async (kernelOf: (node: string) => string) => {
    const run = async ({ node }: { node: string }) => `1000 1000000 9-${kernelOf(node)}`;
    const disks = await readDisks({ run }, ['node-1', 'node-2']);
    return refusalOf(() => refuseFullDisk('a.sql', 600e6, disks));
  };
  expect(await refusalWith((node) => node)).toBeNull();
  expect(await refusalWith(() => 'host')).toMatchObject(
    saying('1.3 GB on the disk of node-1 and node-2, which has 1.0 GB'),
  );
});

it('uses the only server that accepts writes', () => {
  expect(writerOf(activeBackup(['backup', 'active'], 2))).toBe('node-2');
  expect(refusalOf(() => writerOf(activeBackup(['active', 'active'])))).toMatchObject(saying('Several servers'));
  expect(refusalOf(() => writerOf(cluster(['up', 'up', 'up'], false)))).toMatchObject(saying('No server'));
});

it('refuses a load while another database of the lab cannot pass it on', () => {
  const withSecond = (...second: Parameters<typeof cluster>[0]) =>
    buildViewWithLinkFaults([cluster(['up', 'up', 'up']), cluster(second, true, { id: 'sb', short: 'OVN SB' })], []);
  expect(refusalOf(() => refuseUnwritable(withSecond('up', 'up', 'silent')))).toBeNull();
  expect(refusalOf(() => refuseUnwritable(withSecond('up', 'silent', 'silent')))).toMatchObject(saying('OVN SB'));
});

it('names the memory that would do, and ignores nodes without a database', () => {
  const nodes = [{ memoryLimitMiB: 256 }, { memoryLimitMiB: 128, auxiliary: 'balancer' }];
  const needing = (miB: number) =>
    refusalOf(() => refuseOversizedLoad('nb.db', miB, { name: 'a', recipe: 'toy' }, nodes));
  expect(needing(256)).toBeNull();
  expect(needing(257)).toMatchObject({
    ...saying('nb.db needs about 257 MiB of memory in each node, and those of a have 256 MiB'),
    fix: expect.stringContaining('`quorate deploy toy --memory 512`'),
  });
  expect(needing(70_000)?.fix).toContain('No lab is large enough');
});
