import { toWireError, type WireError } from '../../../shared/errors.ts';
import type { PowerChange } from '../../../shared/model/history.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { CommandView, StepState, StepView } from '../../../shared/model/run.ts';
import type { EngineCommandLines } from '../../engines/traits.ts';
import { listPlannedObjects, readLabelledSecrets } from './labelled-request.ts';
import { abridgeStep, listLedgerCommands, type LedgerCommand } from './ledger.ts';
import type { Deadline } from '../../lib/deadline.ts';
import { SecretMasker } from './secrets.ts';
import type { Step, NodeCommand } from './step.ts';
import { formatMainCommand } from './command-line.ts';
import type { SecretValues } from '../../../shared/model/secret-markers.ts';

/** How much of a command's output is retained, counted from its end. */
const maxOutputChars = 16 * 1024;

/**
 * The state of one command, with its secrets unmasked. They stay in the backend unless the user reveals them:
 * {@link ExecutionRecord.buildStepViews} masks them.
 */
export interface CommandRecord {
  /** Where the command runs: a node, or `engine`. */
  on: string;
  /** The command as a user would type it. */
  line: string;
  /** Set if the command starts, stops or kills a node. */
  readonly powerChange?: PowerChange | undefined;
  /** Set for a command in a node. */
  readonly planned?: NodeCommand | undefined;
  state: StepState;
  startedAt: Millis | null;
  endedAt: Millis | null;
  exitCode: number | null;
  output: string;
  /**
   * Whether the command prints a secret. If so, its output is hidden until it exits, because only then can the secret
   * be masked.
   */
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
  /** The deadlines of its commands and waits that a slow machine is postponing. */
  readonly slowWaits: Set<Deadline>;
  error: WireError | null;
  /** The names of the containers or networks that this step asked the engine to create. An undo removes them. */
  createdResourceNames: string[];
  /** Whether the step's undo has run. This is separate from `state`, because a failed step stays marked as failed. */
  isUndone: boolean;
  /** Set if the step belongs to an earlier plan of the run. Such a step is never undone. */
  isFromEarlierPlan?: true;
}

/** The state of all steps of one run, finished and planned, with their commands and output. The executor updates it. */
export class ExecutionRecord {
  readonly secrets = new SecretMasker();
  /** The outputs that commands have stored for later commands, by the name under which they were stored. */
  readonly capturedOutputs = new Map<string, string>();
  #labSecrets: SecretValues = {};
  #steps: StepRecord[];

  constructor(
    steps: readonly Step[],
    private readonly engineCommandLines: EngineCommandLines,
    readonly lab: string,
  ) {
    this.#steps = steps.map((step) => this.#createStepRecord(step));
  }

  get steps(): readonly StepRecord[] {
    return this.#steps;
  }

  /** The values of the markers in the lab's labels and commands, as far as they are known. */
  get labSecrets(): SecretValues {
    return this.#labSecrets;
  }

  /** Registers secrets that were read from the lab. Those that a plan has brought take precedence. */
  addLabSecrets(secrets: SecretValues): void {
    this.#labSecrets = { ...secrets, ...this.#labSecrets };
    this.secrets.addUserSecrets(Object.values(secrets));
  }

