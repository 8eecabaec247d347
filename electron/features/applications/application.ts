import { stripVTControlCharacters } from 'node:util';
import { LabError } from '../../../shared/errors.ts';
import {
  applicationTimeoutSeconds,
  type ApplicationOutcome,
  type ApplicationReport,
} from '../../../shared/model/application.ts';
import { defaultClientName, type NamedClient } from '../../../shared/model/client-node.ts';
import type { FaultSpan } from '../../../shared/model/experiment.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import { reserveName, type ReservedName } from '../../core/labs/reserved-names.ts';
import type { EngineCallRecorder } from '../../core/steps/step.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import type { AttachedProcess } from '../../engines/node-access.ts';
import { deferred } from '../../lib/deferred.ts';
import { maskSecrets } from '../../lib/secrets/mask-secrets.ts';
import { withFallback } from '../../lib/with-timeout.ts';
import { createClientNode, inheritLinkFaults, type ClientDependencies, type PlannedClient } from './client-node.ts';
import { judgeMissedFaults, listMissedFaults, summariseOutcome } from './outcome.ts';
import { OutputPauses } from './output-pauses.ts';
import { OutputRecorder } from './output-recorder.ts';
import { createReadyTest } from './read-request.ts';
import { createVariableMasker } from './secrets.ts';

/** The longest time that a timer can wait: about 24 days. */
const maxTimerMs = 2 ** 31 - 1;

/**
 * One run of the user's application in a client node: it starts the node, records its output, judges how it has ended,
 * and removes it. Call {@link remove} in the end, whatever has happened.
 */
export class Application {
  #name: string;
  #reservation: ReservedName | null = null;
  #client: FoundNode | null = null;
  #process: AttachedProcess | null = null;
  #startedAt: Millis | null = null;
  #readyAt: Millis | null = null;
  #pauses: OutputPauses | null = null;
  #listFaults: () => readonly FaultSpan[] = () => [];
  #end: { readonly at: Millis; readonly exitCode: number | null; readonly outcome: ApplicationOutcome } | null = null;
  /** How far the first fault has got. Null once it is in place, or if none is expected. */
  #firstFault: 'pending' | 'begun' | null = null;
  #isInputClosed = false;
  readonly #ready = deferred();
  readonly #ended = deferred();
  readonly #mask: (text: string) => string;
  readonly #output: OutputRecorder;

