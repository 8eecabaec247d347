import fc from 'fast-check';
import { expect, it } from 'vitest';
import { buildVerdictInput, notReplicating, withReplicaOverrides } from '../../test/fakes/shared/judged.ts';
import { activeBackup, cluster } from '../../test/fakes/shared/replicas.ts';
import { evaluateRequirements, listWriteRequirements } from './can-write.ts';
import type { VerdictInput } from './verdict-types.ts';
import { computeVerdict } from './verdict.ts';

const mostly = <T>(usual: T, ...rare: readonly T[]) =>
  fc.constantFrom(...Array<T>(rare.length * 3).fill(usual), ...rare);

/** A group of voters, a primary on node-1 with its backups, and a part. */
const labs = fc.record({
  nodes: fc.array(
    fc.record({
      vote: mostly<'up' | 'silent' | 'refuses'>('up', 'silent', 'refuses'),
      copy: mostly<'ready' | 'silent' | 'stale' | 'passed over'>('ready', 'silent', 'stale', 'passed over'),
      hasPart: mostly(true, false),
    }),
    { minLength: 2, maxLength: 6 },
  ),
  withoutQuorum: fc.constantFrom(undefined, 'continues' as const, 'freezes' as const),
  promotion: mostly<'checked' | 'blind' | 'by hand'>('checked', 'blind', 'by hand'),
  confirmations: mostly(0, 1, 2),
  fatal: fc.option(fc.uniqueArray(fc.nat(5), { minLength: 1, maxLength: 3 }), { freq: 2 }),
  choice: fc.option(fc.integer({ min: 1, max: 5 }), { freq: 2 }),
});
type Case = typeof labs extends fc.Arbitrary<infer T> ? T : never;

const nameOf = (at: number) => `node-${at + 1}`;
const choiceOf = ({ choice, nodes }: Case) =>
  choice !== null && ['ready', 'stale'].includes(nodes[choice]?.copy ?? '') ? choice : null;

function build(given: Case): VerdictInput {
  const { nodes, withoutQuorum, promotion, confirmations, fatal } = given;
  const choice = choiceOf(given);
  const changes = (change: (node: Case['nodes'][number], at: number) => object) =>
    Object.fromEntries(nodes.map((node, at) => [nameOf(at), change(node, at)]));
  const voters = cluster(
    nodes.map(({ vote }) => (vote === 'silent' ? 'silent' : 'up')),
    true,
    {
      id: 'votes',
      ...(withoutQuorum === undefined ? {} : { withoutQuorum }),
    },
  );
  const copies = activeBackup(
    nodes.map(({ copy }, at) => (at === 0 ? 'active' : copy === 'silent' ? 'silent' : 'backup')),
    1,
    {
      ...(promotion === 'by hand' ? {} : { promotedBy: 'The manager' }),
      ...(promotion === 'checked' ? { promotesInSync: true } : {}),
      needsFollowers: { count: confirmations },
      parts: [{ name: 'part', nodes: nodes.flatMap(({ hasPart }, at) => (hasPart ? nameOf(at) : [])) }],
      predictions: [
        ...(choice === null ? [] : [{ without: ['node-1'], active: nameOf(choice) }]),
        ...(fatal === null ? [] : [{ without: fatal.map((at) => nameOf(at % nodes.length)), fails: 'It says so' }]),
      ],
    },
  );
  return buildVerdictInput([
    withReplicaOverrides(
      voters,
      changes(({ vote }) => (vote === 'refuses' ? { refusesClients: 'It refuses' } : {})),
    ),
    withReplicaOverrides(
      copies,
      changes(({ copy }, at) => {
        if (at === 0) return {};
        return copy === 'stale' ? notReplicating : copy === 'passed over' ? { passedOver: 'It is passed over' } : {};
      }),
    ),
  ]);
}

/** Plays the failure through, with every winner of an election or a promotion. It shares no code with `canWrite`. */
function survives(given: Case, lost: readonly number[]): boolean {
  const { nodes, withoutQuorum, promotion, confirmations, fatal } = given;
  const left = nodes.map((node, at) => ({ ...node, at })).filter(({ at }) => !lost.includes(at));
  if (!left.some(({ hasPart }) => hasPart) || fatal?.every((at) => lost.includes(at % nodes.length)) === true)
    return false;

  const leader = nodes.findIndex(({ vote }) => vote !== 'silent');
  const voters = left.filter(({ vote }) => vote !== 'silent');
  const hasQuorum = voters.length * 2 > nodes.length;
  if (leader < 0 || nodes[leader]?.vote === 'refuses') return false;
  if (withoutQuorum === undefined ? !hasQuorum : withoutQuorum === 'continues' && voters.length === 0) return false;
  if (lost.includes(leader) && voters.some(({ vote }) => vote === 'refuses')) return false;

  const backups = left.filter(({ at }) => at > 0);
  const confirming = backups.filter(({ copy }) => copy === 'ready' || copy === 'passed over');
  if (!lost.includes(0)) return confirming.length >= confirmations;
  if (promotion === 'by hand' || (withoutQuorum === 'freezes' && !hasQuorum)) return false;
  const chosen = backups.filter(({ at }) => at === choiceOf(given));
  const eligible = backups.filter(({ copy }) => copy === 'ready' || (copy === 'stale' && promotion === 'blind'));
  const winners = chosen.length > 0 ? chosen : eligible;
  return winners.length > 0 && winners.every(({ copy }) => copy === 'ready') && confirming.length > confirmations;
}

it('agrees with playing through the loss of every set of nodes', () => {
  const margins = new Set<number>();
  const agrees = (given: Case) => {
    const lab = build(given);
    const all = given.nodes.map((_, at) => at);
    const sets = Array.from({ length: 2 ** all.length }, (_, bits) => all.filter((at) => (bits >> at) % 2 === 1));
    const needs = listWriteRequirements(lab);
    const fatal = sets.filter((lost) => !survives(given, lost));
    expect(sets.filter((lost) => !evaluateRequirements(needs, lost.map(nameOf)).canWrite)).toEqual(fatal);

    const works = survives(given, []);
    const { margin, expendable, mark } = computeVerdict(lab, 0);
    expect(margin).toBe(Math.max(0, Math.min(...fatal.map(({ length }) => length)) - 1));
    expect(expendable).toEqual(all.filter((at) => works && survives(given, [at])).map(nameOf));
    expect(works || mark !== 'ok').toBe(true);
    margins.add(margin);
  };
  const whole = { vote: 'up', copy: 'ready', hasPart: true } as const;
  const five: Case = {
    nodes: Array(5).fill(whole),
    withoutQuorum: undefined,
    promotion: 'blind',
    confirmations: 0,
    fatal: null,
    choice: null,
  };
  fc.assert(fc.property(labs, agrees), { numRuns: 400, examples: [[five]] });
  expect([...margins]).toEqual(expect.arrayContaining([0, 1, 2]));
});
