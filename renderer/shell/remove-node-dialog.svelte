<script lang="ts">
  import { isPrintableKey } from '../lib/key-press.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Dialog from '../parts/dialog.svelte';
  import { ResizeForecastState } from './resize-forecast-state.svelte.ts';
  import ResizeForecast from './resize-forecast.svelte';

  /** The dialog that forecasts the removal of a node, and asks for confirmation. */
  interface Props {
    lab: string;
    node: string;
    force: boolean;
    /** False for a member whose container is already gone. */
    hasContainer: boolean;
    onClose: () => void;
  }
  let { lab, node, force, hasContainer, onClose }: Props = $props();
  const shell = getShell();
  const forecast = new ResizeForecastState();
  const request = $derived({ lab, node, ...(force ? { force } : {}) });
  let cancelButton = $state<HTMLButtonElement | null>(null);

  $effect(() => {
    const input = request;
    return forecast.follow((signal) => shell.client.call('member.previewRemove', input, signal));
  });

  async function removeNode(): Promise<void> {
    const input = request;
    onClose();
    const startedRun = await shell.awaitOrShowError(shell.client.call('member.remove', input));
    if (startedRun !== undefined) shell.followRun(input.lab, startedRun.runId);
  }

  /** Typed text was probably meant for a terminal, so the question has not been read. */
  function onkeydown(event: KeyboardEvent): void {
    if (event.defaultPrevented || !isPrintableKey(event)) return;
    event.preventDefault();
    onClose();
  }
</script>

<svelte:window {onkeydown} />

<Dialog
  open
  title={words.resize.removeTitle(node)}
  {...hasContainer ? { lead: words.resize.removeLead(lab, node) } : {}}
  width={520}
  {onClose}
  focus={() => cancelButton}
>
  <ResizeForecast state={forecast} />
  {#if force}<p class="sub">{words.resize.forcedRemovalNote(node)}</p>{/if}
  {#snippet actions()}
    <Button bind:element={cancelButton} onclick={onClose}>{words.common.cancel}</Button>
    <Button kind="danger-primary" disabled={!forecast.canStart} onclick={() => void removeNode()}>
      {words.resize.removeButton(node)}
    </Button>
  {/snippet}
</Dialog>

<style>
  p {
    margin-top: 12px;
  }
</style>
