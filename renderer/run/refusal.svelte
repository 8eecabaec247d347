<script lang="ts">
  import type { WireError } from '../../shared/errors.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import RichText from '../parts/rich-text.svelte';

  /** The notice above a run's steps when the run was refused before it changed anything. */
  interface Props {
    runId: string;
    error: WireError;
  }
  let { runId, error }: Props = $props();
  const shell = getShell();
</script>

<!--
  Neither Retry nor Undo is offered: the same attempt would be refused again, and there is nothing to undo. The only
  button calls `run.keep`, which ends the run and leaves the lab as it is.
-->
<div class="refusal" role="alert">
  <p><b><RichText text={error.message} /></b></p>
  {#if error.fix}<p><RichText isAdvice text={error.fix} /></p>{/if}
  <Button small kind="primary" onclick={() => void shell.awaitOrShowError(shell.client.call('run.keep', { runId }))}>
    {words.run.closeRefusal}
  </Button>
</div>

<style>
  .refusal {
    display: grid;
    justify-items: start;
    gap: 8px;
    padding: 12px 20px;
    border-bottom: 1px solid var(--warn-line);
    background: var(--warn-soft);
    overflow-wrap: anywhere;
  }
</style>
