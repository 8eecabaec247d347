<script lang="ts">
  import RefreshCw from '@lucide/svelte/icons/refresh-cw';
  import type { EngineNote } from '../../shared/model/engine.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import CommandLine from '../parts/command-line.svelte';
  import Notice from '../parts/notice.svelte';

  interface Props {
    /** A problem of an engine that responds. */
    note: EngineNote;
  }
  let { note }: Props = $props();
  const shell = getShell();
  let looking = $state(false);

  async function look(): Promise<void> {
    looking = true;
    await shell.attempt(shell.stores.lookAgain());
    looking = false;
  }
</script>

<Notice kind="warn" title={note.message} text={note.why}>
  <div class="fix"><CommandLine command={note.fix} /></div>
  {#snippet actions()}
    <Button small icon={RefreshCw} busy={looking} onclick={() => void look()}>{words.common.lookAgain}</Button>
  {/snippet}
</Notice>

<style>
  .fix {
    max-width: 560px;
    margin-top: 8px;
  }
</style>
