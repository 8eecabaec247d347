<script lang="ts">
  import Lines from '../lines.svelte';
  import { formatArrowhead, formatRoundedPath, type OrthogonalPath } from '../paths.ts';

  /** The thin arrows from a client to its servers. */
  interface Props {
    lines: readonly OrthogonalPath[];
  }
  let { lines }: Props = $props();
</script>

{#if lines.length > 0}
  <Lines>
    {#each lines as points, index (index)}
      <path class="connection" d={formatRoundedPath(points, 8)} />
      <path class="head" d={formatArrowhead(points, 9)} />
    {/each}
  </Lines>
{/if}

<style>
  .connection {
    stroke: var(--ink-3);
  }
  .head {
    fill: var(--ink-3);
    stroke: none;
  }
</style>
