/**
 * Repeats `probe` until its result is not null, and returns that result. It pauses three times as long as the last
 * attempt took, because most probes start programs and should leave processor time for the program that they wait for.
 * @throws after `timeoutMs`, with the result of `describeLast()` in the message
 */
export async function until<T>(
  probe: () => T | null | Promise<T | null>,
  describeLast: () => unknown = () => 'nothing',
  timeoutMs = 30_000,
): Promise<T> {
  const deadlineAt = Date.now() + timeoutMs;
  for (;;) {
    const startedAt = Date.now();
    const result = await probe();
    if (result !== null) return result;
    if (Date.now() > deadlineAt)
      throw new Error(`Timed out after ${timeoutMs} ms; last seen: ${JSON.stringify(describeLast())}`);
    await new Promise((resolve) => setTimeout(resolve, Math.min(1000, Math.max(20, 3 * (Date.now() - startedAt)))));
  }
}
