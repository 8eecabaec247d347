import type { DesktopNotice } from '../../shared/model/desktop-notice.ts';
import { formatList, plural } from '../../shared/text/sentences.ts';
import type { Work } from '../backend/work-in-progress.ts';
import type { Question } from './question.ts';

const listTitles = (work: readonly Work[]) => [...new Set(work.map(({ title }) => title))];

/** Builds the question for a user who quits during this work. */
export function buildWorkQuestion(work: readonly Work[]): Question<'wait' | 'roll-back' | 'stay'> {
  const lines = work.map(({ title, lacksRollback }) => `• ${title}${lacksRollback ? ' (cannot be rolled back)' : ''}`);
  const canRollBack = work.some(({ lacksRollback }) => lacksRollback !== true);
  return {
    type: 'warning',
    message: 'Quorate is still working.',
    detail: `${[...new Set(lines)].join('\n')}\n\nQuorate can quit when this has ended, or cancel it and quit then.`,
    buttons: [
      ['wait', 'Wait, Then Quit'],
      ['roll-back', canRollBack ? 'Cancel and Roll Back' : 'Cancel and Quit'],
      ['stay', 'Stay'],
    ],
    cancelChoice: 'stay',
  };
}

/** Builds the question whether to stop these labs, which would keep running. */
export function buildLabsQuestion(labs: readonly string[]): Question<'keep' | 'stop' | 'stay'> {
  const count = labs.length;
  return {
    type: 'question',
    message: `${plural(count, 'A lab keeps', `${count} labs keep`)} running after Quorate quits.`,
    detail: `${formatList(labs)} will go on using memory and processor time. A stopped lab can be started again later.`,
    buttons: [
      ['keep', 'Keep Running'],
      ['stop', plural(count, 'Stop the Lab', 'Stop the Labs')],
      ['stay', 'Stay'],
    ],
    cancelChoice: 'stay',
    checkboxLabel: 'Do not ask again',
  };
}

/** Builds the report of what could not be rolled back or stopped. After a rollback the app can only quit. */
export function buildProblemsQuestion(problems: readonly string[], canStay: boolean): Question<'quit' | 'stay'> {
  return {
    type: 'warning',
    message: 'Not everything was done before quitting.',
    detail: problems.join('\n\n'),
    buttons: canStay
      ? [
          ['stay', 'Stay'],
          ['quit', 'Quit Anyway'],
        ]
      : [['quit', 'Quit']],
    cancelChoice: canStay ? 'stay' : 'quit',
  };
}

const buildProgressNotice = (text: string, button: DesktopNotice['buttons'][number]): DesktopNotice => ({
  subject: 'quit',
  severity: 'progress',
  text,
  buttons: [button],
});
const quitNowButton = { action: 'quit-now', label: 'Quit now' } as const;

/** The notices that the page shows while the app is quitting. */
export const quitNotices = {
  waiting: (work: readonly Work[]) =>
    buildProgressNotice(`Quorate will quit when this has ended: ${listTitles(work).join('; ')}.`, {
      action: 'stay',
      label: 'Stay',
    }),
  rollingBack: (work: readonly Work[]) =>
    buildProgressNotice(`Quorate will quit when it has cancelled this: ${listTitles(work).join('; ')}.`, quitNowButton),
  stopping: (labs: readonly string[]) =>
    buildProgressNotice(`Quorate will quit when it has stopped ${formatList(labs)}.`, quitNowButton),
  failed: ({ title }: Work): DesktopNotice => ({
    subject: 'quit',
    severity: 'warning',
    text: `Quorate did not quit, because this has failed: ${title}.`,
    buttons: [{ action: 'stay', label: 'Dismiss' }],
  }),
};
