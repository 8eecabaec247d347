import type { RunKind } from '../../../shared/model/run.ts';
import type { Shell } from '../../lib/shell.svelte.ts';
import type { LabState } from '../lab-state.svelte.ts';

/**
 * Waits until a drill, a proof or an experiment has started, and shows its progress beside the canvas.
 * @throws if the backend refuses to start it
 */
export async function showTrial(
  shell: Shell,
  lab: LabState,
  kind: RunKind,
  startRequest: Promise<{ readonly runId: string }>,
): Promise<void> {
  const { runId } = await startRequest;
  const { route } = shell.router;
  lab.pastViews.returnToLive();
  lab.setLabSelected(false);
  shell.followRun(lab.name, runId, kind);
  // Go to the canvas, in case the lab's Results tab is open. Do not pull the user back if they have left the lab
  // meanwhile.
  const isLabStillOpen = route.page === 'lab' && route.lab === lab.name;
  if (isLabStillOpen) shell.router.go({ page: 'lab', lab: lab.name });
}
