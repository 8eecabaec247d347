import { drillFaults, type DrillFault } from '../../../shared/model/drill.ts';
import type { ResultEntry } from '../../../shared/model/result.ts';
import type { RunKind } from '../../../shared/model/run.ts';
import type { PaletteAction } from '../../lib/actions.svelte.ts';
import type { Shell } from '../../lib/shell.svelte.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { labWords } from '../words.ts';
import { emptyApplicationForm, fillApplicationForm, type ApplicationForm } from './application-form.ts';
import { showTrial } from './show-trial.ts';

const words = labWords.test;

/** The kinds of test, in the order in which the Test sheet shows them. */
export const testKinds = ['drill', 'proof', 'experiment'] as const;

/** The initial choices of the Test sheet. Omitted fields get their defaults. */
export interface TestPreset {
  readonly kind: (typeof testKinds)[number];
  /** The fault of a drill. */
  readonly fault?: DrillFault;
  /** A shipped experiment, or one that came from a file. */
  readonly experiment?: { readonly name: string; readonly title: string };
  /** The seed of an experiment with random faults. */
  readonly seed?: number;
  /** The application of an earlier result, or `typed` for the one that the form already has. */
  readonly application?: Pick<ApplicationForm, 'image' | 'command'> | 'typed';
}

/**
 * Returns the choices that repeat the test behind a stored result. An experiment's file is not stored, so the user has
 * to choose it again.
 */
export function getPresetForResult(result: ResultEntry): TestPreset {
  if (result.kind === 'drill')
    return { kind: 'drill', ...(result.figures === null ? {} : { fault: result.figures.fault }) };
  if (result.kind !== 'experiment') return { kind: 'proof' };
  if (result.figures === null) return { kind: 'experiment' };
  const { name, title, seed, application } = result.figures;
  const isRandom = seed != null;
  return {
    kind: 'experiment',
    ...(isRandom ? { seed } : { experiment: { name, title } }),
    ...(application && { application: { image: application.image, command: application.command ?? '' } }),
  };
}

/** The state of a lab's Test sheet, the dialog that starts drills, proofs and experiments. */
export class TestState {
  /** The sheet's current preset, or null while it is closed. */
  sheetPreset = $state.raw<TestPreset | null>(null);
  /** It outlasts the sheet, so that a run can be repeated with one change. */
  applicationForm = $state<ApplicationForm>({ ...emptyApplicationForm });

  constructor(
    private readonly shell: Shell,
    private readonly lab: LabState,
  ) {}

  /** Whether tests are offered: the recipe has a test client, and no challenge conceals the lab's state. */
  get isOffered(): boolean {
    return this.lab.recipe?.drills !== undefined && this.lab.liveView?.concealed !== true;
  }

  /** Why no test can be started at present, or null if one can. */
  get unavailableReason(): string | null {
    const isLabIdle = this.lab.liveView?.runId === null;
    return isLabIdle ? null : words.labIsBusy;
  }

  /** Opens the sheet. A test acts on the present, so the screen returns to the live view. */
  readonly open = (preset: TestPreset = { kind: 'drill' }): void => {
    this.lab.pastViews.returnToLive();
    const { application, experiment, seed } = preset;
    if (application === 'typed') this.applicationForm.isEnabled = true;
    else if (application !== undefined) this.applicationForm = fillApplicationForm(this.applicationForm, application);
    else if (experiment !== undefined || seed !== undefined) this.applicationForm.isEnabled = false;
    this.sheetPreset = preset;
  };

  readonly close = (): void => {
    this.sheetPreset = null;
  };

  /** Waits until a test has started, and shows its run beside the canvas. @throws if the backend refuses to start it */
  showRunOnceStarted(kind: RunKind, startRequest: Promise<{ readonly runId: string }>): Promise<void> {
    return showTrial(this.shell, this.lab, kind, startRequest);
  }

  /** Returns the command palette's entries for tests. */
  listPaletteActions(): readonly PaletteAction[] {
    const { liveView, recipe } = this.lab;
    const database = liveView?.databases.find(({ id }) => id === recipe?.drills?.database);
    if (database === undefined) return [];
    const buildEntry = (id: string, title: string, searchKeywords: string, preset: TestPreset): PaletteAction => ({
      id,
      title,
      keywords: searchKeywords,
      group: words.paletteGroup,
      ...(this.unavailableReason === null ? {} : { unavailableReason: this.unavailableReason }),
      run: () => this.open(preset),
    });
    return [
      ...drillFaults.map((fault) =>
        buildEntry(`drill:${fault}`, words.drill.paletteTitle(fault, database.short), words.drill.searchKeywords, {
          kind: 'drill',
          fault,
        }),
      ),
      buildEntry('prove', words.proof.paletteTitle, words.proof.searchKeywords, { kind: 'proof' }),
      buildEntry('experiment', words.experiment.paletteTitle, words.experiment.searchKeywords, { kind: 'experiment' }),
      buildEntry('application', words.application.paletteTitle, words.application.searchKeywords, {
        kind: 'experiment',
        application: 'typed',
      }),
    ];
  }
}
