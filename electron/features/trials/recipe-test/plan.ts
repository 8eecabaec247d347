import { LabError } from '../../../../shared/errors.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import type { RecipeFile } from '../../../core/recipe-folders/format/recipe-file.ts';
import type { Case, FolderCase } from './case.ts';
import { canaryCases } from './cases/canary.ts';
import { dataCases } from './cases/data.ts';
import { fileCases, type LineOf } from './cases/file.ts';
import { memberCases } from './cases/members.ts';
import { ownCases } from './cases/own-tests.ts';
import { statusCases, unformedCase } from './cases/status.ts';
import { healthyCase, stateCases, variantCases } from './cases/verdict.ts';
import { labCases } from './cases/whole-lab.ts';
import { groups, type TestReport } from './report.ts';
import { troublesOf } from '../../../core/recipe-folders/troubles.ts';
import type { Trouble } from '../../../core/recipes/troubles/trouble.ts';
import { troubleCases } from './cases/troubles.ts';
import type { Tested } from '../scripted/tested.ts';
import { toRecipe } from '../../../core/recipe-folders/to-recipe.ts';
import { operationCases } from './cases/operations.ts';

/** The cases of one run, as data. */
export interface TestPlan {
  readonly scope: TestReport['scope'];
  /** They run first, one after the other. The others rely on them, so a failure ends the test. */
  readonly basics: readonly Case[];
  /** The cases of a series run one after the other. Different series can run in parallel labs. */
  readonly series: readonly Series[];
}

export interface Series {
  readonly cases: readonly Case[];
  /** It changes its lab for good, so that no other series gets it. */
  readonly usesUpLab?: true;
}

export interface Choice {
  /** Groups or ids of cases. Empty: all. */
  readonly only: readonly string[];
  readonly quick: boolean;
}

/** All cases of a plan, in the order of a report. */
export const casesOf = ({ basics, series }: Omit<TestPlan, 'scope'>): readonly Case[] => [
  ...basics,
  ...series.flatMap(({ cases }) => cases),
];

/** The test of a folder. @throws LabError 'input/unknown' if `only` names no case */
export function planTest(file: RecipeFile, lineOf: LineOf, choice: Choice): TestPlan {
  const bound = (cases: readonly FolderCase[]) =>
    cases.map((one): Case => ({ ...one, run: (trying) => one.run({ ...trying, recipe: file }) }));
  const states = [...stateCases(file), ...ownCases(file), ...variantCases(file)];
  return choose(file, choice, {
    basics: bound([...fileCases(lineOf), unformedCase, ...statusCases(file), ...canaryCases]),
    series: [
      ...apart(bound([...states, ...troubleCases(troublesOf(file)), ...dataCases(file)])),
      { cases: bound(memberCases(file)), usesUpLab: true },
      ...apart(operationCases(toRecipe(file, { image: '' }))),
      { cases: labCases, usesUpLab: true },
    ],
  });
}

/** The test of a built-in recipe, which has no scripts to check. @throws LabError as {@link planTest} */
export const planBuiltIn = (
  recipe: Tested,
  own: Parameters<typeof operationCases>[0],
  troubles: readonly Trouble[],
  choice: Choice,
): TestPlan =>
  choose(recipe, choice, {
    basics: [],
    series: [
      ...apart([healthyCase(recipe), ...troubleCases(troubles), ...operationCases(own)]),
      { cases: labCases, usesUpLab: true },
    ],
  });

const apart = (cases: readonly Case[]): readonly Series[] => cases.map((one) => ({ cases: [one] }));

function choose(recipe: Tested, { only, quick }: Choice, { basics, series }: Omit<TestPlan, 'scope'>): TestPlan {
  const all = casesOf({ basics, series });
  const isNamed = ({ id }: Case, name: string) => id === name || id === `troubles/${name}` || id.startsWith(`${name}/`);
  const unknown = only.find((name) => !all.some((one) => isNamed(one, name)));
  if (unknown !== undefined)
    throw new LabError('input/unknown', `${recipe.name} has no case or group "${unknown}".`, {
      field: 'only',
      fix: `Name ${listed(
        groups.filter((group) => all.some((one) => isNamed(one, group))),
        'or',
      )}, or a case of \`--list\`.`,
    });
  const isChosen = (one: Case) =>
    only.length === 0 ? !quick || one.quick === true : only.some((name) => isNamed(one, name));
  const chosen = {
    basics: basics.filter(isChosen),
    series: series
      .map((one) => ({ ...one, cases: one.cases.filter(isChosen) }))
      .filter(({ cases }) => cases.length > 0),
  };
  return {
    ...chosen,
    scope: casesOf(chosen).length < all.length && only.length > 0 ? 'part' : quick ? 'quick' : 'full',
  };
}
