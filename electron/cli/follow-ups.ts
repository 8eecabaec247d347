import type { FollowUp, FollowUpState } from '../../shared/model/request.ts';
import { shorten } from '../requests/read-settings.ts';
import { table } from './cli.ts';

const words: Readonly<Record<FollowUpState, string>> = {
  todo: 'not started',
  begun: 'interrupted; it may be partly done',
  done: 'done',
  left: 'skipped',
  unknown: 'unknown',
};

/** The actions after the deploy with their states. Empty once all are done or skipped. */
export function followUpLines(lab: string, flows: readonly FollowUp[]): readonly string[] {
  if (flows.every(({ state }) => state === 'done' || state === 'left')) return [];
  return [
    '',
    ...table([
      ['#', 'AFTER THE DEPLOY', 'STATE'],
      ...flows.map((flow, index) => [String(index + 1), flowWords(flow), words[flow.state]]),
    ]),
    `\`quorate finish ${lab} --from NUMBER\` continues with that action. Use ${flows.length + 1} to skip the rest.`,
  ];
}

/**
 * E.g. `Set cluster.max_voters on node-2, value 5`. Includes the settings, because an action can be in the list
 * twice.
 */
function flowWords({ title, on, with: settings }: FollowUp): string {
  const given = Object.entries(settings).map(
    ([key, value]) => `${key} ${shorten(String(value).replaceAll(/\s+/g, ' '))}`,
  );
  return [`${title}${on === undefined ? '' : ` on ${on}`}`, ...given].join(', ');
}
