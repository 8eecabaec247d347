import type { FollowUp, FollowUpState } from '../../../shared/model/request.ts';
import { truncateUserInput } from '../../core/requests/read-settings.ts';
import { formatTable } from '../cli.ts';

const stateLabels: Readonly<Record<FollowUpState, string>> = {
  todo: 'not started',
  begun: 'interrupted; it may be partly done',
  done: 'done',
  left: 'skipped',
  unknown: 'unknown',
};

/**
 * Formats the follow-up actions of a deploy (the `then:` list of the lab file) with their states, for
 * `quorate inspect`. Returns no lines once all are done or skipped.
 */
export function formatFollowUps(lab: string, actions: readonly FollowUp[]): readonly string[] {
  if (actions.every(({ state }) => state === 'done' || state === 'left')) return [];
  return [
    '',
    ...formatTable([
      ['#', 'AFTER THE DEPLOY', 'STATE'],
      ...actions.map((action, index) => [String(index + 1), describeAction(action), stateLabels[action.state]]),
    ]),
    `\`quorate finish ${lab} --from NUMBER\` continues with that action. Use ${actions.length + 1} to skip the rest.`,
  ];
}

/**
 * Describes an action, e.g. `Set cluster.max_voters on node-2, value 5`. Includes the settings, because the same action
 * can be in the list twice.
 */
function describeAction({ title, on, with: settings }: FollowUp): string {
  const settingTexts = Object.entries(settings).map(
    ([key, value]) => `${key} ${truncateUserInput(String(value).replaceAll(/\s+/g, ' '))}`,
  );
  return [`${title}${on === undefined ? '' : ` on ${on}`}`, ...settingTexts].join(', ');
}