  /**
   * Replaces the unfinished steps with those of a new plan.
   * - An old step with the id of a new step is replaced. The new step inherits its list of created containers or
   *   networks.
   * - Any other old step stays if it has finished or has created something.
   */
  replan(steps: readonly Step[]): void {
    const newStepIds = new Set(steps.map((step) => step.id));
    const retainedSteps = this.#steps.filter(
      ({ state, step, createdResourceNames }) =>
        (state === 'done' || state === 'skipped' || createdResourceNames.length > 0) && !newStepIds.has(step.id),
    );
    const createdNamesByStepId = new Map(this.#steps.map((record) => [record.step.id, record.createdResourceNames]));
    this.#steps = [
      ...retainedSteps,
      ...steps.map((step) => ({
        ...this.#createStepRecord(step),
        createdResourceNames: createdNamesByStepId.get(step.id) ?? [],
      })),
    ];
  }

  /** Appends steps. They replace any steps with the same ids from an earlier attempt. */
  append(steps: readonly Step[]): void {
    const newStepIds = new Set(steps.map((step) => step.id));
    this.#steps = [
      ...this.#steps.filter(({ step }) => !newStepIds.has(step.id)),
      ...steps.map((step) => this.#createStepRecord(step)),
    ];
  }

  /** Returns the steps as the user sees them, with all secrets masked. */
  buildStepViews(): readonly StepView[] {
    return this.#steps.map((record) => ({
      id: record.step.id,
      title: this.secrets.mask(record.step.title),
      on: getCommonTarget(record.commands),
      state: record.state,
      startedAt: record.startedAt,
      endedAt: record.endedAt,
      commands: record.commands.map((command) => this.#buildCommandView(command)),
      note: this.secrets.mask(formatNote(record)),
      ...(record.slowWaits.size > 0 && { isSlow: true as const }),
      ...(isNoteTheResult(record) ? { hasResult: true as const } : {}),
      ...(record.error === null ? {} : { error: this.maskError(record.error) }),
    }));
  }

  maskError(error: WireError): WireError {
    return this.secrets.maskError(error);
  }

  /** Creates the record of a step that has not started, with a record for each command that it will run. */
  #createStepRecord(step: Step): StepRecord {
    this.#labSecrets = { ...this.#labSecrets, ...step.labSecrets };
    const labelledSecrets = readLabelledSecrets(listPlannedObjects([step]));
    this.secrets.addUserSecrets([
      ...Object.values(labelledSecrets),
      ...Object.values(step.labSecrets ?? {}),
      ...(step.actionSecrets ?? []),
    ]);
    for (const { capture, value } of step.knownValues ?? []) {
      this.capturedOutputs.set(capture.name, value);
      if (capture.secret) this.secrets.add(value, capture.hasUnknownFormat);
    }
    const printsSecretByCommand =
      step.kind === 'commands' ? step.chains.flat().map(({ capture }) => capture?.secret === true) : [];
    const commands = listLedgerCommands(abridgeStep(step), this.engineCommandLines, this.lab).map((command, index) =>
      createCommandRecord(command, printsSecretByCommand[index] ?? false),
    );
    return {
      step,
      state: 'todo',
      startedAt: null,
      endedAt: null,
      commands,
      note: step.note ?? '',
      slowWaits: new Set(),
      error: null,
      createdResourceNames: [],
      isUndone: false,
    };
  }

  #buildCommandView(command: CommandRecord): CommandView {
    const isOutputHidden = command.printsSecret && command.state === 'running';
    const line = this.secrets.mask(command.line);
    const output = isOutputHidden ? '' : this.secrets.mask(command.output);
    const { on, state, startedAt, endedAt, exitCode } = command;
    const hasSecret = command.printsSecret || line !== command.line || output !== command.output;
    return { on, line, state, startedAt, endedAt, exitCode, output, hasSecret, ...this.#describeGuide(command) };
  }

  #describeGuide({ planned }: CommandRecord): Pick<CommandView, 'guide'> {
    if (planned?.guide === undefined) return {};
    const { id, result, title, explanation } = planned.guide;
    const shown = planned.isMain && this.secrets.mask(formatMainCommand(planned, this.capturedOutputs));
    return { guide: { id, result, title, explanation, ...(shown && { shown }) } };
  }
}

/** Creates the record of a command that has not started. */
export function createCommandRecord(
  { on, line, powerChange, planned }: LedgerCommand,
  printsSecret: boolean,
): CommandRecord {
  return {
    on,
    line,
    powerChange,
    planned,
    state: 'todo',
    startedAt: null,
    endedAt: null,
    exitCode: null,
    output: '',
    printsSecret,
  };
}

/** Marks a step or command as started. */
export function markStarted(record: { state: StepState; startedAt: Millis | null; endedAt: Millis | null }): void {
  record.state = 'running';
  record.startedAt = Date.now();
  record.endedAt = null;
}

/** Marks a step or command as done, failed or cancelled. @param thrown the error that ended it, if any */
export function markEnded(record: { state: StepState; endedAt: Millis | null }, thrown?: unknown): void {
  record.endedAt = Date.now();
  if (thrown === undefined) record.state = 'done';
  else record.state = toWireError(thrown).code === 'cancelled' ? 'cancelled' : 'failed';
}

/** Appends to a command's output, and drops the oldest text beyond `maxOutputChars`. */
export function appendCommandOutput(command: CommandRecord, text: string): void {
  command.output = (command.output + text).slice(-maxOutputChars);
}

const formatNote = ({ note, slowWaits }: StepRecord): string =>
  [slowWaits.size > 0 ? 'the machine is slow' : '', note].filter((part) => part !== '').join(' · ');

/**
 * Whether the step's note is its result. That is so for a finished procedure, and for a finished wait that has a
 * `describeResult` hook.
 */
function isNoteTheResult({ step, state, note }: StepRecord): boolean {
  const reportsResult = step.kind === 'procedure' || (step.kind === 'wait' && step.describeResult !== undefined);
  return reportsResult && state === 'done' && note !== '';
}

/** Returns where the commands run if they all have the same target (a node, or `engine`), otherwise `all`. */
function getCommonTarget(commands: readonly CommandRecord[]): string {
  const targets = new Set(commands.map(({ on }) => on));
  const [firstTarget] = targets;
  return firstTarget !== undefined && targets.size === 1 ? firstTarget : 'all';
}
