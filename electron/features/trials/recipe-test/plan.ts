import { LabError } from '../../../../shared/errors.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import type { RecipeFile } from '../../../core/recipe-folders/format/recipe-file.ts';
import type { RecipeTestCase, FolderCase } from './case.ts';
import { canaryCases } from './cases/canary.ts';
import { dataCases } from './cases/data.ts';
import { fileCases, type ScriptLineMapper } from './cases/file.ts';
import { memberCases } from './cases/members.ts';
import { declaredTestCases } from './cases/declared-tests.ts';
import { statusCases, unformedCase } from './cases/status.ts';
import { healthyCase, stateCases, variantCases } from './cases/verdict.ts';
import { wholeLabCases } from './cases/whole-lab.ts';
import { caseGroups, type TestReport } from './report.ts';
import { listRecipeTroubles } from '../../../core/recipe-folders/troubles.ts';
import type { Trouble } from '../../../core/recipes/troubles/trouble.ts';
import { troubleCases } from './cases/troubles.ts';
import type { RecipeUnderTest } from '../scripted/recipe-under-test.ts';
import { toRecipe } from '../../../core/recipe-folders/to-recipe.ts';
import { operationCases } from './cases/operations.ts';

/** The cases that one run of `quorate recipe test` executes, and their order. */
export interface TestPlan {
  readonly scope: TestReport['scope'];
  /** The cases that run first, one after another. The others rely on them, so a failure ends the test. */
  readonly basics: readonly RecipeTestCase[];
  /** The remaining cases. Those of one series run in order, and different series can run in parallel labs. */
  readonly series: readonly CaseSeries[];
}

/** Cases that run in order on the same lab. */
export interface CaseSeries {
  readonly cases: readonly RecipeTestCase[];
  /** Set if the series changes its lab permanently, so that no other series can reuse it. */
  readonly usesUpLab?: true;
}

/** Which cases the user wants to run. */
export interface CaseSelection {
  /** Groups or ids of cases. Empty for all. */
  readonly only: readonly string[];
  readonly quick: boolean;
}

/** Returns all cases of a plan, in the order of the report. */
export const listPlanCases = ({ basics, series }: Omit<TestPlan, 'scope'>): readonly RecipeTestCase[] => [
  ...basics,
  ...series.flatMap(({ cases }) => cases),
];

/** Plans the test of a recipe folder. @throws LabError 'input/unknown' if `only` names no case */
export function planFolderTest(file: RecipeFile, mapScriptLine: ScriptLineMapper, selection: CaseSelection): TestPlan {
  // A folder's cases need the parsed `recipe.yaml` as the recipe in their context.
  const bindToRecipe = (cases: readonly FolderCase[]) =>
    cases.map((one): RecipeTestCase => ({ ...one, run: (context) => one.run({ ...context, recipe: file }) }));
  const labStateCases = [...stateCases(file), ...declaredTestCases(file), ...variantCases(file)];
  return selectCases(file, selection, {
    basics: bindToRecipe([...fileCases(mapScriptLine), unformedCase, ...statusCases(file), ...canaryCases]),
    series: [
      ...asSeparateSeries(
        bindToRecipe([...labStateCases, ...troubleCases(listRecipeTroubles(file)), ...dataCases(file)]),
      ),
      { cases: bindToRecipe(memberCases(file)), usesUpLab: true },
      // The recipe is only built to see which operations it offers, so it needs no image.
      ...asSeparateSeries(operationCases(toRecipe(file, { image: '' }))),
      { cases: wholeLabCases, usesUpLab: true },
    ],
  });
}

/** Plans the test of a built-in recipe, which has no scripts to check. @throws LabError as {@link planFolderTest} */
export const planBuiltInTest = (
  recipe: RecipeUnderTest,
  operations: Parameters<typeof operationCases>[0],
  troubles: readonly Trouble[],
  selection: CaseSelection,
): TestPlan =>
  selectCases(recipe, selection, {
    basics: [],
    series: [
      ...asSeparateSeries([healthyCase(recipe), ...troubleCases(troubles), ...operationCases(operations)]),
      { cases: wholeLabCases, usesUpLab: true },
    ],
  });

const asSeparateSeries = (cases: readonly RecipeTestCase[]): readonly CaseSeries[] =>
  cases.map((one) => ({ cases: [one] }));

/**
 * Filters the cases by the user's selection, and sets the scope: `part` if `only` leaves cases out, otherwise `quick`
 * or `full`.
 */
function selectCases(
  recipe: RecipeUnderTest,
  { only, quick }: CaseSelection,
  { basics, series }: Omit<TestPlan, 'scope'>,
): TestPlan {
  const allCases = listPlanCases({ basics, series });
  // A name is a case's id (`data/hold`), its group (`data`), or a trouble's id without the prefix `troubles/`.
  const isNamed = ({ id }: RecipeTestCase, name: string) =>
    id === name || id === `troubles/${name}` || id.startsWith(`${name}/`);
  const unknownName = only.find((name) => !allCases.some((one) => isNamed(one, name)));
  if (unknownName !== undefined)
    throw new LabError('input/unknown', `${recipe.name} has no case or group "${unknownName}".`, {
      field: 'only',
      fix: `Name ${formatList(
        caseGroups.filter((group) => allCases.some((one) => isNamed(one, group))),
        'or',
      )}, or a case of \`--list\`.`,
    });
  const isChosen = (testCase: RecipeTestCase) => {
    if (only.length > 0) return only.some((name) => isNamed(testCase, name));
    return !quick || testCase.quick === true;
  };
  const chosen = {
    basics: basics.filter(isChosen),
    series: series
      .map((one) => ({ ...one, cases: one.cases.filter(isChosen) }))
      .filter(({ cases }) => cases.length > 0),
  };
  const isPartial = listPlanCases(chosen).length < allCases.length && only.length > 0;
  if (isPartial) return { ...chosen, scope: 'part' };
  return { ...chosen, scope: quick ? 'quick' : 'full' };
}
