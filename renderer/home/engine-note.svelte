<script lang="ts">
  import RefreshCw from '@lucide/svelte/icons/refresh-cw';
  import type { EngineNote } from '../../shared/model/engine.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import CommandLine from '../parts/command-line.svelte';
  import Notice from '../parts/notice.svelte';

  /**
   * A notice on the home page about a problem of a container engine that responds, with the command that fixes it and
   * a button to check again.
   */
  interface Props {
    /** The problem that the engine's health check has found. */
    note: EngineNote;
  }
  let { note }: Props = $props();
  const shell = getShell();
  let isChecking = $state(false);

  async function checkAgain(): Promise<void> {
    isChecking = true;
    await shell.awaitOrShowError(shell.stores.recheckEngine());
    isChecking = false;
  }
</script>

<Notice kind={note.blocksLabs ? 'danger' : 'warn'} title={note.message} text={note.why}>
  {#if note.fix !== ''}<div class="fix"><CommandLine command={note.fix} /></div>{/if}
  {#snippet actions()}
    <Button small icon={RefreshCw} busy={isChecking} onclick={() => void checkAgain()}>
      {words.common.checkAgain}
    </Button>
  {/snippet}
</Notice>

<style>
  .fix {
    max-width: 560px;
    margin-top: 8px;
  }
</style>
