import type { Setting } from '../../../../shared/model/request.ts';
import type { ValidationFindings } from '../../../lib/files/shape/findings.ts';
import type { FileTest, RecipeFile } from './recipe-file.ts';
import { createReferenceChecker } from './references.ts';
import { parseSettingValue } from './settings.ts';
import { sanitiseInput } from '../../../../shared/text/printable.ts';
import { suggestKnownWord } from '../../../lib/files/shape/shape.ts';
import type { YamlPath } from '../../../lib/files/shape/tree.ts';

/**
 * Checks the `tests` of a `recipe.yaml` against the rest of the recipe, and returns them with their setting values
 * converted from text to the declared types. A test deploys a lab with the settings under `set`, and then runs either a
 * script (`run`) or an action (`do`, with the settings under `with`). Errors go to `findings`, each with its YAML path,
 * a message and a fix.
 */
export function validateTests(recipe: RecipeFile, findings: ValidationFindings): readonly FileTest[] {
  const { tests } = recipe;
  if (tests.length > 0 && recipe.canary === null)
    findings.refuse(
      ['tests'],
      ['Tests check the headline with writes, but the recipe has no test client.', 'Add `canary`.'],
    );
  return tests.map((test, index) => {
    const pathOf = (key: string) => ['tests', index, key];
    const isDuplicateTitle = tests.findIndex(({ title }) => title === test.title) < index;
    if (isDuplicateTitle)
      findings.refuse(pathOf('title'), [
        'Another test has this title.',
        'Choose another one: results are listed by title.',
      ]);
    checkTestLabSize(recipe, test, pathOf, findings);
    if (test.do !== null && test.run !== null)
      findings.refuse(pathOf('run'), ['A test has `do` or `run`, not both.', 'Remove one of them.']);
    if (test.do === null && findings.hasKey(pathOf('with')))
      findings.refuse(pathOf('with'), [
        '`with` has the settings of an action, but there is no `do`.',
        'For settings of the lab, use `set`.',
      ]);
    const checkReference = createReferenceChecker(recipe, findings);
    for (const key of ['do', 'repair'] as const) checkReference(pathOf(key), test[key], 'action');
    return {
      ...test,
      set: convertSettingValues(recipe, /* actionId */ null, test.set, pathOf('set'), findings),
      with: test.do === null ? {} : convertSettingValues(recipe, test.do, test.with, pathOf('with'), findings),
    };
  });
}

/**
 * Checks that the lab size of a test or trouble is within the recipe's limits. If `expect` is a number, it says how
 * many nodes the lab can lose, so the lab must be larger than that. A value that could not be parsed is not checked
 * against.
 */
export function checkTestLabSize(
  { nodes }: RecipeFile,
  test: { readonly nodes: number | null; readonly expect: FileTest['expect'] | null },
  pathOf: (key: string) => YamlPath,
  findings: ValidationFindings,
): void {
  const size = test.nodes ?? nodes.default;
  const isOutsideLimits = size > nodes.max || size < nodes.min;
  if (test.nodes !== null && isOutsideLimits && findings.isValueValid(['nodes', 'max']))
    findings.refuse(pathOf('nodes'), [
      `A lab has ${nodes.min} to ${nodes.max} nodes.`,
      'Change it, or `nodes` of the recipe.',
    ]);
  if (typeof test.expect === 'number' && test.expect >= size && findings.isValueValid(pathOf('nodes')))
    findings.refuse(pathOf('expect'), [
      `A lab of ${size} cannot lose ${test.expect} nodes.`,
      'Expect fewer, or set `nodes`.',
    ]);
}

/**
 * Converts setting values from text to their declared types, and reports unknown settings and invalid values.
 * @param actionId the id of the action that declares the settings; null for those of the recipe
 */
export function convertSettingValues(
  recipe: RecipeFile,
  actionId: string | null,
  values: FileTest['set'],
  path: YamlPath,
  findings: ValidationFindings,
): FileTest['set'] {
  const declarations = actionId === null ? recipe.settings : recipe.actions.find(({ id }) => id === actionId)?.settings;
  // The action is unknown, which the caller reports.
  if (declarations === undefined) return {};
  const declarationsPath = actionId === null ? ['settings'] : ['actions', actionId, 'settings'];
  const declaredKeys = declarations.map(({ key }) => key);
  const entries = Object.entries(values).flatMap(([key, text]): [string, Setting][] => {
    // A declaration that has errors of its own cannot validate a value.
    const isDeclarationValid = ['type', 'min', 'max', 'choices'].every((field) =>
      findings.isValueValid([...declarationsPath, key, field]),
    );
    if (!isDeclarationValid) return [];
    const declaration = declarations.find((candidate) => candidate.key === key);
    if (declaration === undefined) {
      const fix =
        declaredKeys.length === 0
          ? `Add it under \`${declarationsPath.join('.')}\`.`
          : suggestKnownWord(key, declaredKeys, 'The settings');
      findings.refuse([...path, key], [`There is no setting "${sanitiseInput(key)}".`, fix]);
      return [];
    }
    const parseResult = parseSettingValue(String(text), declaration);
    if ('value' in parseResult) return [[key, parseResult.value]];
    findings.refuse([...path, key], [`\`${key}\` ${parseResult.reason}.`, parseResult.fix]);
    return [];
  });
  return Object.fromEntries(entries);
}
