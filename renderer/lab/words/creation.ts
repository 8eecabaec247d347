import type { FollowUpState } from '../../../shared/model/request.ts';
import { formatCountWithNoun } from '../../lib/format.ts';

/**
 * The side panel's texts on how the lab was created: its recipe, its files, and the actions planned for after the
 * deploy.
 */
export const creationWords = {
  creation: {
    nodeFilesTitle: 'Files of this node',
    showFile: (name: string) => `Show ${name}`,
    forAnotherLab: 'for another lab',
    followUpsTitle: 'After the deploy',
    followUpsNote: 'as recorded on its nodes',
    followUpsUnknown: 'It is unknown which post-deploy actions ran:',
    followUpStates: {
      todo: 'not started',
      begun: 'started, result unknown',
      done: 'done',
      left: 'skipped',
      unknown: 'unknown',
    } satisfies Record<FollowUpState, string>,
    continueHere: 'Continue here',
    continueHereTooltip: (title: string) => `Continue here: "${title}" and the actions after it`,
    repeatFromHere: 'Repeat from here',
    repeatFromHereTooltip: (title: string) => `Repeat from here: "${title}" and the actions after it`,
    skipAll: 'Skip all',
    recipe: {
      title: 'Recipe',
      changedSinceDeploy: 'changed since the deploy',
      testLabel: 'Test',
      testResult: (outcome: string, caseCount: number, time: string) =>
        `${outcome}: ${formatCountWithNoun(caseCount, 'case')}, ${time}`,
      failedCasesLabel: 'Failed',
      warningsLabel: 'Warnings',
      headlineUntested:
        'The headline comes from the status scripts of this recipe. No test on this machine has checked them with real faults.',
      headlineMayBeWrong: 'The headline comes from the status scripts of this recipe, so it may be wrong.',
    },
  },
} as const;
