import fc from 'fast-check';
import { expect, it } from 'vitest';
import { buildViewWithLinkFaults } from '../../test/fakes/shared/linked.ts';
import { activeBackup, cluster } from '../../test/fakes/shared/replicas.ts';
import { evaluateRequirements, listWriteRequirements } from './can-write.ts';
import { countFailuresToBreakQuorum, findLargestSurvivingGroup } from './voter-groups.ts';
import type { LabView } from '../model/lab.ts';
import type { LinkState } from '../model/link.ts';
import { computeVerdict } from './verdict.ts';

const ports = { peers: 6643, clients: 6641 };
const nameOf = (at: number) => `node-${at + 1}`;
const range = (length: number) => Array.from({ length }, (_, at) => at);
const subsets = (size: number) => range(2 ** size).map((bits) => range(size).filter((at) => (bits >> at) % 2 === 1));

interface Case {
  readonly size: number;
  readonly cuts: readonly { readonly from: number; readonly to: number; readonly port: number | null }[];
}

/** Cuts of single directions. @param kinds their ports, null for all */
const cases = (...kinds: readonly (number | null)[]): fc.Arbitrary<Case> =>
  fc.integer({ min: 2, max: 7 }).chain((size) => {
    const cut = fc.record({ from: fc.nat(size - 1), to: fc.nat(size - 1), port: fc.constantFrom(...kinds) });
    return fc.record({
      size: fc.constant(size),
      cuts: fc.array(
        cut.filter(({ from, to }) => from !== to),
        { maxLength: 2 * size },
      ),
    });
  });

const linksOf = ({ cuts }: Case): readonly LinkState[] =>
  cuts.map(({ from, to, port }) => ({
    from: nameOf(from),
    to: nameOf(to),
    delayMs: 0,
    loss: 100,
    ...(port === null ? {} : { port }),
  }));

const talk = ({ cuts }: Case, a: number, b: number, port: number) =>
  !cuts.some((cut) => (cut.port ?? port) === port && [cut.from, cut.to].toSorted().join() === [a, b].toSorted().join());

/**
 * Whether a client on another node that is left reaches a server. If no cut keeps any away, it does not matter which
 * are left.
 */
function isReached(given: Case, server: number, left: readonly number[], port: number): boolean {
  const clients = range(given.size).filter((at) => at !== server);
  const reaching = clients.filter((at) => talk(given, at, server, port));
  return reaching.length === clients.length || reaching.some((at) => left.includes(at));
}

/** Plays Raft through, with node-1 as the leader and a write before the failure. It shares no code with `canWrite`. */
function raftSurvives(given: Case, lost: readonly number[]): boolean {
  const all = range(given.size);
  const left = all.filter((at) => !lost.includes(at));
  const hasWrite = (at: number) => talk(given, 0, at, ports.peers);
  const wins = (candidate: number, voters: readonly number[]) =>
    2 *
      voters.filter((at) => talk(given, candidate, at, ports.peers) && (hasWrite(candidate) || !hasWrite(at))).length >
    given.size;
  if (!wins(0, all) || !isReached(given, 0, all, ports.clients)) return false;
  const winners = left.includes(0) && wins(0, left) ? [0] : left.filter((at) => wins(at, left));
  return winners.length > 0 && winners.every((at) => isReached(given, at, left, ports.clients));
}

/** @param isExact otherwise the verdict only must not promise too much */
function compare(lab: LabView, size: number, survives: (lost: readonly number[]) => boolean, isExact = true): number {
  const needs = listWriteRequirements(lab);
  const refused = subsets(size).filter((lost) => !evaluateRequirements(needs, lost.map(nameOf)).canWrite);
  const fatal = subsets(size).filter((lost) => !survives(lost));
  const [said, real] = [new Set(refused.map(String)), new Set(fatal.map(String))];
  expect(
    [...real].filter((lost) => !said.has(lost)),
    'promised, but fatal',
  ).toEqual([]);
  if (isExact)
    expect(
      [...said].filter((lost) => !real.has(lost)),
      'refused, but harmless',
    ).toEqual([]);
  const { margin } = computeVerdict(lab, 0);
  expect(margin).toBe(Math.max(0, Math.min(...refused.map(({ length }) => length)) - 1));
  return margin;
}

