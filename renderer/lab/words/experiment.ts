/**
 * The texts of the experiment card. The sentences of a report, which the command line also prints, are in
 * `shared/experiment/report-text.ts`.
 */
export const experimentWords = {
  experiment: {
    panel: {
      close: 'Close the experiment',
      rollingBack: 'Ending the faults…',
      failed: 'The experiment has failed',
      cancelled: 'The experiment was cancelled',
      writesTitle: (database: string) => `Writes to ${database}`,
      results: { acknowledged: 'acknowledged', refused: 'refused', unknown: 'unknown', lost: 'lost' },
      cancel: {
        title: 'Cancel the experiment?',
        lead: 'Its faults are ended and its nodes are started again first.',
        confirmTitle: 'Cancel the experiment',
      },
    },
  },
} as const;
