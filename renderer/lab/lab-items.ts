import Camera from '@lucide/svelte/icons/camera';
import CircleDot from '@lucide/svelte/icons/circle-dot';
import CircleStop from '@lucide/svelte/icons/circle-stop';
import Copy from '@lucide/svelte/icons/copy';
import FileText from '@lucide/svelte/icons/file-text';
import History from '@lucide/svelte/icons/history';
import Play from '@lucide/svelte/icons/play';
import Square from '@lucide/svelte/icons/square';
import Trash2 from '@lucide/svelte/icons/trash-2';
import { appliesToSettings } from '../../shared/model/recipe.ts';
import type { LabTasks } from '../lib/lab-tasks.ts';
import type { MenuEntry, MenuItem } from '../parts/kinds.ts';
import type { ActionTasks } from './actions/action-tasks.svelte.ts';
import type { LabState } from './lab-state.svelte.ts';
import { words as pageWords } from '../lib/words.ts';
import type { RecordingState } from '../walkthrough/recording.svelte.ts';
import { labWords } from './words.ts';

interface LabMenuDependencies {
  readonly lab: LabState;
  readonly actions: ActionTasks;
  readonly labTasks: LabTasks;
  /** While a snapshot is taken, the nodes cannot be started or stopped. */
  readonly isTakingSnapshot: boolean;
  readonly onShowScript: (lab: string) => void;
  readonly onShowDocuments: () => void;
  /** The menu items for ports, data and lab files. */
  readonly dialogItems: readonly MenuItem[];
  /** The menu items for taking and restoring snapshots. */
  readonly snapshotItems: readonly MenuItem[];
  /** The menu entries for the walkthroughs that apply to this lab. */
  readonly walkthroughEntries: readonly MenuEntry[];
  readonly recording: RecordingState;
}

/** Builds the entries of the menu under the lab's name in the top bar. */
export function buildLabMenuItems({
  lab,
  actions,
  labTasks,
  isTakingSnapshot,
  onShowScript,
  onShowDocuments,
  dialogItems,
  snapshotItems,
  walkthroughEntries,
  recording,
}: LabMenuDependencies): readonly MenuEntry[] {
  const words = labWords.lab;
  const nodeStates = lab.liveView?.nodes.map((node) => node.state) ?? [];
  const hasNodeToStart = nodeStates.some((state) => state === 'stopped' || state === 'created');
  const hasNodeToStop = nodeStates.some((state) => state === 'running' || state === 'paused');
  const documents = lab.recipe?.documents;
  const hasDocuments = documents !== undefined && appliesToSettings(documents, lab.liveView?.request.settings ?? {});
  return [
    ...actions.listLabMenuEntries(),
    { id: 'script', title: words.script, icon: Copy, run: () => onShowScript(lab.name) },
    ...(hasDocuments
      ? [
          {
            id: 'documents',
            title: pageWords.documents.menuItem(documents.title),
            icon: FileText,
            run: () => onShowDocuments(),
          },
        ]
      : []),
    ...walkthroughEntries,
    recording.isOn
      ? { id: 'record', title: pageWords.walkthrough.endRecording, icon: CircleStop, run: () => void recording.end() }
      : { id: 'record', title: pageWords.walkthrough.record, icon: CircleDot, run: () => recording.begin() },
    ...dialogItems,
    {
      id: 'start',
      hasSeparatorAbove: true,
      title: words.startAll,
      icon: Play,
      disabled: isTakingSnapshot || !hasNodeToStart,
      run: () => void labTasks.start(lab.name),
    },
    {
      id: 'stop',
      title: words.stopAll,
      icon: Square,
      disabled: isTakingSnapshot || !hasNodeToStop,
      run: () => void labTasks.stop(lab.name),
    },
    ...snapshotItems.map((item) => ({ ...item, icon: item.id === 'restore' ? History : Camera })),
    {
      id: 'destroy',
      title: words.destroy,
      icon: Trash2,
      danger: true,
      hasSeparatorAbove: true,
      run: () => void labTasks.destroy(lab.name),
    },
  ];
}
