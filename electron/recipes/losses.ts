import { LabError } from '../../shared/errors.ts';
import type { LabView } from '../../shared/model/lab.ts';
import type { ActionInfo } from '../../shared/model/recipe.ts';
import { quoted } from '../../shared/verdict/remedy.ts';
import type { Parameter } from '../../shared/model/request.ts';
import { listed, plural } from '../../shared/text/sentences.ts';
import type { Operator, Step } from '../steps/step.ts';
import { procedureStep } from './commands.ts';
import type { ActionRequest } from './recipe.ts';

/** The setting of an action that can erase the only copy of acknowledged writes. */
export const forceParameter: Parameter = {
  key: 'force',
  title: 'Force',
  help: 'Continue even if writes are lost. Otherwise the action is refused, and says how much would be lost.',
  type: 'boolean',
  default: false,
};

/** Whether an action has that setting, and so refuses to erase anything without it. */
export const hasForce = ({ parameters }: ActionInfo): boolean =>
  parameters.some(({ key }) => key === forceParameter.key);

/** Whether the user accepts that writes are lost, and what else they can do. */
export interface Consent {
  readonly force: boolean;
  /** How to accept it, e.g. a command in backticks. */
  readonly howToForce: string;
}

/** The consent for an action with {@link forceParameter}. @param settings that its command needs */
export function consentTo(flow: string, asked: ActionRequest, settings: ActionRequest['settings'] = {}): Consent {
  const on = asked.node === null ? {} : { node: asked.node };
  return {
    force: asked.settings[forceParameter.key] === true,
    howToForce: quoted(asked.request.name, { do: 'flow', flow, ...on, settings: { ...settings, force: true } }),
  };
}

/** The consent for removing a node. */
export const consentToRemove = (lab: string, node: string, force: boolean): Consent => ({
  force,
  howToForce: quoted(lab, { do: 'remove-member', node, force: true }),
});

/**
 * The one rule for all recipes: acknowledged writes are only erased with `force`, and never without saying how many.
 * @param losses what would be lost, each a sentence without its full stop; null for nothing
 * @param instead a sentence that says how to keep the writes
 * @returns the sentence about what is lost, or null if nothing is
 * @throws LabError 'input/invalid' if something is lost without consent
 */
export function acceptLosses(losses: readonly (string | null)[], consent: Consent, instead: string): string | null {
  const sentences = losses.flatMap((loss) => (loss === null ? [] : [`${loss}.`])).join(' ');
  if (sentences === '') return null;
  if (consent.force) return `Lost by force: ${sentences}`;
  throw new LabError('input/invalid', `Data would be lost. ${sentences}`, {
    fix: `${instead} To accept the loss: ${consent.howToForce}`,
  });
}

/**
 * Checks what is stored on a node that is about to be removed, e.g. instances.
 * @param kinds of the entities that exist only on their node
 * @returns a step that says what is lost, if anything is
 * @throws LabError 'input/invalid' if something is lost without consent
 */
export function giveUpStored(
  { view, node }: { readonly view: LabView | null; readonly node: string },
  kinds: readonly string[],
  consent: Consent,
  instead: string,
): readonly Step[] {
  const stored = kinds.flatMap((kind) => {
    const all = view?.entities?.entities ?? [];
    const names = all
      .filter((one) => one.kind === kind && one.on.some((at) => at.node === node))
      .map(({ name }) => name);
    return names.length === 0
      ? []
      : [`${names.length} ${plural(names.length, kind, `${kind}s`)} (${names.join(', ')})`];
  });
  const lost = acceptLosses(
    [stored.length === 0 ? null : `${node} has the only copy of ${listed(stored)}`],
    consent,
    instead,
  );
  return lost === null ? [] : [procedureStep('stored', `Check what only ${node} has`, () => Promise.resolve(lost))];
}

/** The text of a file in a node. Null if there is none, and undefined if the engine cannot read it: that proves nothing, and must not defeat `force`. */
export async function fileIfReadable(
  operator: Operator,
  node: string,
  path: string,
): Promise<string | null | undefined> {
  try {
    return await operator.file(node, path);
  } catch (error) {
    if (error instanceof LabError) return undefined;
    throw error;
  }
}
