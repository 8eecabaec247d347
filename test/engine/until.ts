/**
 * Repeats `ask` until its result is not null. Pauses three times as long as the last attempt took, because most of them
 * start programs and should leave processor time for the program they wait for.
 * @param timeout milliseconds
 * @throws with `seen()` at the time limit
 */
export async function until<T>(
  ask: () => T | null | Promise<T | null>,
  seen: () => unknown = () => 'nothing',
  timeout = 30_000,
): Promise<T> {
  const end = Date.now() + timeout;
  for (;;) {
    const begun = Date.now();
    const answer = await ask();
    if (answer !== null) return answer;
    if (Date.now() > end) throw new Error(`Timed out after ${timeout} ms; last seen: ${JSON.stringify(seen())}`);
    await new Promise((resolve) => setTimeout(resolve, Math.min(1000, Math.max(20, 3 * (Date.now() - begun)))));
  }
}
