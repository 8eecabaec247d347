import { describe, test } from 'vitest';
import { incusDialect, lxdDialect } from '../../electron/products/lxd/dialect.ts';
import type { Move, Trouble, Who } from '../../electron/recipes/troubles/trouble.ts';
import { troubleCases } from '../../electron/trials/recipe-test/cases/troubles.ts';
import { worstOf } from '../../electron/trials/recipe-test/report.ts';
import { sampled, sampleSeed, shuffled } from '../sample.ts';
import { caseOptions, expectNoFailure, useCaseRunner } from '../troubles/live-cases.ts';
import { subjectNamed } from '../troubles/subjects.ts';
import { variation } from '../troubles/variations/common.ts';
import { lxdVariations } from '../troubles/variations/lxd.ts';
import { activeBackupVariations, microovnVariations, raftVariations } from '../troubles/variations/ovn.ts';
import { addressVariations, pacemakerVariations } from '../troubles/variations/pacemaker.ts';
import { postgresVariations } from '../troubles/variations/postgres.ts';

// Looks for verdicts that promise too much. For each kind of lab, it draws `HUNT_COUNT` variations and as many pairs
// of troubles by `HUNT_SEED`, and kills each node that the verdict allows to lose.
const { HUNT_SEED: seed = sampleSeed ?? new Date().toISOString().slice(0, 10), HUNT_COUNT: count = '1' } = process.env;

const labs: readonly (readonly [string, NonNullable<Trouble['settings']>, readonly Trouble[]])[] = [
  ['ovn-raft', {}, raftVariations],
  ['ovn-raft', { transport: 'ssl' }, raftVariations],
  ['microovn', {}, microovnVariations],
  ['ovn-active-backup', {}, activeBackupVariations],
  ['ovn-pacemaker', {}, [...pacemakerVariations, ...addressVariations]],
  ['ovn-pacemaker', { address: 'haproxy', manage_northd: true }, pacemakerVariations],
  ['lxd', {}, lxdVariations(lxdDialect)],
  ['incus', {}, lxdVariations(incusDialect)],
  ['postgres', {}, postgresVariations],
  ['postgres', { synchronous: true }, postgresVariations],
];

/** A pair has no known warning to wait for, and some probes only run every 20 s. */
const timeToNotice: Move = { on: 'other', run: 'sleep 20' };

const nameOf = (troubles: readonly Trouble[]) => troubles.map(({ name }) => name).join(' + ');
const draw = (cases: readonly (readonly Trouble[])[]) => shuffled(cases, seed, nameOf).slice(0, Number(count));

describe.each(sampled('hunt', labs, JSON.stringify))(`%s %j, seed ${seed}`, (recipe, settings, variations) => {
  const subject = subjectNamed(recipe);
  const run = useCaseRunner(subject);
  const fits = (trouble: Trouble) =>
    trouble.nodes == null && Object.entries(trouble.settings ?? {}).every(([key, value]) => settings[key] === value);
  const all = [...subject.troubles.filter(fits), ...variations];
  const pairs = all.flatMap((first) => all.filter((second) => second !== first).map((second) => [first, second]));
  const victims: readonly Who[] = [
    'leader',
    'follower',
    'other',
    ...('address' in settings ? (['entry'] as const) : []),
  ];

  for (const troubles of [...draw(variations.map((one) => [one])), ...draw(pairs)]) {
    const combined = sampled(nameOf(troubles), victims).map((kill): Trouble => ({
      ...variation(`${nameOf(troubles)}, without the ${kill}`, ...troubles.flatMap(({ stage }) => stage), timeToNotice),
      settings,
      slowdown: Math.max(...troubles.map(({ slowdown = 1 }) => slowdown)),
      sequel: [{ kill }],
    }));
    for (const one of troubleCases(combined))
      test(one.title, caseOptions, async ({ skip }) => {
        const { ended, moments } = await run(one);
        skip(troubles.length > 1 && moments.at(-1)?.is === 'healthy', 'the two cannot be staged together');
        // A verdict that is too careful is no finding of the hunt.
        const checks = ended.checks.filter(({ what }) => !what.startsWith('law 3'));
        expectNoFailure({ ...ended, checks, result: worstOf(checks) });
      });
  }
});