  /** @param onAttach gets the streams of the command as soon as it runs, before any of its output is delivered */
  constructor(
    private readonly deps: ClientDependencies,
    private readonly planned: PlannedClient,
    private readonly onAttach: (process: AttachedProcess) => void,
  ) {
    const { spec, request } = planned;
    this.#name = spec.node;
    this.#mask = createVariableMasker(spec.environment, spec.command);
    const isReadyLine = createReadyTest(request.ready ?? '');
    this.#output = new OutputRecorder(this.#mask, (text, at) => {
      if (this.#readyAt === null && isReadyLine(stripVTControlCharacters(text))) this.#markReady(at);
    });
  }

  /** The name and the zone of its client node. */
  get client(): NamedClient {
    const { zone } = this.planned.request;
    return { name: this.#name, ...(zone === undefined ? {} : { zone }) };
  }

  get hasEnded(): boolean {
    return this.#end !== null;
  }

  get isInputClosed(): boolean {
    return this.#isInputClosed;
  }

  /** The time limit for getting ready, and for exiting after the faults. */
  get timeoutMs(): number {
    return (this.planned.request.timeoutSeconds ?? applicationTimeoutSeconds.default) * 1000;
  }

  /**
   * Refuses a schedule that would hit something else, because the default name was taken.
   * @param targets the nodes, zones and roles that the steps name
   * @throws LabError 'input/taken'
   */
  assertNamedBy(targets: readonly string[]): void {
    const { request, spec } = this.planned;
    const lostName = [defaultClientName, spec.node].find((name) => name !== this.#name && targets.includes(name));
    if (request.name !== undefined || lostName === undefined) return;
    const message = `The schedule names "${lostName}", but in ${spec.lab} that is not the application under test.`;
    throw new LabError('input/taken', message, {
      field: 'name',
      fix: 'End the client that has this name, or give the application another name, also in the schedule.',
    });
  }

  /** Creates and starts the client node. @throws LabError */
  async start(signal: AbortSignal, onCommand: EngineCallRecorder): Promise<void> {
    const { deps, planned } = this;
    this.#reservation = await reserveName('run');
    const { client, spec } = await createClientNode(deps, planned, this.#reservation.name);
    [this.#client, this.#name] = [client, client.node];
    await inheritLinkFaults(deps, planned, client);
    const commandLine = this.#maskLine(await deps.engine.clients.formatCommand(spec));
    if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
    const starting = deps.engine.clients.start(client, spec, signal);
    onCommand(commandLine, starting);
    this.#follow(await starting);
  }

  /** Sets the faults by which the report judges the application. Their times are absolute. */
  trackFaults(listFaults: () => readonly FaultSpan[]): void {
    this.#listFaults = listFaults;
  }

  /** From now on, an exit counts as too early, whatever its code. */
  expectFault(): void {
    this.#firstFault = 'pending';
  }

  /** A fault takes effect before the engine confirms it, so from now on a failure counts, but a success not yet. */
  markFaultBegun(): void {
    this.#firstFault = 'begun';
  }

  markFaultInPlace(): void {
    this.#firstFault = null;
  }

  /**
   * Waits until the application is ready, and returns false if it exits or its time is up.
   * @throws LabError 'cancelled'
   */
  async waitUntilReady(signal: AbortSignal): Promise<boolean> {
    await withFallback(Promise.race([this.#ready.promise, this.#ended.promise]), this.timeoutMs, null, { signal });
    if (this.#readyAt === null) this.#finish('not-ready');
    return !this.hasEnded;
  }

  /**
   * Tells the application that the faults are over: closes its standard input, and sends its stop signal.
   * @throws LabError 'engine/*'
   */
  async requestExit(): Promise<void> {
    const { stopSignal } = this.planned.request;
    this.#isInputClosed = true;
    this.#process?.endInput();
    if (stopSignal !== undefined && this.#client !== null && !this.hasEnded)
      await this.deps.engine.clients.signal(this.#client, stopSignal);
  }

  /** Waits until the application exits. If it does not in time, it has hung. @throws LabError 'cancelled' */
  async waitForExit(signal: AbortSignal, timeoutMs = maxTimerMs): Promise<void> {
    await withFallback(this.#ended.promise, timeoutMs, null, { signal });
    this.#finish('hung');
  }

  /** Kills the application if it still runs, and removes its client node. @throws LabError 'engine/*' */
  async remove(): Promise<void> {
    const client = this.#client;
    if (this.#startedAt !== null) this.#finish('interrupted');
    this.#client = null;
    try {
      if (client !== null) await this.deps.engine.clients.remove(client);
    } finally {
      // If the removal has failed, the next run tries again.
      this.#reservation?.release();
      this.#reservation = null;
    }
  }

  /** Returns what the application has done so far, or null if it has not started. @param originAt default: its start */
  buildReport(originAt = this.#startedAt): ApplicationReport | null {
    if (this.#startedAt === null || originAt === null) return null;
    const { image, command, ready, allowsMissedFaults, stopSignal } = this.planned.request;
    const { at: endedAt = null, exitCode = null, outcome: ownOutcome = null } = this.#end ?? {};
    const faults = this.#listFaults();
    const missedFaults = this.#end === null ? [] : listMissedFaults(this.#end, faults);
    const outcome = judgeMissedFaults(ownOutcome, missedFaults, allowsMissedFaults);
    const toRelative = <S extends { from: Millis; to: Millis }>(span: S) => ({
      ...span,
      from: span.from - originAt,
      to: span.to - originAt,
    });
    const silence = this.#pauses?.findLongestSilence(endedAt ?? Date.now()) ?? null;
    const stalls = this.#pauses?.listStalls(faults).map(toRelative) ?? [];
    const wasReady = this.#readyAt !== null;
    const lines = this.#output.listLines(originAt);
    const facts = {
      name: this.#name,
      exitCode,
      wasReady,
      ready: ready && this.#maskLine(ready),
      timeoutMs: this.timeoutMs,
      lines,
      missedFaults,
      sentSignal: this.#isInputClosed ? stopSignal : undefined,
    };
    return {
      name: this.#name,
      image,
      command: this.#maskLine(formatShellLine(command)),
      outcome,
      summary: outcome === null ? null : summariseOutcome(outcome, facts),
      exitCode,
      startedAt: this.#startedAt - originAt,
      readyAt: this.#readyAt === null ? null : this.#readyAt - originAt,
      endedAt: endedAt === null ? null : endedAt - originAt,
      ...(missedFaults.length > 0 && { missedFaults }),
      ...(stalls.length > 0 && { stalls }),
      longestSilence: silence && toRelative(silence),
      lineCount: this.#output.lineCount,
      lines,
    };
  }

  #maskLine(line: string): string {
    return maskSecrets(this.#mask(line));
  }

  #follow(process: AttachedProcess): void {
    this.#process = process;
    this.#startedAt = Date.now();
    if (this.planned.request.ready === undefined) this.#markReady(this.#startedAt);
    const record = (stream: 'stdout' | 'stderr') => (bytes: Uint8Array) => {
      if (this.hasEnded) return;
      const at = Date.now();
      this.#pauses?.add(stream, at);
      this.#output.add(stream, bytes, at);
    };
    process.onData(record('stdout'));
    process.onStderr(record('stderr'));
    this.onAttach(process);
    // The output that has arrived before the listeners is delivered in a microtask, and belongs before the exit.
    process.onEnd((exitCode) => queueMicrotask(() => this.#finish(this.#judgeExit(exitCode), exitCode)));
  }

  #judgeExit(exitCode: number | null): ApplicationOutcome {
    if (exitCode === null) return 'interrupted';
    if (this.#firstFault === 'pending' || (this.#firstFault === 'begun' && exitCode === 0)) return 'ended-early';
    return exitCode === 0 ? 'passed' : 'failed';
  }

  #markReady(at: Millis): void {
    this.#readyAt = at;
    this.#pauses = new OutputPauses(at);
    this.#ready.resolve();
  }

  /** Only the first call counts. */
  #finish(outcome: ApplicationOutcome, exitCode: number | null = null): void {
    if (this.hasEnded) return;
    const at = Date.now();
    this.#output.end(at);
    this.#end = { at, exitCode, outcome };
    this.#ended.resolve();
  }
}
