import type { FollowUpState } from '../../../shared/model/request.ts';

/** How the lab was made: its files, and the actions planned after the deploy. */
export const madeWords = {
  made: {
    gave: 'Files of this node',
    show: (name: string) => `Show ${name}`,
    anyNode: 'for another lab',
    after: 'After the deploy',
    kept: 'as recorded on its nodes',
    notKnown: 'It is unknown which post-deploy actions ran:',
    states: {
      todo: 'not started',
      begun: 'started, result unknown',
      done: 'done',
      left: 'skipped',
      unknown: 'unknown',
    } satisfies Record<FollowUpState, string>,
    from: 'Continue here',
    fromName: (title: string) => `Continue here: "${title}" and the actions after it`,
    again: 'Repeat from here',
    againName: (title: string) => `Repeat from here: "${title}" and the actions after it`,
    leave: 'Skip all',
  },
} as const;
