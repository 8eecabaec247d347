import { toWireError } from '../../../../shared/errors.ts';
import { followLab } from '../../../../shared/rpc/follow-lab.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Client } from '../../../../shared/rpc/client.ts';
import type { CheckView } from '../../../../shared/walkthrough/view.ts';
import type { Check } from '../../../../shared/walkthrough/walkthrough.ts';
import { askCommand, askView, type Answer } from '../checks/ask-view.ts';
import { readCondition, type Condition } from '../checks/conditions.ts';
import type { LabShell } from './lab-shell.ts';

/**
 * Milliseconds between two runs of the command of a check: at least this, while it is open and once it is done. One
 * that takes longer runs less often, so that it uses no more than 1 % of a core, but at least every `most`.
 */
const pause = { open: 2000, done: 6000, share: 100, most: 10_000 };
/** Milliseconds for such a command. */
const commandTimeout = 5000;

const unconfirmed = 'Its command is new in the file. Start the walkthrough again to confirm it.';

interface Asked {
  readonly check: Check;
  readonly condition: Condition;
}

/**
 * Asks the checks of one step again and again, until it is closed: conditions on the lab with each new view of it,
 * commands at intervals.
 */
export class LiveChecks {
  readonly #asked: readonly Asked[];
  readonly #views = new Map<string, CheckView>();
  readonly #closing = new AbortController();
  readonly #timers = new Map<string, NodeJS.Timeout>();
  readonly #unwatch: () => void;

  constructor(
    private readonly deps: {
      readonly shell: LabShell;
      readonly client: Pick<Client, 'subscribe'>;
      readonly checks: readonly Check[];
      /** Whether the command of a condition may run without another question. */
      readonly mayRun: (condition: string) => boolean;
      readonly onChange: (views: Readonly<Record<string, CheckView>>) => void;
    },
  ) {
    this.#asked = deps.checks.flatMap((check) => {
      const condition = readCondition(check.condition);
      // The parser has refused others.
      return typeof condition === 'string' ? [] : [{ check, condition }];
    });
    const isAllowed = ({ check, condition }: Asked) => condition.kind === 'view' || deps.mayRun(check.condition);
    for (const one of this.#asked) {
      const message = isAllowed(one) ? '' : unconfirmed;
      this.#views.set(one.check.id, { state: 'unknown', message, since: Date.now() });
    }
    const lab = deps.shell.lab;
    this.#unwatch = followLab(
      deps.client,
      lab,
      (view) => this.#onView(view),
      () => this.#answerAll({ state: 'unknown', message: `There is no lab ${lab}.` }),
    );
    for (const one of this.#asked) if (one.condition.kind === 'command' && isAllowed(one)) this.#askCommand(one);
  }

  get views(): Readonly<Record<string, CheckView>> {
    return Object.fromEntries(this.#views);
  }

  close(): void {
    this.#closing.abort();
    this.#unwatch();
    for (const timer of this.#timers.values()) clearTimeout(timer);
  }

  #onView(view: LabView): void {
    const answers = this.#asked.flatMap(({ check, condition }): [string, Answer][] =>
      condition.kind === 'view' ? [[check.id, askView(condition, view)]] : [],
    );
    this.#notify(answers);
  }

  #askCommand(one: Asked): void {
    if (one.condition.kind !== 'command') return;
    const { node, command } = one.condition;
    const { shell } = this.deps;
    const signal = this.#closing.signal;
    const began = performance.now();
    void shell
      .exec(node, shell.fill({ text: command }), { timeout: commandTimeout, signal })
      .then(({ exitCode, stdout, stderr, timedOut }): Answer => {
        if (timedOut)
          return { state: 'unknown', message: `The command did not end within ${commandTimeout / 1000} s.` };
        return askCommand(node, exitCode, shell.mask(`${stdout}\n${stderr}`));
      })
      .catch((thrown: unknown): Answer => ({ state: 'unknown', message: toWireError(thrown).message }))
      .then((answer) => {
        if (signal.aborted) return;
        this.#notify([[one.check.id, answer]]);
        const took = performance.now() - began;
        const interval = Math.max(
          answer.state === 'done' ? pause.done : pause.open,
          Math.min(pause.most, took * pause.share),
        );
        this.#timers.set(
          one.check.id,
          setTimeout(() => this.#askCommand(one), interval),
        );
      });
  }

  #answerAll(answer: Answer): void {
    this.#notify(this.#asked.map(({ check }) => [check.id, answer]));
  }

  #notify(answers: readonly (readonly [string, Answer])[]): void {
    let hasChanged = false;
    for (const [id, { state, message }] of answers) {
      const before = this.#views.get(id);
      if (before?.state === state && before.message === message) continue;
      const since = before?.state === state ? before.since : Date.now();
      this.#views.set(id, { state, message, since });
      hasChanged = true;
    }
    if (hasChanged && !this.#closing.signal.aborted) this.deps.onChange(this.views);
  }
}
