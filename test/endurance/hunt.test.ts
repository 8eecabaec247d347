import { describe, test } from 'vitest';
import { formatTestCaseResult } from '../../electron/cli/recipes/test-lines.ts';
import { incusDialect, lxdDialect } from '../../electron/products/lxd/dialect.ts';
import type { FaultStep, Trouble, NodeSelector } from '../../electron/core/recipes/troubles/trouble.ts';
import { troubleCases } from '../../electron/features/trials/recipe-test/cases/troubles.ts';
import { getWorstCheckResult } from '../../electron/features/trials/recipe-test/report.ts';
import { sampleChoices, sampleSeed, shuffleBySeed } from '../runner/sample.ts';
import { caseOptions, expectNoFailure, useCaseRunner } from '../troubles/live-cases.ts';
import { getRecipeSubject } from '../troubles/subjects.ts';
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

const roles = ['leader', 'follower', 'other'] as const;

/**
 * A pair has no known warning to wait for, and some probes only run every 20 s. So it waits on a node that still runs.
 */
function withTimeToNotice(moves: readonly FaultStep[]): readonly FaultStep[] {
  const lost = moves.flatMap((move) => ('act' in move || 'remedy' in move ? move.on : []));
  const isLost = (role: NodeSelector) =>
    lost.some((on) => on === role || on === 'all' || (on === 'followers' && role !== 'leader'));
  const running = roles.find((role) => !isLost(role));
  return running === undefined ? moves : [...moves, { on: running, run: 'sleep 20' }];
}

const nameOf = (troubles: readonly Trouble[]) => troubles.map(({ name }) => name).join(' + ');
const draw = (cases: readonly (readonly Trouble[])[]) => shuffleBySeed(cases, seed, nameOf).slice(0, Number(count));

describe.each(sampleChoices('hunt', labs, JSON.stringify))(`%s %j, seed ${seed}`, (recipe, settings, variations) => {
  const subject = getRecipeSubject(recipe);
  const run = useCaseRunner(subject);
  const fits = (trouble: Trouble) =>
    trouble.nodes == null && Object.entries(trouble.settings ?? {}).every(([key, value]) => settings[key] === value);
  const all = [...subject.troubles.filter(fits), ...variations];
  const pairs = all.flatMap((first) => all.filter((second) => second !== first).map((second) => [first, second]));
  const victims: readonly NodeSelector[] = 'address' in settings ? [...roles, 'entry'] : roles;

  for (const troubles of [...draw(variations.map((one) => [one])), ...draw(pairs)]) {
    const combined = sampleChoices(nameOf(troubles), victims).map((kill): Trouble => ({
      ...variation(
        `${nameOf(troubles)}, without the ${kill}`,
        ...withTimeToNotice(troubles.flatMap(({ stage }) => stage)),
      ),
      settings,
      slowdown: Math.max(...troubles.map(({ slowdown = 1 }) => slowdown)),
      sequel: [{ kill }],
    }));
    for (const one of troubleCases(combined))
      test(one.title, caseOptions, async ({ skip }) => {
        const { ended, moments } = await run(one);
        const report = formatTestCaseResult(ended).join('\n');
        // The first trouble can make a move of the second one fail. Each trouble alone is staged by its own case.
        const isUnstaged = ended.result === 'skipped' || (troubles.length > 1 && moments.at(-1)?.kind === 'healthy');
        skip(isUnstaged, `it cannot be staged: ${report}`);
        const checks = ended.checks.filter(({ what }) => !what.startsWith('law 3'));
        expectNoFailure({ ...ended, checks, result: getWorstCheckResult(checks) });
        skip(ended.result === 'failed', `no node was killed, since the verdict is too careful: ${report}`);
      });
  }
});
