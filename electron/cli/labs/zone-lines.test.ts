import { expect, it } from 'vitest';
import { buildVerdictInput } from '../../../test/fakes/shared/judged.ts';
import { threeVoters, withNodes } from '../../../test/fakes/shared/states.ts';
import { formatZones } from './zone-lines.ts';

const plain = buildVerdictInput([threeVoters()]);
const zoned = withNodes(plain, { 'node-1': { zone: 'east' }, 'node-2': { zone: 'east' }, 'node-3': { zone: 'west' } });

it('prints what the loss of each zone would do, and a better placement', () => {
  expect(formatZones(zoned)).toEqual([
    '',
    'ZONE  NODES          WITHOUT IT',
    'east  node-1 node-2  writes stop: OVN NB needs 2 of 3 votes',
    'west  node-3         clients can write',
    expect.stringMatching(/^Two zones are not enough/),
  ]);
});

it('prints nothing without zones, or during a challenge', () => {
  expect([formatZones(plain), formatZones({ ...zoned, concealed: true })]).toEqual([[], []]);
});
