import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { deferred } from '../../lib/deferred.ts';
import { withFallback } from '../../lib/with-timeout.ts';

// A Windows named pipe cannot be closed in one direction only. Docker's pipe is in message mode, and each side ends its
// stream with an empty message instead (`CloseWrite` in go-winio). Node ignores that message (docker-modem issue 83).
// Nor does it send one: after `end()`, libuv closes the whole pipe as soon as nothing has arrived for 50 ms.

/** The command or container whose output a stream carries. */
export interface StreamSource {
  /** @throws if it is not known, e.g. because the engine is stalled */
  isRunning(): Promise<boolean>;
  /** Calls back whenever the source may have exited. The signal aborts when the stream has closed. */
  subscribe(onPossibleExit: () => void, signal: AbortSignal): void;
}

/** The interval between polls doubles within these bounds. Polls only cover exits that the subscription misses. */
const pollIntervalMs = { min: 20, max: 10_000 };
/** Its bounds once the source has exited, while the last output is being read. */
const drainIntervalMs = { min: 50, max: 500 };

/**
 * Closes a stream on a named pipe once its source has exited and all output has been read. The stream stays open for
 * as long as the engine does not say whether the source runs. If the engine exits, the pipe breaks by itself.
 */
export async function closeStreamOnExit(stream: Socket, source: StreamSource): Promise<void> {
  if (stream.destroyed) return;
  const closed = new AbortController();
  let wakeUp = deferred();
  stream.once('close', () => {
    closed.abort();
    wakeUp.resolve();
  });
  source.subscribe(() => wakeUp.resolve(), closed.signal);

  let delayMs = pollIntervalMs.min;
  /** How much had been read at the previous poll, if that found that the source had exited. */
  let bytesReadAfterExit: number | null = null;
  for (;;) {
    // After the exit, the whole delay must pass, because the last output can still be on its way.
    await (bytesReadAfterExit === null ? withFallback(wakeUp.promise, delayMs, undefined) : sleep(delayMs));
    wakeUp = deferred();
    if (stream.destroyed) return;
    const hasExited = await source.isRunning().then(
      (isRunning) => !isRunning,
      () => false,
    );
    if (stream.destroyed) return;
    if (hasExited && stream.bytesRead === bytesReadAfterExit && stream.readableLength === 0)
      return void stream.destroy();
    if (!hasExited) delayMs = Math.min(delayMs * 2, pollIntervalMs.max);
    else delayMs = bytesReadAfterExit === null ? drainIntervalMs.min : Math.min(delayMs * 2, drainIntervalMs.max);
    bytesReadAfterExit = hasExited ? stream.bytesRead : null;
  }
}
