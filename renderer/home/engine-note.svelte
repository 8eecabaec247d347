<script lang="ts">
  import RefreshCw from '@lucide/svelte/icons/refresh-cw';
  import type { EngineNoteGroup } from '../lib/engine-text.ts';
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
    notes: EngineNoteGroup;
  }
  let { notes }: Props = $props();
  const note = $derived(notes[0]);
  const text = $derived([...notes.slice(1).map(({ message }) => message), note.why].join(' '));
  const shell = getShell();
  let isChecking = $state(false);

  async function checkAgain(): Promise<void> {
    isChecking = true;
    await shell.awaitOrShowError(shell.stores.recheckEngine());
    isChecking = false;
  }
</script>

<Notice kind={note.blocksLabs ? 'danger' : 'warn'} title={note.message} {text}>
  {#if note.detail}<p class="sub t12 detail">{words.home.preflightError} <code>{note.detail}</code></p>{/if}
  {#if note.fix !== ''}<div class="fix"><CommandLine command={note.fix} /></div>{/if}
  {#snippet actions()}
    <Button small icon={RefreshCw} busy={isChecking} onclick={() => void checkAgain()}>
      {words.common.checkAgain}
    </Button>
  {/snippet}
</Notice>

<style>
  .detail {
    overflow-wrap: anywhere;
  }
  .fix {
    max-width: 560px;
    margin-top: 8px;
  }
</style>
