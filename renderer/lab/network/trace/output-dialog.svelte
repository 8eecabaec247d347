<script lang="ts">
  import type { PacketTrace } from '../../../../shared/network/trace.ts';
  import { words as pageWords } from '../../../lib/words.ts';
  import Button from '../../../parts/button.svelte';
  import CommandLine from '../../../parts/command-line.svelte';
  import CopyButton from '../../../parts/copy-button.svelte';
  import Dialog from '../../../parts/dialog.svelte';
  import { networkWords } from '../words.ts';

  /** The dialog that shows the raw output of `ovn-trace` for the last trace, and the command that produced it. */
  interface Props {
    simulation: NonNullable<PacketTrace['simulation']>;
    onClose: () => void;
  }
  let { simulation, onClose }: Props = $props();

  const words = networkWords.trace;
</script>

<Dialog open title={words.outputTitle} lead={words.ranOnNode(simulation.node)} width={1000} {onClose}>
  <CommandLine command={simulation.command} />
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <pre role="region" aria-label={words.outputTitle} tabindex="0">{simulation.output}</pre>
  {#snippet actions()}
    <CopyButton text={simulation.output} name={words.copyOutput} showsLabel small={false} />
    <Button onclick={onClose}>{pageWords.common.close}</Button>
  {/snippet}
</Dialog>

<style>
  pre {
    max-height: calc(100vh - 270px);
    margin-top: 8px;
    padding: 8px 12px;
    overflow: auto;
    border: 1px solid var(--line);
    border-radius: var(--r-4);
    background: var(--sunken);
    font: 12px/16px var(--mono);
  }
</style>
