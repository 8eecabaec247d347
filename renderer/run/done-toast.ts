import type { RunView } from '../../shared/model/run.ts';
import { formatPreciseDuration } from '../lib/format.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { words } from '../lib/words.ts';

/** Shows a toast for a run that has succeeded. It links to the run's steps, because they disappear from the screen. */
export function showDoneToast(shell: Shell, { id, title, startedAt, endedAt }: RunView): void {
  shell.toasts.show({
    mark: 'ok',
    title: words.run.finishedIn(title, formatPreciseDuration((endedAt ?? startedAt) - startedAt)),
    action: { title: words.run.steps, run: () => shell.router.go({ page: 'run', runId: id }) },
  });
}
