import type { RpcHandlers } from '../lib/rpc/handlers.ts';
import { toWorkOutcome, type EndWork, type Work, type WorkInProgress, type WorkOutcome } from './work-in-progress.ts';

type Calls = RpcHandlers['calls'];

/**
 * How long a transfer counts as work in progress after a call. A longer pause means that it waits for the user's
 * confirmation, or that its page is gone, and so there is nothing to wait for.
 */
const transferPauseMs = 3000;

/** Returns replacements for the calls of data transfers, uploads and downloads, which take many calls each. */
export function trackTransfers(calls: Calls, registry: WorkInProgress): Partial<Calls> {
  const transfers = new Map<string, TrackedTransfer>();
  const open = (id: string, work: Work, closingCall: 'data.close' | 'upload.cancel' | 'download.close') => {
    const cancel = () => calls[closingCall]({ id }, new AbortController().signal);
    transfers.set(id, new TrackedTransfer(registry, work, cancel));
  };
  const during =
    <I extends { readonly id: string }, O>(call: (input: I, signal: AbortSignal) => Promise<O>) =>
    (input: I, signal: AbortSignal) =>
      transfers.get(input.id)?.runCall(() => call(input, signal)) ?? call(input, signal);
  const last =
    <I extends { readonly id: string }, O>(
      call: (input: I, signal: AbortSignal) => Promise<O>,
      outcome?: WorkOutcome,
    ) =>
    (input: I, signal: AbortSignal) =>
      during(call)(input, signal).finally(() => {
        transfers.get(input.id)?.end(outcome);
        transfers.delete(input.id);
      });
  return {
    'data.open': async (request, signal) => {
      const { id } = await calls['data.open'](request, signal);
      const { lab } = request;
      const title = request.inputs.length > 0 ? `Send data to ${lab}` : `Save the data of ${lab}`;
      open(id, { lab, title }, 'data.close');
      return { id };
    },
    'data.write': during(calls['data.write']),
    'data.preview': during(calls['data.preview']),
    'data.save': during(calls['data.save']),
    'data.read': during(calls['data.read']),
    // The run of the load takes over as the work in progress, and has the outcome.
    'data.load': last(calls['data.load']),
    'data.close': last(calls['data.close'], { state: 'finished' }),
    'download.open': async (request, signal) => {
      const download = await calls['download.open'](request, signal);
      const { lab, node } = request;
      open(download.id, { lab, title: `Copy files from ${node} of ${lab}` }, 'download.close');
      return download;
    },
    'download.read': during(calls['download.read']),
    'download.close': last(calls['download.close'], { state: 'finished' }),
    'upload.start': async (request, signal) => {
      const { id } = await calls['upload.start'](request, signal);
      open(id, { lab: request.lab, title: `Copy files to ${request.node} of ${request.lab}` }, 'upload.cancel');
      return { id };
    },
    'upload.write': during(calls['upload.write']),
    'upload.end': last(calls['upload.end'], { state: 'finished' }),
    'upload.cancel': last(calls['upload.cancel'], { state: 'cancelled' }),
  };
}

/** A transfer, which is listed as work in progress while its calls keep coming. */
class TrackedTransfer {
  #end: EndWork | null = null;
  #pauseTimer: NodeJS.Timeout | undefined;
  #pendingCallCount = 0;
  #hasEnded = false;

  constructor(
    private readonly registry: WorkInProgress,
    private readonly work: Work,
    private readonly cancel: () => Promise<void>,
  ) {}

  async runCall<T>(call: () => Promise<T>): Promise<T> {
    if (this.#hasEnded) return call();
    clearTimeout(this.#pauseTimer);
    this.#pendingCallCount++;
    this.#end ??= this.registry.begin(this.work, () => void this.#cancelAndEnd());
    try {
      return await call();
    } catch (error) {
      this.end(toWorkOutcome(error));
      throw error;
    } finally {
      if (--this.#pendingCallCount === 0) this.#pauseTimer = setTimeout(() => this.#unlist(), transferPauseMs).unref();
    }
  }

  end(outcome?: WorkOutcome): void {
    this.#hasEnded = true;
    clearTimeout(this.#pauseTimer);
    this.#unlist(outcome);
  }

  /** Stays listed until the temporary files are removed from the node, even if a pending call fails earlier. */
  async #cancelAndEnd(): Promise<void> {
    const end = this.#end;
    this.#end = null;
    this.#hasEnded = true;
    end?.(await this.cancel().then((): WorkOutcome => ({ state: 'cancelled' }), toWorkOutcome));
  }

  #unlist(outcome?: WorkOutcome): void {
    this.#end?.(outcome);
    this.#end = null;
  }
}
