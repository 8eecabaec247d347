import { isOwnAction } from '../../../shared/model/forming.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { quoteRemedy } from '../../../shared/verdict/remedy.ts';

/** Formats the next step of a lab that the user forms by hand. The command stands alone, so that it can be copied. */
export function formatNextStep({ name, forming }: Pick<LabView, 'name' | 'forming'>): string[] {
  if (forming === undefined) return [];
  const { steps, next } = forming;
  const progress =
    steps.length === 0
      ? 'steps not known yet'
      : `${steps.filter(({ isDone }) => isDone).length} of ${steps.length} steps done`;
  const where = isOwnAction(next) ? 'On this computer:' : `On ${next.node} (\`quorate shell ${name} ${next.node}\`):`;
  return [
    '',
    `Next: ${next.title} (${progress}). ${next.explanation}`.trimEnd(),
    where,
    '',
    ...next.command.split('\n'),
    ...(isOwnAction(next) || forming.isUncertain === true
      ? []
      : ['', `${quoteRemedy(name, { do: 'finish', form: true })} runs all remaining steps.`]),
  ];
}
