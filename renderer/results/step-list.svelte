<script lang="ts">
  import type { ReportedStep } from '../../shared/model/result-report.ts';
  import Unbroken from '../parts/unbroken.svelte';
  import { resultWords as words } from './words.ts';

  /** The steps of a finished run with their commands, in the report of a result. */
  interface Props {
    steps: readonly ReportedStep[];
  }
  let { steps }: Props = $props();
</script>

<ol class="t12">
  {#each steps as { title, hasFailed, commands }, index (index)}
    <li>
      <Unbroken text={title} />
      {#if hasFailed}<b class="c-danger">{words.failedStep}</b>{/if}
      {#each commands as { on: nodeOrEngine, line }, commandIndex (commandIndex)}
        <p><span class="dim">{nodeOrEngine}</span><code class="sub"><Unbroken text={line} /></code></p>
      {/each}
    </li>
  {/each}
</ol>

<style>
  ol {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 8px;
  }
  p {
    display: grid;
    grid-template-columns: 64px minmax(0, 1fr);
    margin: 2px 0 0 12px;
    overflow-wrap: anywhere;
  }
</style>
