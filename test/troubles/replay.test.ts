import { readdirSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { formatInspection } from '../../electron/cli/labs/inspect.ts';
import { buildLabInspection } from '../../electron/cli/labs/inspection.ts';
import { addHintsFromWarning, buildInitialHints } from '../../electron/features/challenges/diagnose.ts';
import type { Trouble } from '../../electron/core/recipes/troubles/trouble.ts';
import { getIdleHeadline } from '../../electron/features/trials/checks/prediction.ts';
import { areWritesWorking } from '../../electron/features/trials/checks/writes-work.ts';
import { RoleAssignment } from '../../electron/features/trials/scripted/role-assignment.ts';
import { describeMissedTrouble } from '../../electron/features/trials/recipe-test/troubles/judge-initial-poll.ts';
import { formatWarningLines, findMatchingWarnings } from '../../electron/features/trials/scripted/judge-warnings.ts';
import {
  judgeClaims,
  judgeTroubleView,
  judgeWrites,
} from '../../electron/features/trials/recipe-test/troubles/laws.ts';
import { listOfferedRepairs } from '../../electron/features/trials/scripted/simulated-user.ts';
import { analyseFaults } from '../../shared/incident/faults.ts';
import { getWriteEffect } from '../../shared/incident/write-effect.ts';
import { canWrite } from '../../shared/verdict/can-write.ts';
import { formatRemedyCommand } from '../../shared/verdict/remedy.ts';
import { summariseVerdict } from '../../shared/verdict/summary.ts';
import { quorateRecipes } from '../fakes/quorate-recipes.ts';
import { hasRecording, describeRecordingRenewal, readRecording, recordingsFolder } from './recording.ts';
import { replayView, replayWrites } from './replay.ts';
import { listSiblingsWithTrouble, getRecipeSubject, type RecipeSubject } from './subjects.ts';
import { isInformationalWarning } from '../../shared/verdict/health.ts';

// Every expectation comes from the trouble, or from what the real client got.

function replay({ recipe, recipeUnderTest }: RecipeSubject, trouble: Trouble) {
  const moments = readRecording(recipeUnderTest.name, trouble.name).map((moment) => ({
    ...moment,
    view: replayView(recipe, moment.observed),
  }));
  const [healthy, staged, initialPoll] = moments;
  if (healthy?.kind !== 'healthy' || staged?.kind !== 'staged' || initialPoll?.kind !== 'initial poll')
    expect.fail(`The recording is incomplete. ${describeRecordingRenewal(recipeUnderTest.name)}`);
  const cast = new RoleAssignment(healthy.view, healthy);
  return {
    info: recipe.info,
    tested: recipeUnderTest,
    trouble,
    cast,
    moments,
    about: trouble.says?.about === undefined ? [] : cast.requireNodes(trouble.says.about),
    healthy: healthy.view,
    view: staged.view,
    initialPoll: initialPoll.view,
    writes: replayWrites(staged.writes),
  };
}

type Replayed = ReturnType<typeof replay>;

function expectVerdictAndWarnings(replayed: Replayed) {
  const { healthy, view, initialPoll, moments, writes, tested, trouble, cast, about } = replayed;
  expect(summariseVerdict(healthy).healthy, 'the lab is healthy before the trouble').toBe(true);
  // A client that has sent nothing would confirm any outage.
  const minimumWrites = getWriteEffect(view) === 'possible' || getWriteEffect(view) === 'split' ? 1 : 3;
  expect(writes.history.writes.length, 'the writes that the client has tried').toBeGreaterThanOrEqual(minimumWrites);
  const checks = [
    ...judgeTroubleView(view, tested, trouble, cast),
    ...[healthy, view, initialPoll].flatMap((one) => judgeClaims(one, trouble.invariants ?? [], cast)),
    judgeWrites(view, writes),
  ];
  const failures = checks
    .filter(({ result }) => result === 'failed')
    .map(({ what, claimed, happened }) => `${what}: expected ${claimed}, but got: ${happened}`);
  if (failures.length > 0) expect.fail([...failures, '', 'The warnings are:', ...formatWarningLines(view)].join('\n'));
  const isWarned =
    trouble.says !== null &&
    findMatchingWarnings(view, trouble.says, about).some((one) => !isInformationalWarning(one));
  if (isWarned) expect(getIdleHeadline(view).mark, 'the colour beside the warning of the trouble').not.toBe('ok');
  // A lab that repairs itself can do so during the initial poll. The next view then shows that.
  const next = moments[3];
  const later =
    trouble.mayHeal === true && (next?.kind !== 'repaired' || trouble.mend === undefined) ? next : undefined;
  const missed =
    describeMissedTrouble(initialPoll, view, about) && describeMissedTrouble(initialPoll, later?.view ?? view, about);
  expect(missed, 'an initial poll').toBeNull();
}

/** A recording that ends early would pass without its kills and repairs. */
function expectComplete({ moments, trouble, tested, view, initialPoll }: Replayed) {
  const isHarmed = [view, initialPoll].every((one) => !summariseVerdict(one).healthy);
  const hasWatchedKill = trouble.sequel?.some((step) => 'kill' in step && step.survives === true) === true;
  const needed = hasWatchedKill ? 'after kill' : trouble.sequel === undefined && isHarmed ? 'repaired' : 'initial poll';
  if (!moments.some(({ kind }) => kind === needed))
    expect.fail(`The recording lacks the moment "${needed}". ${describeRecordingRenewal(tested.name)}`);
}

function expectKills({ moments }: Replayed) {
  for (const moment of moments) {
    const { view } = moment;
    if (moment.kind === 'before kill') {
      const isExpendable = moment.nodes.every((node) => summariseVerdict(view).expendable.includes(node));
      expect([canWrite(view, moment.nodes).canWrite, isExpendable], `the promise about ${moment.nodes.join()}`).toEqual(
        [moment.hasSurvived, moment.hasSurvived],
      );
    } else if (moment.kind === 'after kill')
      expect(canWrite(view, []).canWrite, 'writes after the kill').toBe(moment.writes !== 'stop');
  }
}

/** Only the repairs after which the client has worked again are known to be good. */
function expectRepairs({ moments, healthy, info }: Replayed) {
  const followed: string[] = [];
  for (const moment of moments) {
    const { view } = moment;
    if (moment.kind === 'before repair') {
      const offered = listOfferedRepairs(view, info).map((remedy) => formatRemedyCommand(view.name, remedy));
      expect(
        offered.find((command) => !followed.includes(command)),
        'the next repair',
      ).toBe(moment.command);
      followed.push(moment.command);
    } else if (moment.kind === 'repaired') {
      expect(summariseVerdict(view), 'after the repair').toMatchObject({
        healthy: true,
        margin: summariseVerdict(healthy).margin,
      });
      expect(
        analyseFaults(view, []).faults.filter(
          ({ kind, warnings }) => kind !== 'warning' || !warnings.every(isInformationalWarning),
        ),
      ).toEqual([]);
    }
  }
}

function expectIncidentCard({ view, writes: { history, since, now }, trouble, cast, about }: Replayed) {
  const effect = getWriteEffect(view);
  if (trouble.expect === 'split') expect(effect).toBe('split');
  else if (effect !== 'split' && effect !== 'some')
    expect(
      effect === 'possible' ? 'writes work' : 'writes fail',
      'what the card says, against what the real client got',
    ).toBe(areWritesWorking(history, since, now) ? 'writes work' : 'writes fail');
  if (trouble.says === null || (trouble.mayHeal === true && summariseVerdict(view).healthy)) return;
  const { faults } = analyseFaults(view, []);
  const [only, ...others] = trouble.stage;
  if (only !== undefined && 'act' in only && others.length === 0 && effect !== 'split')
    expect(
      faults.map(({ kind, eventText }) => (kind === 'node' ? kind : eventText)),
      'a lost node is the only cause, and all warnings are its effects',
    ).toEqual(cast.requireNodes(only.on).map(() => 'node'));
  const said = findMatchingWarnings(view, trouble.says, about);
  const broken = about.length > 0 ? about : trouble.stage.flatMap(({ on }) => cast.requireNodes(on));
  const hasLinks = trouble.stage.some((move) => 'linkTo' in move || 'partition' in move);
  const hasLostNodes = view.nodes.some(({ state, cut }) => state !== 'running' || cut);
  const isStaged = faults.some(
    ({ kind, nodes, warnings }) =>
      nodes.some((node) => broken.includes(node)) ||
      warnings.some((cause) => said.includes(cause)) ||
      (kind === 'links' && hasLinks) ||
      (kind === 'node' && hasLostNodes),
  );
  expect(
    isStaged,
    `the card names the trouble as a cause: ${faults.map(({ eventText }) => eventText).join('; ')}`,
  ).toBe(true);
}

function expectHints({ view, moments, trouble, cast, info: { actions } }: Replayed) {
  const known = buildInitialHints(view, trouble, cast, actions);
  const { where, line, repair } =
    addHintsFromWarning(view, trouble, known, actions) ?? expect.fail('There are no hints.');
  expect(where).not.toMatch(/\$(leader|follower|other)/);
  expect(line).not.toBe(known.line);
  expect(line).toContain(trouble.says?.quote?.split('*')[0] ?? '');
  const first = moments.find((moment) => moment.kind === 'before repair');
  expect(repair.join('\n'), 'the last hint').toContain(trouble.mend === undefined ? first?.command : known.mend[0]);
}

function expectShortInspection({ initialPoll: view, info }: Replayed) {
  const inspection = buildLabInspection(view, [], { card: { ...info, image: 'unknown' } });
  const lines = formatInspection(inspection);
  const top = lines.slice(0, lines.indexOf(''));
  expect(top.flatMap((line) => line.match(/.{1,80}/g)).length, 'rows above the tables').toBeLessThanOrEqual(24);
  if (inspection.verdict.healthy) return;
  expect(top[2], 'the line after the headline').toMatch(/^(warning|cause): /);
  expect(lines.join()).not.toContain('To connect');
}

describe.each([...quorateRecipes.keys()])('%s', (name) => {
  const subject = getRecipeSubject(name);
  for (const trouble of subject.troubles) {
    const recorded = listSiblingsWithTrouble(name, trouble.name).filter((recipe) => hasRecording(recipe, trouble.name));
    if (recorded.length > 0 && !recorded.includes(name)) continue;
    test(`troubles/${trouble.name}`, () => {
      if (recorded.length === 0) expect.fail(`It has no recording. Run \`npm run record -- --missing ${name}\`.`);
      const replayed = replay(subject, trouble);
      expectComplete(replayed);
      expectVerdictAndWarnings(replayed);
      expectKills(replayed);
      expectRepairs(replayed);
      expectIncidentCard(replayed);
      expectShortInspection(replayed);
      if (trouble.challenge !== undefined && replayed.moments.some(({ kind }) => kind === 'repaired'))
        expectHints(replayed);
    });
  }
});

test('every recording belongs to a trouble', () => {
  const orphans = readdirSync(recordingsFolder, { recursive: true, encoding: 'utf8' }).filter((path) => {
    const [, recipe, trouble = ''] = /^(.+)[/\\]([^_].*)\.yaml$/.exec(path) ?? [];
    return recipe !== undefined && !listSiblingsWithTrouble(recipe, trouble).includes(recipe);
  });
  expect(orphans, 'recordings of troubles that do not exist: rename or delete them').toEqual([]);
});
