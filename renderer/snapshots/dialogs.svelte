<script lang="ts">
  import { getShell } from '../lib/shell.svelte.ts';
  import ListDialog from './list-dialog.svelte';
  import NameDialog from './name-dialog.svelte';
  import { SnapshotTasks } from './snapshot-tasks.ts';

  // Mounts the dialogs about snapshots. Any page can open them through `shell.snapshotDialogs`.
  const shell = getShell();
  const { snapshotDialogs } = shell;
  const tasks = new SnapshotTasks(shell);
</script>

{#if snapshotDialogs.lab !== null}
  <NameDialog lab={snapshotDialogs.lab} {tasks} onClose={() => (snapshotDialogs.lab = null)} />
{/if}
{#if snapshotDialogs.list !== null}
  <ListDialog lab={snapshotDialogs.list.lab} {tasks} onClose={() => (snapshotDialogs.list = null)} />
{/if}
