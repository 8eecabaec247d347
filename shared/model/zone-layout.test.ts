import { expect, it } from 'vitest';
import { chooseDefaultZone } from './zone-layout.ts';

const request = { zones: ['east', 'east', 'west'] };
const nodes = request.zones.map((zone, index) => ({ name: `node-${index + 1}`, zone }));

it('puts a new node into the smallest zone', () => {
  expect(chooseDefaultZone(request, nodes, 'node-4')).toBe('west');
});

it('brings back a zone that has lost its only node', () => {
  expect(chooseDefaultZone(request, nodes.slice(0, 2), 'node-3')).toBe('west');
});

it('chooses none in a lab whose zones were all set by hand', () => {
  expect(chooseDefaultZone({}, nodes, 'node-4')).toBe('default');
});
