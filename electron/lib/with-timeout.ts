/** Waits for a promise, but rejects with the result of `onTimeout` after the time limit. The work itself is not stopped. */
export function withTimeout<T>(work: Promise<T>, timeoutMs: number, onTimeout: () => Error): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_resolve, reject) => (timer = setTimeout(() => reject(onTimeout()), timeoutMs)));
  return Promise.race([work, late]).finally(() => clearTimeout(timer));
}
