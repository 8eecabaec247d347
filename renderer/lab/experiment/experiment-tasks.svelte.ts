import FlaskConical from '@lucide/svelte/icons/flask-conical';
import type { ExperimentAsked } from '../../../shared/model/experiment.ts';
import type { Action } from '../../lib/actions.svelte.ts';
import { resultsRoute } from '../../lib/route.svelte.ts';
import type { Shell } from '../../lib/shell.svelte.ts';
import type { MenuItem } from '../../parts/kinds.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { labWords } from '../words.ts';

const words = labWords.experiment;

export type ExperimentDialog = { readonly of: 'start' };

/** Starts the experiments of one lab, and opens their reports. */
export class ExperimentTasks {
  /** Null while none is open. */
  dialog = $state.raw<ExperimentDialog | null>(null);

  constructor(
    private readonly shell: Shell,
    private readonly lab: LabState,
  ) {}

  /** Whether the recipe has a test client. */
  get isOffered(): boolean {
    return this.lab.recipe?.drills !== undefined;
  }

  /** Why none can be started now. Null if one can. */
  get obstacle(): string | null {
    return this.lab.live?.runId === null ? null : words.busy;
  }

  readonly choose = (): void => {
    this.dialog = { of: 'start' };
  };

  readonly showReport = (id: string): void => {
    this.shell.router.go(resultsRoute(this.lab.name, id));
  };

  readonly close = (): void => {
    this.dialog = null;
  };

  /** Shows the experiment beside the lab. @throws the backend's refusal */
  async start({ source, force }: ExperimentAsked): Promise<void> {
    const { name: lab, client, past } = this.lab;
    const { runId } = await client.call('lab.experiment', { lab, source, force });
    this.close();
    past.live();
    this.shell.follow(lab, runId, 'experiment');
  }

  /** The entry of a menu that starts one. Empty if the recipe has none. */
  startItem(): readonly MenuItem[] {
    if (!this.isOffered) return [];
    const { obstacle } = this;
    const item = { id: 'experiment', title: words.item, icon: FlaskConical, run: this.choose };
    return [obstacle === null ? item : { ...item, disabled: true, note: obstacle }];
  }

  /** For the palette. */
  actions(): readonly Action[] {
    if (!this.isOffered) return [];
    const { obstacle } = this;
    const { group } = words;
    return [
      {
        id: 'experiment',
        title: words.item,
        group,
        also: words.also,
        ...(obstacle === null ? {} : { unavailable: obstacle }),
        run: this.choose,
      },
    ];
  }
}
