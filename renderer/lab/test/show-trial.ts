import type { RunKind } from '../../../shared/model/run.ts';
import type { Shell } from '../../lib/shell.svelte.ts';
import type { LabState } from '../lab-state.svelte.ts';

/**
 * Waits until a drill, a proof or an experiment has started, and shows its card beside the canvas.
 * @throws if the backend refuses to start it
 */
export async function showTrial(
  shell: Shell,
  lab: LabState,
  kind: RunKind,
  started: Promise<{ readonly runId: string }>,
): Promise<void> {
  const { runId } = await started;
  const { route } = shell.router;
  lab.past.returnToLive();
  lab.setLabSelected(false);
  shell.followRun(lab.name, runId, kind);
  // Switch to the canvas if the trial was started from the lab's Results, but not if the user has left the lab
  // meanwhile.
  if (route.page === 'lab' && route.lab === lab.name) shell.router.go({ page: 'lab', lab: lab.name });
}