function compareRaft(given: Case, isExact: boolean): number {
  const lab = buildViewWithLinkFaults([cluster(Array(given.size).fill('up'), true, { ports })], linksOf(given));
  return compare(lab, given.size, (lost) => raftSurvives(given, lost), isExact);
}

it('agrees with playing through an election after the loss of every set of voters', () => {
  const margins = new Set<number>();
  fc.assert(
    fc.property(cases(null, 22), (given) => void margins.add(compareRaft(given, true))),
    { numRuns: 150, examples: [[{ size: 5, cuts: [] }], [{ size: 3, cuts: [] }]] },
  );
  expect([...margins]).toEqual(expect.arrayContaining([0, 1, 2]));
});

const replacedWhileRunning: Case = {
  size: 6,
  cuts: [{ from: 0, to: 4, port: null }, ...[0, 1, 4].map((from) => ({ from, to: 2, port: ports.clients }))],
};

it('promises nothing false when the ports of servers and clients are cut in any mixture', () => {
  fc.assert(
    fc.property(cases(null, ports.peers, ports.clients), (given) => void compareRaft(given, false)),
    { numRuns: 150, examples: [[replacedWhileRunning]] },
  );
});

it('agrees with playing through the loss of every set of standbys', () => {
  const agrees = (given: Case, count: number) => {
    const copies = activeBackup(['active', ...Array<'backup'>(given.size - 1).fill('backup')], 1, {
      ports: { peers: 5432, clients: 5432 },
      needsFollowers: { count },
    });
    compare(buildViewWithLinkFaults([copies], linksOf(given)), given.size, (lost) => {
      const left = range(given.size).filter((at) => !lost.includes(at));
      const confirming = left.filter((at) => at > 0 && talk(given, 0, at, 5432));
      return left.includes(0) && confirming.length >= count && isReached(given, 0, left, 5432);
    });
  };
  fc.assert(fc.property(cases(null, 5432, 22), fc.nat(2), agrees), { numRuns: 100 });
});

const groupsOf = (size: number, isCut: (a: number, b: number) => boolean) =>
  range(size).map((a) => ({
    centre: nameOf(a),
    nodes: range(size)
      .filter((b) => a === b || !isCut(a, b))
      .map(nameOf),
  }));

it('finds the smallest fatal set for nine voters', () => {
  const agrees = (pairs: readonly (readonly [number, number])[]) => {
    const groups = groupsOf(9, (a, b) => pairs.some((pair) => pair.includes(a) && pair.includes(b)));
    const fatal = subsets(9).filter((lost) => findLargestSurvivingGroup(groups, lost.map(nameOf)).length < 5);
    expect(countFailuresToBreakQuorum(groups, 5)).toBe(Math.min(...fatal.map(({ length }) => length)));
  };
  fc.assert(fc.property(fc.array(fc.tuple(fc.nat(8), fc.nat(8)), { maxLength: 30, size: 'max' }), agrees), {
    numRuns: 40,
  });
});

it('ends its search for 50 voters, with a number that is not too large', () => {
  expect(
    countFailuresToBreakQuorum(
      groupsOf(50, (a, b) => a + b === 1),
      26,
    ),
  ).toBe(25);
  const ring = groupsOf(50, (a, b) => Math.min(Math.abs(a - b), 50 - Math.abs(a - b)) > 18);
  const fewest = countFailuresToBreakQuorum(ring, 26);
  const everyThird = range(17).map((at) => nameOf(3 * at));
  expect(findLargestSurvivingGroup(ring, everyThird).length).toBeLessThan(26);
  expect(fewest).toBeGreaterThanOrEqual(12);
  expect(fewest).toBeLessThanOrEqual(everyThird.length);
});
