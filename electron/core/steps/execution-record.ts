import { toWireError, type WireError } from '../../../shared/errors.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { CommandView, StepState, StepView } from '../../../shared/model/run.ts';
import type { EngineLines } from '../../engines/traits.ts';
import { abridged, ledger, type LedgerCommand } from './ledger.ts';
import { Secrets } from './secrets.ts';
import type { Step } from './step.ts';

/** Characters kept of a command's output, from its end. */
const outputLimit = 16 * 1024;

/**
 * The state of one command, with its secrets. It leaves the backend only through {@link ExecutionRecord.views}, or when
 * the user reveals it.
 */
export interface CommandRecord {
  on: string;
  line: string;
  state: StepState;
  startedAt: Millis | null;
  endedAt: Millis | null;
  exitCode: number | null;
  output: string;
  /** It prints a secret: its output is hidden until it ends, because only then can the secret be masked. */
  readonly printsSecret: boolean;
}

/** The state of one step. */
export interface StepRecord {
  readonly step: Step;
  state: StepState;
  startedAt: Millis | null;
  endedAt: Millis | null;
  commands: CommandRecord[];
  note: string;
  error: WireError | null;
  /** Names of containers or networks that this step asked the engine to create. Undo removes them. */
  made: string[];
  /** Its undo has run. A step that has failed keeps its state then. */
  isUndone: boolean;
  /** It belongs to an earlier plan of the run, and is never undone. */
  isFinal?: true;
}

/** The steps of one run, finished and planned. */
export class ExecutionRecord {
  readonly secrets = new Secrets();
  /** Captured output, by the name of the capture. */
  readonly captured = new Map<string, string>();
  #steps: StepRecord[];

  constructor(
    steps: readonly Step[],
    private readonly lines: EngineLines,
    readonly lab: string,
  ) {
    this.#steps = steps.map((step) => this.#fresh(step));
  }

  get steps(): readonly StepRecord[] {
    return this.#steps;
  }

  /** Replaces the steps that are not finished by a new plan. */
  replan(steps: readonly Step[]): void {
    const ids = new Set(steps.map((step) => step.id));
    const finished = this.#steps.filter(
      ({ state, step, made }) => (state === 'done' || state === 'skipped' || made.length > 0) && !ids.has(step.id),
    );
    const made = new Map(this.#steps.map((record) => [record.step.id, record.made]));
    this.#steps = [...finished, ...steps.map((step) => ({ ...this.#fresh(step), made: made.get(step.id) ?? [] }))];
  }

  /** Adds a plan at the end. Its steps replace those with the same id from an earlier attempt. */
  append(steps: readonly Step[]): void {
    const ids = new Set(steps.map((step) => step.id));
    this.#steps = [...this.#steps.filter(({ step }) => !ids.has(step.id)), ...steps.map((step) => this.#fresh(step))];
  }

  views(): readonly StepView[] {
    return this.#steps.map((record) => ({
      id: record.step.id,
      title: record.step.title,
      on: place(record.commands),
      state: record.state,
      startedAt: record.startedAt,
      endedAt: record.endedAt,
      commands: record.commands.map((command) => this.#commandView(command)),
      note: this.secrets.mask(record.note),
      ...(hasResult(record) ? { hasResult: true as const } : {}),
      ...(record.error === null ? {} : { error: this.maskError(record.error) }),
    }));
  }

  maskError(error: WireError): WireError {
    const { detail, message, ...rest } = error;
    return {
      ...rest,
      message: this.secrets.mask(message),
      ...(detail === undefined ? {} : { detail: this.secrets.mask(detail) }),
    };
  }

  #fresh(step: Step): StepRecord {
    const printsSecret =
      step.kind === 'commands' ? step.chains.flat().map(({ capture }) => capture?.secret === true) : [];
    const commands = ledger(abridged(step), this.lines, this.lab).map((command, index) =>
      freshCommand(command, printsSecret[index] ?? false),
    );
    return {
      step,
      state: 'todo',
      startedAt: null,
      endedAt: null,
      commands,
      note: step.note ?? '',
      error: null,
      made: [],
      isUndone: false,
    };
  }

  #commandView(command: CommandRecord): CommandView {
    const hidden = command.printsSecret && command.state === 'running';
    const line = this.secrets.mask(command.line);
    const output = hidden ? '' : this.secrets.mask(command.output);
    const { on, state, startedAt, endedAt, exitCode } = command;
    const hasSecret = command.printsSecret || line !== command.line || output !== command.output;
    return { on, line, state, startedAt, endedAt, exitCode, output, hasSecret };
  }
}

/** The record of a command that has not started. */
export function freshCommand({ on, line }: LedgerCommand, printsSecret: boolean): CommandRecord {
  return { on, line, state: 'todo', startedAt: null, endedAt: null, exitCode: null, output: '', printsSecret };
}

/** Marks a step or command as started. */
export function begin(record: { state: StepState; startedAt: Millis | null; endedAt: Millis | null }): void {
  record.state = 'running';
  record.startedAt = Date.now();
  record.endedAt = null;
}

/** Marks a step or command as ended. @param thrown the error that ended it */
export function end(record: { state: StepState; endedAt: Millis | null }, thrown?: unknown): void {
  record.endedAt = Date.now();
  if (thrown === undefined) record.state = 'done';
  else record.state = toWireError(thrown).code === 'cancelled' ? 'cancelled' : 'failed';
}

/** Adds to a command's output, and drops the oldest text above the limit. */
export function addOutput(command: CommandRecord, text: string): void {
  command.output = (command.output + text).slice(-outputLimit);
}

/** A finished wait or procedure describes its result in its note. */
function hasResult({ step, state, note }: StepRecord): boolean {
  const tells = step.kind === 'procedure' || (step.kind === 'wait' && step.tells !== undefined);
  return tells && state === 'done' && note !== '';
}

function place(commands: readonly CommandRecord[]): string {
  const places = new Set(commands.map(({ on }) => on));
  const [only] = places;
  if (only === undefined) return 'all';
  return places.size === 1 ? only : 'all';
}
