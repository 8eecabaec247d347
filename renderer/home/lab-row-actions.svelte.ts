import type { LabSummary } from '../../shared/model/lab.ts';
import { LabTasks } from '../lib/lab-tasks.ts';
import { RemedyRunner } from '../lib/remedies.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { words } from '../lib/words.ts';
import type { MenuItem } from '../parts/kinds.ts';
import { buildSnapshotMenuItems } from '../snapshots/items.ts';
import { SnapshotTasks } from '../snapshots/snapshot-tasks.ts';
import type { LabRowContent } from './lab-row.ts';

/** The actions behind the buttons and the menu of one lab on the home page. */
export class LabRowActions {
  /** Whether the suggested action is running. */
  isBusy = $state(false);
  readonly #tasks: LabTasks;

  constructor(
    private readonly shell: Shell,
    private readonly getLab: () => LabSummary,
  ) {
    this.#tasks = new LabTasks(shell);
  }

  open(): void {
    this.shell.router.go({ page: 'lab', lab: this.getLab().name });
  }

  /** Runs the action that the row suggests for the lab's state. */
  async runSuggestion(suggestion: LabRowContent['suggestedAction']): Promise<void> {
    if (suggestion.do === 'open') return this.open();
    const { name } = this.getLab();
    this.isBusy = true;
    if (suggestion.do === 'finish-restore') await new SnapshotTasks(this.shell).finishRestore(name);
    else if (suggestion.do === 'start-all') await this.#tasks.start(name);
    else await new RemedyRunner(this.shell).apply(name, suggestion.remedy);
    this.isBusy = false;
  }

  /** Returns the items of the lab's menu. `showScript` opens the dialog with the lab's deploy script. */
  buildMenuItems(showScript: () => void): readonly MenuItem[] {
    const { name, runId } = this.getLab();
    const tasks = this.#tasks;
    const hasSnapshotRun = this.shell.stores.findSnapshotRun(name) !== undefined;
    const hasActiveRun = runId !== null;
    return [
      { id: 'open', title: words.row.open, run: () => this.open() },
      {
        id: 'start',
        title: words.row.startAll,
        hasSeparatorAbove: true,
        disabled: hasSnapshotRun,
        run: () => void tasks.start(name),
      },
      { id: 'stop', title: words.row.stopAll, disabled: hasSnapshotRun, run: () => void tasks.stop(name) },
      ...buildSnapshotMenuItems(this.shell, name, hasActiveRun),
      { id: 'script', title: words.row.script, hasSeparatorAbove: true, run: showScript },
      {
        id: 'destroy',
        title: words.row.destroy,
        danger: true,
        hasSeparatorAbove: true,
        run: () => void tasks.destroy(name),
      },
    ];
  }
}
