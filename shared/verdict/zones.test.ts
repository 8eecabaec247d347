import { describe, expect, it } from 'vitest';
import { buildVerdictInput, withReplicaOverrides } from '../../test/fakes/shared/judged.ts';
import { cluster, dqlite, type VoterCondition } from '../../test/fakes/shared/replicas.ts';
import { byPacemaker, membership, twoBackups } from '../../test/fakes/shared/states.ts';
import type { DatabaseView } from '../model/database.ts';
import { advisePlacement } from './placement.ts';
import { computeVerdict } from './verdict.ts';

const voters = (count: number) => [cluster(Array.from({ length: count }, (): VoterCondition => 'up'))];

/** A lab with one node for each letter, which is its zone. A node with a dash has none. */
function place(zones: string, databases: readonly DatabaseView[] = voters(zones.length), dead: string[] = []) {
  const lab = buildVerdictInput(databases, dead);
  return { ...lab, nodes: lab.nodes.map((node, i) => (zones[i] === '-' ? node : { ...node, zone: zones.charAt(i) })) };
}

describe('the headline', () => {
  it.for([
    ['aab', 'Can lose any 1 node, but not a', ['b']],
    ['abc', 'Can lose any 1 node or any 1 zone', ['a', 'b', 'c']],
    ['aabb', 'Can lose any 1 node, but not a or b', []],
    ['aabbc', 'Can lose any 2 nodes or any 1 zone', ['a', 'b', 'c']],
    ['aaabc', 'Can lose any 2 nodes, but not a', ['b', 'c']],
    ['aaa', 'Can lose any 1 node, but not a', []],
    ['ab', 'Cannot lose a node', []],
    ['---', 'Can lose any 1 node', undefined],
  ] as const)('of voters in the zones %s is "%s"', ([zones, text, expendableZones]) => {
    const verdict = computeVerdict(place(zones), 0);
    expect([verdict.text, verdict.expendableZones]).toEqual([text, expendableZones]);
  });

  it('counts the votes of a zone, not its nodes', () => {
    const roles = ['voter', 'voter', 'voter', 'stand-by', 'stand-by', 'spare'];
    const lab = place('aabbcc', [dqlite(['up', 'up', 'up', 'up', 'up', 'up'], true, roles)]);
    expect(computeVerdict(lab, 0)).toMatchObject({ expendableZones: ['b', 'c'], detail: '2 of 3 votes are in a' });
  });

  it('counts neither on a zone that is down, nor blames the placement for it', () => {
    const lab = place('aabbc', [cluster(['up', 'up', 'up', 'up', 'silent'])], ['node-5']);
    expect(computeVerdict(lab, 0)).toMatchObject({ text: 'Can lose any 1 node, but not a or b', expendableZones: [] });
    expect(advisePlacement(lab)).toBeNull();
  });

  it('needs the zone of a primary that is promoted by hand, and that of the majority of a failover manager', () => {
    expect(computeVerdict(place('abb', [twoBackups()]), 0).expendableZones).toEqual(['b']);
    expect(computeVerdict(place('aab', [twoBackups(byPacemaker), membership()]), 0).expendableZones).toEqual(['b']);
  });
});

describe('the advice on placement', () => {
  it.for([
    ['aab', /^Two zones are not enough.*three zones with 1 vote each\.$/],
    ['aabb', /^Two zones are not enough.*three zones with 2, 2 and 1 votes\.$/],
    ['aabc', /^To survive the loss of any zone, use three zones with 2, 2 and 1 votes\.$/],
    ['aaabc', /move 1 vote from a to b\.$/],
    ['aaaaabc', /move 2 votes from a to b and c\.$/],
  ] as const)('for voters in the zones %s', ([zones, advice]) => {
    expect(advisePlacement(place(zones))?.advice).toMatch(advice);
  });

  it('names only moves after which any zone can be lost, for all placements of up to 7 voters in 4 zones', () => {
    const counts = [0, 1, 2, 3, 4, 5];
    const placements = counts
      .flatMap((a) => counts.flatMap((b) => counts.flatMap((c) => [0, 1].map((d) => [a, b, c, d]))))
      .map((sizes) => sizes.map((size, i) => 'abcd'.charAt(i).repeat(size)).join(''))
      .filter(({ length }) => length >= 3 && length <= 7);
    const advised = placements.flatMap((zones) => {
      const { zone = '', receivingZones = [] } = advisePlacement(place(zones)) ?? {};
      return receivingZones.length === 0 ? [] : [receivingZones.reduce((moved, to) => moved.replace(zone, to), zones)];
    });
    expect(advised.length).toBeGreaterThan(20);
    expect(advised.filter((zones) => !computeVerdict(place(zones), 0).text.endsWith('any 1 zone'))).toEqual([]);
  });

  it('says what a database with a primary lacks', () => {
    const passedOver = withReplicaOverrides(twoBackups(byPacemaker), { 'node-3': { passedOver: 'It is banned' } });
    const labs = [place('aaa', [twoBackups()]), place('aab', [twoBackups()]), place('aab', [passedOver])];
    expect(labs.map((lab) => advisePlacement(lab)?.advice)).toEqual([
      expect.stringContaining('put a backup in another zone'),
      expect.stringContaining('You would promote node-3'),
      expect.stringContaining('allow the promotion of node-3'),
    ]);
  });

  it('is hidden during a challenge', () => {
    expect(advisePlacement({ ...place('aab'), concealed: true })).toBeNull();
  });
});
