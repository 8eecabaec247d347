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
export function formatFollowUps(labName: string, followUps: readonly FollowUp[]): readonly string[] {
  const isDoneOrSkipped = ({ state }: FollowUp) => state === 'done' || state === 'left';
  if (followUps.every(isDoneOrSkipped)) return [];
  return [
    '',
    ...formatTable([
      ['#', 'AFTER THE DEPLOY', 'STATE'],
      ...followUps.map((followUp, index) => [
        String(index + 1),
        describeFollowUp(followUp),
        stateLabels[followUp.state],
      ]),
    ]),
    `\`quorate finish ${labName} --from NUMBER\` continues with that action. Use ${followUps.length + 1} to skip the rest.`,
  ];
}

/**
 * Describes a follow-up, e.g. `Set cluster.max_voters on node-2, value 5`. Includes the settings, because the same
 * action can be in the list twice.
 */
function describeFollowUp({ title, on: node, with: settings }: FollowUp): string {
  const settingTexts = Object.entries(settings).map(
    ([key, value]) => `${key} ${truncateUserInput(String(value).replaceAll(/\s+/g, ' '))}`,
  );
  return [`${title}${node === undefined ? '' : ` on ${node}`}`, ...settingTexts].join(', ');
}
