<script lang="ts">
  import Download from '@lucide/svelte/icons/download';
  import { toWireError, type WireError } from '../../shared/errors.ts';
  import { saveFile } from '../lib/save-file.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import CopyButton from '../parts/copy-button.svelte';
  import Dialog from '../parts/dialog.svelte';
  import Notice from '../parts/notice.svelte';

  /** A dialog that shows the shell script that deploys a lab, for copying or saving. */
  interface Props {
    lab: string;
    onClose: () => void;
  }
  let { lab, onClose }: Props = $props();
  const shell = getShell();
  let script = $state.raw<string | null>(null);
  let error = $state.raw<WireError | null>(null);

  $effect(() => {
    shell.client.call('lab.script', { lab }).then(
      (response) => (script = response.script),
      (thrown: unknown) => (error = toWireError(thrown)),
    );
  });
</script>

<Dialog open title={words.script.title(lab)} lead={words.script.introduction} width={760} {onClose}>
  {#if error !== null}
    <Notice kind="danger" title={error.message} text={error.fix ?? ''} />
  {:else}
    <!-- A region that scrolls must be reachable by keyboard. -->
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <pre class="listing" tabindex="0" aria-label={words.script.title(lab)}>{script ?? ''}</pre>
  {/if}
  {#snippet actions()}
    <Button onclick={onClose}>{words.common.close}</Button>
    {#if script !== null}
      {@const text = script}
      <Button icon={Download} onclick={() => void saveFile(shell, `${lab}.sh`, text)}>
        {words.script.save}
      </Button>
      <CopyButton {text} showsLabel small={false} />
    {/if}
  {/snippet}
</Dialog>

<style>
  pre {
    min-height: 160px;
    max-height: 56vh;
  }
</style>
