/**
 * A signal that fires `grace` milliseconds after another one. An engine completes a request even if the client has disconnected. A
 * cancelled run therefore waits for the response: otherwise, something created after the undo would be left behind. Call `stop` when the
 * response has arrived.
 */
export function lateAbort(signal: AbortSignal, grace: number): { readonly signal: AbortSignal; stop(): void } {
  const late = new AbortController();
  let timer: NodeJS.Timeout | null = null;
  const wait = () => (timer = setTimeout(() => late.abort(signal.reason), grace));
  if (signal.aborted) wait();
  else signal.addEventListener('abort', wait, { once: true });
  return {
    signal: late.signal,
    stop: () => {
      signal.removeEventListener('abort', wait);
      if (timer !== null) clearTimeout(timer);
    },
  };
}
