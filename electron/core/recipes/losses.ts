import type { ActionInfo } from '../../../shared/model/recipe.ts';
import { quoteRemedy } from '../../../shared/verdict/remedy.ts';
import type { Parameter } from '../../../shared/model/request.ts';
import { tryRead } from '../../lib/try-read.ts';
import type { Operator } from '../steps/step.ts';
import type { ActionRequest, LabContext } from './lab.ts';
import type { RemovalRequest } from './lab.ts';

/** The setting of an action that can erase the only copy of acknowledged writes. */
export const forceParameter: Parameter = {
  key: 'force',
  title: 'Force',
  help: 'Continue even if writes are lost. Otherwise the action is refused, and says how much would be lost.',
  type: 'boolean',
  default: false,
};

/** Whether an action has the `force` setting, and so refuses to erase anything without it. */
export const hasForceParameter = ({ parameters }: ActionInfo): boolean =>
  parameters.some(({ key }) => key === forceParameter.key);

/** Whether the user has accepted the loss of writes, and how they could. */
export interface LossConsent {
  readonly force: boolean;
  /** How to accept the loss, e.g. a command in backticks. Null if the command has no `force`. */
  readonly howToForce: string | null;
}

/**
 * Returns the user's consent for an action with {@link forceParameter}.
 * @param settingsToRepeat other settings that the suggested command must repeat
 */
export function getActionConsent(
  actionId: string,
  actionRequest: ActionRequest,
  settingsToRepeat: ActionRequest['settings'] = {},
): LossConsent {
  const nodeField = actionRequest.node === null ? {} : { node: actionRequest.node };
  return {
    force: actionRequest.settings[forceParameter.key] === true,
    howToForce: quoteRemedy(actionRequest.request.name, {
      do: 'action',
      action: actionId,
      ...nodeField,
      settings: { ...settingsToRepeat, force: true },
    }),
  };
}

/** The consent for a command that has no `force`. */
export const noConsent: LossConsent = { force: false, howToForce: null };

/** Returns the user's consent for removing or replacing a node. */
export const getRemovalConsent = ({
  request,
  node,
  force,
  isReplaced,
}: Pick<LabContext, 'request'> & RemovalRequest): LossConsent => ({
  force,
  howToForce: quoteRemedy(request.name, { do: isReplaced ? 'replace-member' : 'remove-member', node, force: true }),
});

/**
 * Reads a text file in a node. Returns null if the file does not exist, and undefined if the engine cannot read it. A
 * failed read proves nothing, and must not stop a forced action.
 */
export const tryReadNodeFile = (operator: Operator, node: string, path: string): Promise<string | null | undefined> =>
  tryRead(operator.readFile(node, path));
