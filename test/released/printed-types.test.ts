import { expect, it } from 'vitest';
import { readPublicTypes, type JsonType } from '../reference/json-type.ts';
import { ofAllReleases, type Printed } from './recordings.ts';

/**
 * These outputs need real nodes, so they are compared with the types that the compiler holds the code to. `stored-labs.test.ts` has the other
 * commands, and the recipe tests in `test/engine/` compare `inspect` of real labs.
 */
const types = readPublicTypes('Inspection', 'Drill', 'LabEvent');
const byCommand: Readonly<Record<string, JsonType>> = {
  inspect: types.Inspection,
  drill: types.Drill,
  deploy: types.LabEvent,
  events: types.LabEvent,
};

/** The paths in a value that the type does not allow. */
function misfits(value: unknown, type: JsonType | undefined, path: string): string[] {
  if (type === undefined) return [path];
  if (Array.isArray(value))
    return type.items === undefined ? [path] : value.flatMap((item) => misfits(item, type.items, `${path}[]`));
  if (typeof value !== 'object' || value === null)
    return type.plain.includes(typeof value) || type.plain.includes(JSON.stringify(value)) ? [] : [path];
  if ((type.keys ?? type.values) === undefined) return [path];
  return Object.entries(value).flatMap(([key, part]) =>
    misfits(part, type.keys?.find(({ name }) => name === key)?.type ?? type.values, `${path}.${key}`),
  );
}

it.each(ofAllReleases<Printed>('printed').filter(({ command }) => command in byCommand))(
  'can print what $command printed for $recipe in $release',
  ({ command, output }) => {
    expect([output].flat().flatMap((one) => misfits(one, byCommand[command], ''))).toEqual([]);
  },
);

it('would notice a key that is gone, another type, and a word that is gone', () => {
  const output = { gone: null, name: 1, nodes: [{ state: 'asleep', cut: true }] };
  expect(misfits(output, types.Inspection, '')).toEqual(['.gone', '.name', '.nodes[].state']);
});
