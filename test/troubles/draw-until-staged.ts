/** What came of one draw: the outcome of its test, or why its fault could not be staged. */
export type Staging<Outcome> = { readonly outcome: Outcome } | { readonly whyUnstaged: string };

/**
 * Tries one draw after another, and returns the outcome of the first that could be staged.
 * @throws with the cause for each draw if none can be staged, because the test would then pass without a fault
 */
export async function drawUntilStaged<Draw, Outcome>(
  draws: readonly Draw[],
  stage: (draw: Draw) => Promise<Staging<Outcome>>,
): Promise<Outcome> {
  const causes: string[] = [];
  for (const draw of draws) {
    const staging = await stage(draw);
    if ('outcome' in staging) return staging.outcome;
    causes.push(staging.whyUnstaged);
  }
  throw new Error([`None of ${draws.length} draws could be staged.`, ...causes].join('\n\n'));
}
