import { toWireError } from '../../../../shared/errors.ts';
import { followLab } from '../../../../shared/rpc/follow-lab.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { BackendClient } from '../../../../shared/rpc/client.ts';
import type { CheckView } from '../../../../shared/walkthrough/view.ts';
import type { WalkthroughCheck } from '../../../../shared/walkthrough/walkthrough.ts';
import { evaluateCommandResult, evaluateViewCondition, type CheckResult } from '../checks/evaluate-check.ts';
import { parseCheckCondition, type CheckCondition } from '../checks/conditions.ts';
import type { LabShell } from './lab-shell.ts';

/**
 * The interval between two runs of a check's command. It grows with the command's duration, to keep the load near 1 %
 * of a core.
 */
const pollInterval = { minWhileUnmetMs: 2000, minOnceMetMs: 6000, multipleOfDuration: 100, maxMs: 10_000 };
/** The timeout for the command of a check. */
const commandTimeoutMs = 5000;

const unconfirmedMessage = 'Its command is new in the file. Start the walkthrough again to confirm it.';

interface ParsedCheck {
  readonly check: WalkthroughCheck;
  readonly condition: CheckCondition;
}

/**
 * Evaluates the checks of one walkthrough step continuously, until `close` is called. A check has one of two kinds of
 * condition:
 * - A `view` condition is evaluated on each new view of the lab.
 * - A `command` condition runs a command on a node at intervals, if the user has confirmed that command.
 *
 * A `CheckView` is the state of a check for display.
 */
export class LiveChecks {
  readonly #checks: readonly ParsedCheck[];
  readonly #checkViewById = new Map<string, CheckView>();
  readonly #closeController = new AbortController();
  readonly #timers = new Map<string, NodeJS.Timeout>();
  readonly #unsubscribeFromLab: () => void;

  constructor(
    private readonly deps: {
      readonly shell: LabShell;
      readonly client: Pick<BackendClient, 'subscribe'>;
      readonly checks: readonly WalkthroughCheck[];
      /** Whether the user has confirmed the command of a condition, or it needs no confirmation. */
      readonly isCommandAllowed: (condition: string) => boolean;
      readonly onChange: (views: Readonly<Record<string, CheckView>>) => void;
    },
  ) {
    this.#checks = deps.checks.flatMap((check) => {
      const condition = parseCheckCondition(check.condition);
      // A string is an error message. It does not occur, because the walkthrough's parser has rejected invalid
      // conditions.
      return typeof condition === 'string' ? [] : [{ check, condition }];
    });
    const isAllowed = ({ check, condition }: ParsedCheck) =>
      condition.kind === 'view' || deps.isCommandAllowed(check.condition);
    for (const parsedCheck of this.#checks) {
      const message = isAllowed(parsedCheck) ? '' : unconfirmedMessage;
      this.#checkViewById.set(parsedCheck.check.id, { state: 'unknown', message, since: Date.now() });
    }
    const lab = deps.shell.lab;
    this.#unsubscribeFromLab = followLab(
      deps.client,
      lab,
      (labView) => this.#onLabView(labView),
      () => this.#publishResultForAll({ state: 'unknown', message: `There is no lab ${lab}.` }),
    );
    for (const parsedCheck of this.#checks)
      if (parsedCheck.condition.kind === 'command' && isAllowed(parsedCheck)) this.#pollCommand(parsedCheck);
  }

  get checkViews(): Readonly<Record<string, CheckView>> {
    return Object.fromEntries(this.#checkViewById);
  }

  close(): void {
    this.#closeController.abort();
    this.#unsubscribeFromLab();
    for (const timer of this.#timers.values()) clearTimeout(timer);
  }

  #onLabView(labView: LabView): void {
    const results = this.#checks.flatMap(({ check, condition }): [string, CheckResult][] =>
      condition.kind === 'view' ? [[check.id, evaluateViewCondition(condition, labView)]] : [],
    );
    this.#publishResults(results);
  }

  /** Runs the command of a check, publishes the result, and schedules the next run. */
  #pollCommand(parsedCheck: ParsedCheck): void {
    if (parsedCheck.condition.kind !== 'command') return;
    const { node, command } = parsedCheck.condition;
    const { shell } = this.deps;
    const signal = this.#closeController.signal;
    const startedAt = performance.now();
    void shell
      .execCheckCommand(node, shell.substituteVariables({ text: command }), { timeoutMs: commandTimeoutMs, signal })
      .then(({ exitCode, stdout, stderr, timedOut }): CheckResult => {
        if (timedOut)
          return { state: 'unknown', message: `The command did not end within ${commandTimeoutMs / 1000} s.` };
        return evaluateCommandResult(node, exitCode, shell.maskSecrets(`${stdout}\n${stderr}`));
      })
      .catch((thrown: unknown): CheckResult => ({ state: 'unknown', message: toWireError(thrown).message }))
      .then((result) => {
        if (signal.aborted) return;
        this.#publishResults([[parsedCheck.check.id, result]]);
        const durationMs = performance.now() - startedAt;
        const intervalMs = Math.max(
          result.state === 'done' ? pollInterval.minOnceMetMs : pollInterval.minWhileUnmetMs,
          Math.min(pollInterval.maxMs, durationMs * pollInterval.multipleOfDuration),
        );
        this.#timers.set(
          parsedCheck.check.id,
          setTimeout(() => this.#pollCommand(parsedCheck), intervalMs),
        );
      });
  }

  #publishResultForAll(result: CheckResult): void {
    this.#publishResults(this.#checks.map(({ check }) => [check.id, result]));
  }

  /** Stores results by check ID, and calls `onChange` if any has changed. */
  #publishResults(results: readonly (readonly [string, CheckResult])[]): void {
    let hasChanged = false;
    for (const [id, { state, message }] of results) {
      const previous = this.#checkViewById.get(id);
      if (previous?.state === state && previous.message === message) continue;
      const stateEnteredAt = previous?.state === state ? previous.since : Date.now();
      this.#checkViewById.set(id, { state, message, since: stateEnteredAt });
      hasChanged = true;
    }
    if (hasChanged && !this.#closeController.signal.aborted) this.deps.onChange(this.checkViews);
  }
}
