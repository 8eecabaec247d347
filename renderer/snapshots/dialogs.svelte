<script lang="ts">
  import { getShell } from '../lib/shell.svelte.ts';
  import NameDialog from './name-dialog.svelte';
  import { SnapshotTasks } from './snapshot-tasks.ts';

  // Mounts the dialog that names a new snapshot. Any page can open it by setting `shell.snapshotDialogs.lab` to the
  // name of a lab.
  const shell = getShell();
  const { snapshotDialogs } = shell;
  const tasks = new SnapshotTasks(shell);
</script>

{#if snapshotDialogs.lab !== null}
  <NameDialog lab={snapshotDialogs.lab} {tasks} onClose={() => (snapshotDialogs.lab = null)} />
{/if}
