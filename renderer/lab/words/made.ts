import type { FollowUpState } from '../../../shared/model/request.ts';
import { formatCountWithNoun } from '../../lib/format.ts';

/**
 * The side panel's texts on how the lab was created: its recipe, its files, and the actions planned for after the
 * deploy.
 */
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
    recipe: {
      title: 'Recipe',
      changed: 'changed since the deploy',
      test: 'Test',
      result: (outcome: string, caseCount: number, time: string) =>
        `${outcome}: ${formatCountWithNoun(caseCount, 'case')}, ${time}`,
      failed: 'Failed',
      warnings: 'Warnings',
      untested:
        'The headline comes from the status scripts of this recipe. No test on this machine has checked them with real faults.',
      doubtful: 'The headline comes from the status scripts of this recipe, so it may be wrong.',
    },
  },
} as const;
