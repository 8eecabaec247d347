import { LabError } from '../../../shared/errors.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import type { Trouble } from '../../core/recipes/troubles/trouble.ts';
import type { TestedLab } from '../trials/scripted/tested-lab.ts';
import { addHintsFromWarning } from './diagnose.ts';
import type { StagedTrouble } from './record.ts';

/** A warning that is gone after this time was only caused by the staging itself, such as the restart of a server. */
const lastingEffectMs = 2000;

/**
 * Waits until a staged trouble has had its effect: the lab shows the trouble's warning, and still or again shows it a
 * little later. Returns the trouble with the hints from that warning, or null if it has had no effect.
 * @throws LabError 'cancelled' | 'engine/*'
 */
export async function awaitEffect(
  lab: Pick<TestedLab, 'view' | 'waitUntil'>,
  trouble: Trouble,
  staged: StagedTrouble,
  actions: RecipeInfo['actions'],
  { timeoutMs, shouldStop }: { readonly timeoutMs: number; readonly shouldStop: () => boolean },
): Promise<StagedTrouble | null> {
  let firstWarnedAt: number | undefined;
  let confirmed: StagedTrouble | null = null;
  await lab.waitUntil(timeoutMs, () => {
    const withHints = addHintsFromWarning(lab.view, trouble, staged, actions);
    if (withHints !== null) {
      firstWarnedAt ??= Date.now();
      if (Date.now() - firstWarnedAt >= lastingEffectMs) confirmed = withHints;
    }
    return confirmed !== null || shouldStop();
  });
  return confirmed;
}

/** Whether Quorate has seen a staged trouble take effect. */
export const wasEffectSeen = ({ cause }: StagedTrouble): boolean => cause.warning !== '';

/** Creates the error for a trouble whose warning does not appear. */
export const createNoEffectError = (): LabError =>
  new LabError('step/timeout', 'The trouble has not had the effect that its recipe describes.', {
    fix: 'If you repaired it within its first seconds, start again. Otherwise try another seed. The test of the recipe says what is wrong with a trouble.',
  });
