import { describe, expect, test } from 'vitest';
import { formatTestCaseResult } from '../../electron/cli/recipes/test-lines.ts';
import { incusDialect, lxdDialect } from '../../electron/products/lxd/dialect.ts';
import type { FaultStep, Trouble, NodeSelector } from '../../electron/core/recipes/troubles/trouble.ts';
import { troubleCases } from '../../electron/features/trials/recipe-test/cases/troubles.ts';
import { getWorstCheckResult, type CaseResult } from '../../electron/features/trials/recipe-test/report.ts';
import { sampleChoices, sampleSeed, shuffleBySeed } from '../runner/sample.ts';
import { drawUntilStaged, type Staging } from '../troubles/draw-until-staged.ts';
import { caseOptions, expectNoFailure, useCaseRunner } from '../troubles/live-cases.ts';
import { getRecipeSubject } from '../troubles/subjects.ts';
import { variation } from '../troubles/variations/common.ts';
import { lxdVariations } from '../troubles/variations/lxd.ts';
import { activeBackupVariations, microovnVariations, raftVariations } from '../troubles/variations/ovn.ts';
import { addressVariations, pacemakerVariations } from '../troubles/variations/pacemaker.ts';
import { postgresVariations } from '../troubles/variations/postgres.ts';

// Looks for verdicts that promise too much. For each kind of lab, it draws `HUNT_COUNT` variations and as many pairs
// of troubles by `HUNT_SEED`, and kills each node that the verdict allows to lose. If a draw cannot be
// staged, it draws again.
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

const maxDraws = 5;
const huntOptions = { ...caseOptions, timeout: maxDraws * caseOptions.timeout };

/** Returns the draws of each test: its own, and then reserves, which begin with those that no test has. */
function listDraws(cases: readonly (readonly Trouble[])[]) {
  const shuffled = shuffleBySeed(cases, seed, nameOf);
  const own = shuffled.slice(0, Number(count));
  const spare = shuffled.slice(own.length);
  return own.map((first, index) => {
    const reserves = [...spare.filter((_, place) => place % own.length === index), ...own];
    return [...new Set([first, ...reserves])].slice(0, maxDraws);
  });
}

describe.each(sampleChoices('hunt', labs, JSON.stringify))(`%s %j, seed ${seed}`, (recipe, settings, variations) => {
  const subject = getRecipeSubject(recipe);
  const run = useCaseRunner(subject);
  const fits = (trouble: Trouble) =>
    trouble.nodes == null && Object.entries(trouble.settings ?? {}).every(([key, value]) => settings[key] === value);
  const all = [...subject.troubles.filter(fits), ...variations];
  const pairs = all.flatMap((first) => all.filter((second) => second !== first).map((second) => [first, second]));
  const victims: readonly NodeSelector[] = 'address' in settings ? [...roles, 'entry'] : roles;

  async function stage(troubles: readonly Trouble[], kill: NodeSelector): Promise<Staging<CaseResult>> {
    const combined: Trouble = {
      ...variation(
        `${nameOf(troubles)}, without the ${kill}`,
        ...withTimeToNotice(troubles.flatMap((one) => one.stage)),
      ),
      settings,
      slowdown: Math.max(...troubles.map(({ slowdown = 1 }) => slowdown)),
      sequel: [{ kill }],
    };
    console.info(`Drawn: ${combined.name}`);
    const { ended, moments } = await run(troubleCases([combined])[0] ?? expect.fail('The trouble has no case.'));
    // The first trouble can make a move of the second one fail. Each trouble alone is staged by its own case.
    const isUnstaged = ended.result === 'skipped' || (troubles.length > 1 && moments.at(-1)?.kind === 'healthy');
    return isUnstaged
      ? { whyUnstaged: `${combined.name}:\n${formatTestCaseResult(ended).join('\n')}` }
      : { outcome: ended };
  }

  for (const [kind, cases] of Object.entries({ variation: variations.map((one) => [one]), pair: pairs }))
    for (const [index, draws] of listDraws(cases).entries())
      for (const kill of sampleChoices(nameOf(draws[0] ?? []), victims))
        test(`${kind} ${index + 1}, without the ${kill}`, huntOptions, async ({ skip }) => {
          const ended = await drawUntilStaged(draws, (troubles) => stage(troubles, kill));
          const checks = ended.checks.filter(({ what }) => !what.startsWith('law 3'));
          expectNoFailure({ ...ended, checks, result: getWorstCheckResult(checks) });
          const report = formatTestCaseResult(ended).join('\n');
          skip(ended.result === 'failed', `no node was killed, since the verdict is too careful: ${report}`);
        });
});
