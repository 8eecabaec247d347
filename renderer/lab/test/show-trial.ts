import type { RunKind } from '../../../shared/model/run.ts';
import type { Shell } from '../../lib/shell.svelte.ts';
import type { LabState } from '../lab-state.svelte.ts';

/** Shows a drill, a proof or an experiment beside the canvas once it has begun. @throws the backend's refusal */
export async function showTrial(
  shell: Shell,
  lab: LabState,
  kind: RunKind,
  started: Promise<{ readonly runId: string }>,
): Promise<void> {
  const { runId } = await started;
  const { route } = shell.router;
  lab.past.live();
  lab.selectWhole(false);
  shell.follow(lab.name, runId, kind);
  // The user may have begun it in Results, or have left the lab meanwhile.
  if (route.page === 'lab' && route.lab === lab.name) shell.router.go({ page: 'lab', lab: lab.name });
}
