import { LabError } from '../../../shared/errors.ts';
import type { ActionInfo } from '../../../shared/model/recipe.ts';
import { quoted } from '../../../shared/verdict/remedy.ts';
import type { Parameter } from '../../../shared/model/request.ts';
import type { Operator } from '../steps/step.ts';
import type { ActionRequest, Lab } from './lab.ts';
import type { Leaving } from './lab.ts';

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
  /** How to accept it, e.g. a command in backticks. Null if the command has no `force`. */
  readonly howToForce: string | null;
}

/** The consent for an action with {@link forceParameter}. @param settings that its command needs */
export function consentTo(action: string, asked: ActionRequest, settings: ActionRequest['settings'] = {}): Consent {
  const on = asked.node === null ? {} : { node: asked.node };
  return {
    force: asked.settings[forceParameter.key] === true,
    howToForce: quoted(asked.request.name, { do: 'action', action, ...on, settings: { ...settings, force: true } }),
  };
}

/** For a command that has no `force`. */
export const noConsent: Consent = { force: false, howToForce: null };

/** The consent for removing or replacing a node. */
export const consentToRemove = ({ request, node, force, isReplaced }: Pick<Lab, 'request'> & Leaving): Consent => ({
  force,
  howToForce: quoted(request.name, { do: isReplaced ? 'replace-member' : 'remove-member', node, force: true }),
});

/**
 * The text of a file in a node. Null if there is none, and undefined if the engine cannot read it: that proves nothing,
 * and must not defeat `force`.
 */
export const fileIfReadable = (operator: Operator, node: string, path: string): Promise<string | null | undefined> =>
  ifReadable(operator.file(node, path));

/** The result of reading from a node, or undefined if that fails. */
export async function ifReadable<T>(reading: Promise<T>): Promise<T | undefined> {
  try {
    return await reading;
  } catch (error) {
    if (error instanceof LabError) return undefined;
    throw error;
  }
}
