import { LabError } from '../../../../shared/errors.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import type { RecipeFile } from '../../../core/recipe-folders/format/recipe-file.ts';
import type { RecipeTestCase, FolderCase } from './case.ts';
import { canaryCases } from './cases/canary.ts';
import { dataCases } from './cases/data.ts';
import { fileCases, type ScriptLineMapper } from './cases/file.ts';
import { memberCases } from './cases/members.ts';
import { listDeclaredTestCases } from './cases/declared-tests.ts';
import { statusCases, unformedCase } from './cases/status.ts';
import { healthyCase, otherShapeCases, stateCases } from './cases/verdict.ts';
import { wholeLabCases } from './cases/whole-lab.ts';
import { caseGroups, type TestReport } from './report.ts';
import { listRecipeTroubles } from '../../../core/recipe-folders/troubles.ts';
import type { RecipeTroubles } from '../../../core/recipes/troubles/trouble.ts';
import { healthyVariantCases } from './cases/variants.ts';
import { troubleCases } from './cases/troubles.ts';
import type { RecipeUnderTest } from '../scripted/recipe-under-test.ts';
import { getLabSizeAndSettings, type LabShape } from '../scripted/lab-shape.ts';
import { toRecipe } from '../../../core/recipe-folders/to-recipe.ts';
import { operationCases } from './cases/operations.ts';

/** The cases that one run of `quorate recipe test` executes, and their order. */
export interface TestPlan {
  readonly scope: TestReport['scope'];
  /** The cases that run first, one after another. The others rely on them, so a failure ends the test. */
  readonly basicCases: readonly RecipeTestCase[];
  /** The remaining cases. Different sequences can run in parallel, each on its own lab. */
  readonly sequences: readonly CaseSequence[];
}

/** Cases that run in order on the same lab. */
export interface CaseSequence {
  readonly cases: readonly RecipeTestCase[];
  /** Set if the sequence changes its lab permanently, so that no other sequence can reuse the lab. */
  readonly usesUpLab?: true;
}

/** Which cases the user wants to run. */
export interface CaseSelection {
  /** The groups or cases that `--only` names. Empty for all. */
  readonly only: readonly string[];
  readonly quick: boolean;
}

/** Returns all cases of a plan, in the order of the report. */
export const listPlanCases = ({ basicCases, sequences }: Omit<TestPlan, 'scope'>): readonly RecipeTestCase[] => [
  ...basicCases,
  ...sequences.flatMap(({ cases }) => cases),
];

/** Lists a lab for each set of settings that the cases of a plan name, and the default lab. */
export function listLabShapes(recipe: RecipeUnderTest, plan: TestPlan): readonly LabShape[] {
  const allSettings = [{}, ...listPlanCases(plan).map(({ settings }) => settings)];
  const shapes = allSettings.map((settings) => getLabSizeAndSettings(recipe, null, settings));
  return [...new Map(shapes.map((shape) => [JSON.stringify(shape), shape])).values()];
}

/** Plans the test of a recipe folder. @throws LabError 'input/unknown' if `only` names no case */
export function planFolderTest(file: RecipeFile, mapScriptLine: ScriptLineMapper, selection: CaseSelection): TestPlan {
  // The cases of a recipe folder expect the parsed `recipe.yaml` in `context.recipe`.
  const bindToRecipe = (cases: readonly FolderCase[]) =>
    cases.map((folderCase): RecipeTestCase => ({
      ...folderCase,
      run: (context) => folderCase.run({ ...context, recipe: file }),
    }));
  const labStateCases = [...stateCases(file), ...listDeclaredTestCases(file), ...otherShapeCases(file)];
  return selectCases(file, selection, {
    basicCases: bindToRecipe([...fileCases(mapScriptLine), unformedCase, ...statusCases(file), ...canaryCases]),
    sequences: [
      ...asSeparateSequences(
        bindToRecipe([
          ...labStateCases,
          ...troubleCases(listRecipeTroubles(file)),
          ...healthyVariantCases(file.variants),
          ...dataCases(file),
        ]),
      ),
      { cases: bindToRecipe(memberCases(file)), usesUpLab: true },
      // The recipe is only built to see which operations it offers, so it needs no image.
      ...asSeparateSequences(operationCases(toRecipe(file, { image: '' }))),
      { cases: wholeLabCases, usesUpLab: true },
    ],
  });
}

/** Plans the test of a built-in recipe, which has no scripts to check. @throws LabError as {@link planFolderTest} */
export const planBuiltInTest = (
  recipe: RecipeUnderTest,
  operations: Parameters<typeof operationCases>[0],
  { troubles, variants = [] }: Pick<RecipeTroubles, 'troubles' | 'variants'>,
  selection: CaseSelection,
): TestPlan =>
  selectCases(recipe, selection, {
    basicCases: [],
    sequences: [
      ...asSeparateSequences([
        healthyCase(recipe),
        ...troubleCases(troubles),
        ...healthyVariantCases(variants),
        ...operationCases(operations),
      ]),
      { cases: wholeLabCases, usesUpLab: true },
    ],
  });

const asSeparateSequences = (cases: readonly RecipeTestCase[]): readonly CaseSequence[] =>
  cases.map((testCase) => ({ cases: [testCase] }));

/**
 * Filters the cases by the user's selection. The plan's scope is `part` if `--only` leaves cases out, and otherwise
 * `quick` or `full`.
 */
function selectCases(
  recipe: RecipeUnderTest,
  { only: selectedNames, quick: isQuickTest }: CaseSelection,
  { basicCases, sequences }: Omit<TestPlan, 'scope'>,
): TestPlan {
  const allCases = listPlanCases({ basicCases, sequences });
  // A name is a case's id (`data/hold`), its group (`data`), or a trouble's id without the prefix `troubles/`.
  const matchesName = ({ id }: RecipeTestCase, name: string) =>
    id === name || id === `troubles/${name}` || id.startsWith(`${name}/`);
  const unknownName = selectedNames.find((name) => !allCases.some((testCase) => matchesName(testCase, name)));
  if (unknownName !== undefined)
    throw new LabError('input/unknown', `${recipe.name} has no case or group "${unknownName}".`, {
      field: 'only',
      fix: `Name ${formatList(
        caseGroups.filter((group) => allCases.some((testCase) => matchesName(testCase, group))),
        'or',
      )}, or a case of \`--list\`.`,
    });
  const hasNamedCases = selectedNames.length > 0;
  const isSelected = (testCase: RecipeTestCase) => {
    if (hasNamedCases) return selectedNames.some((name) => matchesName(testCase, name));
    return !isQuickTest || testCase.isInQuickRun === true;
  };
  const selectedCases = {
    basicCases: basicCases.filter(isSelected),
    sequences: sequences
      .map((sequence) => ({ ...sequence, cases: sequence.cases.filter(isSelected) }))
      .filter(({ cases }) => cases.length > 0),
  };
  const isPartial = listPlanCases(selectedCases).length < allCases.length && hasNamedCases;
  if (isPartial) return { ...selectedCases, scope: 'part' };
  return { ...selectedCases, scope: isQuickTest ? 'quick' : 'full' };
}
