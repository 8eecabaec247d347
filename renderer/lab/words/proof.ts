/**
 * The texts of a proof, which tests the headline by killing each node in turn. The sentences that the command line also
 * prints are in `shared/text/proof-text.ts`.
 */
export const proofWords = {
  proof: {
    title: (headline: string) => `Is "${headline}" true?`,
    testedHeadline: (headline: string) => `Headline: ${headline}`,
    tableLabel: 'Result for each node',
    columns: { node: 'Node', predicted: 'Predicted', happened: 'Happened', secondsWithoutWrites: 'Without writes' },
    pending: 'not tried yet',
    beingTested: 'being tried',
    notTried: (reason?: string) => (reason === undefined ? 'no result' : `not tried: ${reason}`),
    restoringLab: 'Repairing the lab…',
    cancelled: 'The proof was cancelled.',
    failed: 'The proof has failed.',
    nothingTried: 'No node could be tried.',
    labNotRestored: 'The lab is not as it began. Its snapshot was kept.',
    finishRestore: 'Repair the lab',
    changesHeading: 'The lab afterwards',
    close: 'Close the proof',
    cancel: {
      title: 'Cancel the proof?',
      lead: 'The killed node is started again first. The results so far are kept.',
      confirmTitle: 'Cancel and repair',
    },
  },
} as const;
