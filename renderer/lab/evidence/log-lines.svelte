<script lang="ts">
  import type { OnNodes } from '../../../shared/incident/merge-evidence.ts';
  import type { NewLogLine } from '../../../shared/model/evidence.ts';
  import { describeRepetition } from '../../../shared/text/evidence.ts';
  import { formatNodeList } from '../../../shared/text/link-summary.ts';
  import Quote from '../incident/quote.svelte';

  /** Kinds of log line that are new, each with its count and a link to the log. */
  interface Props {
    lines: readonly OnNodes<NewLogLine>[];
    /** Whether to name the nodes, which a node's own panel need not. */
    namesNodes?: boolean;
  }
  let { lines, namesNodes = false }: Props = $props();
</script>

<div>
  {#each lines as line (`${line.file} ${line.text}`)}
    {@const { nodes, file, text, lastAt } = line}
    <Quote
      quote={{ node: nodes[0], text, log: { file, at: lastAt } }}
      caption="{namesNodes ? formatNodeList(nodes) : file} · {describeRepetition(line)}"
    />
  {/each}
</div>

<style>
  div {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 6px;
  }
</style>
