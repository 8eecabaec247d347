/**
 * The texts of a proof, which tests the headline by killing each node in turn. The sentences that the command line also
 * prints are in `shared/text/proof-text.ts`.
 */
export const proofWords = {
  proof: {
    ask: (headline: string) => `Is "${headline}" true?`,
    claim: (headline: string) => `Headline: ${headline}`,
    table: 'Result for each node',
    columns: { node: 'Node', predicted: 'Predicted', happened: 'Happened', seconds: 'Without writes' },
    waits: 'not tried yet',
    runs: 'being tried',
    notTried: (reason?: string) => (reason === undefined ? 'not tried' : `not tried: ${reason}`),
    puttingBack: 'Restoring the lab…',
    cancelled: 'The proof was cancelled.',
    failed: 'The proof has failed.',
    nothingTried: 'No node could be tried.',
    notBack: 'The lab is not as it began. Its snapshot was kept.',
    finish: 'Repair the lab',
    afterwards: 'The lab afterwards',
    close: 'Close the proof',
    cancel: {
      title: 'Cancel the proof?',
      lead: 'The lab is restored first, which can take a few minutes. The results so far are kept.',
      confirmTitle: 'Cancel and repair',
    },
  },
} as const;
