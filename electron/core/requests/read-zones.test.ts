import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { RequestInput } from '../../../shared/model/request.ts';
import { formatZones } from '../../../shared/model/zone-layout.ts';
import { recipes } from '../../products/index.ts';
import { checkLabFile, readLabFile } from './lab-file.ts';
import { readRequest } from './request.ts';
import { formatLabFile } from './write-lab-file.ts';

const context = { recipes, takenNames: [] };
const read = (input: Partial<RequestInput> | null) => readRequest({ recipe: 'ovn-pacemaker', ...input }, context);

it.each([['west=3,east=1'], [' west = 3, east=1,'], ['west,west,west,east'], [{ west: 3, east: '1' }]])(
  'gives the nodes the zones %j in order, and derives their number',
  (zones) => expect(read({ zones })).toMatchObject({ nodes: 4, zones: ['west', 'west', 'west', 'east'] }),
);

it('stores nothing for a lab without zones', () => {
  expect(read({ zones: 'default=3' })).toStrictEqual(read({ nodes: 3 }));
  expect(read({ then: [{ do: 'add-member' }] }).then).toStrictEqual([{ do: 'add-member', with: {} }]);
});

it.each<[Partial<RequestInput>, string]>([
  [{ zones: '' }, 'No zone is named.'],
  [{ zones: 'a,,b' }, 'Entry 2 of the zones has no name.'],
  [{ zones: ',a,b' }, 'Entry 1 of the zones has no name.'],
  [{ zones: 'a,b,' }, 'Entry 3 of the zones has no name.'],
  [{ zones: 'a=1, ,b=2' }, 'Entry 2 of the zones has no name.'],
  [{ zones: ['a', '', 'b'] }, 'Entry 2 of the zones has no name.'],
  [{ zones: 'east=2,west=1', nodes: 5 }, 'The zones have 3 nodes, but `nodes` is 5.'],
  [{ zones: 'east=2,east=1' }, 'The zone east is named twice.'],
  [{ zones: 'east=2,west' }, 'The zone west has no number of nodes.'],
  [{ zones: 'east=0' }, 'not "0"'],
  [{ zones: 'east=1.5' }, 'not "1.5"'],
  [{ zones: 'east=99999999999' }, 'must have 1 to'],
  [{ zones: 'east=5,west=5' }, 'The zones have 10 nodes'],
  [{ zones: '3' }, 'it must begin with a letter'],
  [{ zones: 'east:2' }, 'use only letters'],
  [{ zones: 'node-7=3' }, 'it is the name of a node'],
  [{ zones: 'balancer=3' }, 'it is the name of a node'],
  [{ zones: 'primary=2,dr=1' }, 'it is the name of a role'],
  [{ zones: 'leader-nb=3' }, 'it is the name of a role'],
  [{ then: [{ do: 'add-member', with: { zone: 'all' } }] }, 'it stands for all nodes'],
])('refuses %j', (input, message) => expect(() => read(input)).toThrow(message));

it('reports the line of invalid zones in a lab file', () => {
  expect(checkLabFile(readLabFile('recipe: lxd\nzones: { east: 0 }\n'), context)).toMatchObject([
    { field: 'zones', at: { line: 2 } },
  ]);
});

it('reads back every placement that it writes, as an option and as a file', () => {
  const placements = fc.array(fc.constantFrom('east', 'no', 'null', 'constructor', 'default'), {
    minLength: 2,
    maxLength: 6,
  });
  const check = (otherZones: string[]) => {
    const zones = ['Rack_1', ...otherZones];
    expect(read({ zones: formatZones(zones) }).zones).toEqual(zones);
    expect(read(readLabFile(formatLabFile({ recipe: 'lxd', zones })).input).zones).toEqual(zones);
  };
  fc.assert(fc.property(placements, check), { seed: 1 });
});
