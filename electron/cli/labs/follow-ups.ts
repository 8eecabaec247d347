import type { FollowUp, FollowUpState } from '../../../shared/model/request.ts';
import { shorten } from '../../core/requests/read-settings.ts';
import { table } from '../cli.ts';

const words: Readonly<Record<FollowUpState, string>> = {
  todo: 'not started',
  begun: 'interrupted; it may be partly done',
  done: 'done',
  left: 'skipped',
  unknown: 'unknown',
};

/** The actions after the deploy with their states. Empty once all are done or skipped. */
export function followUpLines(lab: string, actions: readonly FollowUp[]): readonly string[] {
  if (actions.every(({ state }) => state === 'done' || state === 'left')) return [];
  return [
    '',
    ...table([
      ['#', 'AFTER THE DEPLOY', 'STATE'],
      ...actions.map((action, index) => [String(index + 1), actionWords(action), words[action.state]]),
    ]),
    `\`quorate finish ${lab} --from NUMBER\` continues with that action. Use ${actions.length + 1} to skip the rest.`,
  ];
}

/**
 * E.g. `Set cluster.max_voters on node-2, value 5`. Includes the settings, because an action can be in the list
 * twice.
 */
function actionWords({ title, on, with: settings }: FollowUp): string {
  const given = Object.entries(settings).map(
    ([key, value]) => `${key} ${shorten(String(value).replaceAll(/\s+/g, ' '))}`,
  );
  return [`${title}${on === undefined ? '' : ` on ${on}`}`, ...given].join(', ');
}
