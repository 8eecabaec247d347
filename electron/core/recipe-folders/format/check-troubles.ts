import { memberActions } from '../../../../shared/model/member-actions.ts';
import type { ValidationFindings } from '../../../lib/files/shape/findings.ts';
import type { YamlPath } from '../../../lib/files/shape/tree.ts';
import type { FaultStep, HealthyVariant, Trouble } from '../../recipes/troubles/trouble.ts';
import { startServicesId, type RecipeFile } from './recipe-file.ts';
import { createReferenceChecker } from './references.ts';
import { checkTestLabSize, convertSettingValues } from './test-cases.ts';

/**
 * Checks the `causes` of a `recipe.yaml` (known errors of the product). Each has at most one way to repair it: a shell
 * `command`, or the id of an action as `repair`. That action must be the recipe's own, or one of two built-in ones:
 * removing the member, so that a new node joins in its place, or starting the services.
 */
export function checkCauses(recipe: RecipeFile, findings: ValidationFindings): void {
  for (const [index, { repair, command }] of recipe.causes.entries()) {
    const pathOf = (key: string) => ['causes', index, key];
    if (repair !== null && command !== null)
      findings.refuse(pathOf('command'), ['A cause has `repair` or `command`, not both.', 'Remove one of them.']);
    const replacesNode = repair === memberActions.remove.id;
    // A `join` that could not be parsed is empty as well, but already has its own error.
    if (replacesNode && recipe.join.length === 0 && findings.isValueValid(['join']))
      findings.refuse(pathOf('repair'), ['Without `join`, no node can be replaced.', 'Add `join`, or name an action.']);
    const isBuiltInRepair = replacesNode || repair === startServicesId;
    if (!isBuiltInRepair) checkActionExists(recipe, repair, pathOf('repair'), findings);
  }
}

/**
 * Checks the `troubles` of a `recipe.yaml` against the rest of the recipe. A trouble lists the steps that cause its
 * fault under `stage`, and the steps that repair it under `mend`. A step can run an action (`do`) with settings
 * (`with`).
 * @returns the troubles, with their setting values converted from text to the declared types
 */
export function validateTroubles(recipe: RecipeFile, findings: ValidationFindings): readonly Trouble[] {
  requireCanary(recipe, 'troubles', findings);
  return recipe.troubles.map((trouble) => {
    const pathOf = (key: string) => ['troubles', trouble.name, key];
    const { mend: repairSteps } = trouble;
    // Parsing turns `harmless: true` into `says: null`, i.e. no expected warning. So only `findings` still knows which
    // keys the file itself has.
    const isHarmless = trouble.says === null;
    if (isHarmless)
      for (const key of keysOfHarmfulTrouble.filter((candidate) => findings.hasKey(pathOf(candidate))))
        findings.refuse(pathOf(key), [
          'A harmless trouble has no warning and no repair.',
          `Remove \`${key}\` or \`harmless\`.`,
        ]);
    return {
      ...validateStaging(recipe, trouble, pathOf, findings),
      ...(repairSteps === undefined ? {} : { mend: validateFaultSteps(recipe, repairSteps, pathOf('mend'), findings) }),
    };
  });
}

/** Checks the `variants` of a `recipe.yaml`, and returns them, as {@link validateTroubles} does for troubles. */
export function validateVariants(recipe: RecipeFile, findings: ValidationFindings): readonly HealthyVariant[] {
  requireCanary(recipe, 'variants', findings);
  return recipe.variants.map((variant) =>
    validateStaging(recipe, variant, (key) => ['variants', variant.name, key], findings),
  );
}

function requireCanary(recipe: RecipeFile, key: 'troubles' | 'variants', findings: ValidationFindings): void {
  const subject = key === 'troubles' ? 'Troubles' : 'Variants';
  if (recipe[key].length > 0 && recipe.canary === null)
    findings.refuse([key], [`${subject} are judged by writes, but the recipe has no test client.`, 'Add `canary`.']);
}

/** Checks what troubles and variants have in common: the size and settings of their lab, and the steps of `stage`. */
function validateStaging<Staged extends Trouble | HealthyVariant>(
  recipe: RecipeFile,
  staged: Staged,
  pathOf: (key: string) => YamlPath,
  findings: ValidationFindings,
): Staged {
  const { nodes = null, expect = null } = staged;
  checkTestLabSize(recipe, { nodes, expect }, pathOf, findings);
  return {
    ...staged,
    // The file's key for these is `set`. They are settings of the recipe, not of an action.
    settings: convertSettingValues(recipe, /* action */ null, staged.settings ?? {}, pathOf('set'), findings),
    stage: validateFaultSteps(recipe, staged.stage, pathOf('stage'), findings),
  };
}

function validateFaultSteps(
  recipe: RecipeFile,
  faultSteps: readonly FaultStep[],
  path: YamlPath,
  findings: ValidationFindings,
): readonly FaultStep[] {
  return faultSteps.map((faultStep, index): FaultStep => {
    if (!('do' in faultStep)) return faultStep;
    checkActionExists(recipe, faultStep.do, [...path, index, 'do'], findings);
    return {
      ...faultStep,
      with: convertSettingValues(recipe, faultStep.do, faultStep.with ?? {}, [...path, index, 'with'], findings),
    };
  });
}

/** The keys that a trouble with `harmless: true` must not have. */
const keysOfHarmfulTrouble = ['about', 'says', 'quotes', 'mend', 'challenge'];

/** Reports an action that the recipe does not have. Null names no action, and is accepted. */
function checkActionExists(
  recipe: RecipeFile,
  action: string | null,
  path: YamlPath,
  findings: ValidationFindings,
): void {
  const checkReference = createReferenceChecker(recipe, findings);
  checkReference(path, action, 'action');
}
