import { faults, type Fault } from '../../../shared/model/drill.ts';
import type { Result } from '../../../shared/model/result.ts';
import type { RunKind } from '../../../shared/model/run.ts';
import type { Action } from '../../lib/actions.svelte.ts';
import type { Shell } from '../../lib/shell.svelte.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { labWords } from '../words.ts';
import { showTrial } from './show-trial.ts';

const words = labWords.test;

/** In the order of the sheet. */
export const testKinds = ['drill', 'proof', 'experiment'] as const;

/** What the Test sheet begins with. What is left out gets its default. */
export interface AskedTest {
  readonly kind: (typeof testKinds)[number];
  /** Of a drill. */
  readonly fault?: Fault;
  /** The name of an experiment that is part of Quorate. */
  readonly shipped?: string;
  /** Of an experiment with random faults. */
  readonly seed?: number;
}

/** The test that left a result. The file of an experiment is not kept, so the user chooses it again. */
export function askedAgain(result: Result): AskedTest {
  if (result.kind === 'drill')
    return { kind: 'drill', ...(result.figures === null ? {} : { fault: result.figures.fault }) };
  if (result.kind !== 'experiment') return { kind: 'proof' };
  if (result.figures === null) return { kind: 'experiment' };
  const { name, seed } = result.figures;
  return { kind: 'experiment', ...(seed == null ? { shipped: name } : { seed }) };
}

/** The Test sheet of a lab, which starts drills, proofs and experiments. */
export class TestState {
  /** Null while the sheet is closed. */
  asked = $state.raw<AskedTest | null>(null);

  constructor(
    private readonly shell: Shell,
    private readonly lab: LabState,
  ) {}

  /** Whether the recipe has a test client. */
  get isOffered(): boolean {
    return this.lab.recipe?.drills !== undefined && this.lab.live?.concealed !== true;
  }

  /** Why none can be started now. Null if one can. */
  get obstacle(): string | null {
    return this.lab.live?.runId === null ? null : words.busy;
  }

  /** A test changes the present, so the present is shown. */
  readonly open = (asked: AskedTest = { kind: 'drill' }): void => {
    this.lab.past.live();
    this.asked = asked;
  };

  readonly close = (): void => {
    this.asked = null;
  };

  /** Shows a run beside the canvas. @throws the backend's refusal */
  follow(kind: RunKind, started: Promise<{ readonly runId: string }>): Promise<void> {
    return showTrial(this.shell, this.lab, kind, started);
  }

  /** For the palette. */
  actions(): readonly Action[] {
    const { live, recipe } = this.lab;
    const database = live?.databases.find(({ id }) => id === recipe?.drills?.database);
    if (database === undefined) return [];
    const entry = (id: string, title: string, also: string, asked: AskedTest): Action => ({
      id,
      title,
      also,
      group: words.group,
      ...(this.obstacle === null ? {} : { unavailable: this.obstacle }),
      run: () => this.open(asked),
    });
    return [
      ...faults.map((fault) =>
        entry(`drill:${fault}`, words.drill.palette(fault, database.short), words.drill.also, { kind: 'drill', fault }),
      ),
      entry('prove', words.proof.palette, words.proof.also, { kind: 'proof' }),
      entry('experiment', words.experiment.palette, words.experiment.also, { kind: 'experiment' }),
    ];
  }
}
