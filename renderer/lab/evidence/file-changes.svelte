<script lang="ts">
  import type { OnNodes } from '../../../shared/incident/merge-evidence.ts';
  import type { FileChange } from '../../../shared/model/evidence.ts';
  import { listChangedLines, summariseChange } from '../../../shared/text/evidence.ts';
  import { formatNodeList } from '../../../shared/text/link-summary.ts';
  import { formatTimeOfDay } from '../../lib/format.ts';
  import Unbroken from '../../parts/unbroken.svelte';

  /** Changes of files, with their old and new values. They have no warning colour, since they need not be a cause. */
  interface Props {
    changes: readonly OnNodes<FileChange>[];
    /** Whether to name the nodes, which a node's own panel need not. */
    namesNodes?: boolean;
  }
  let { changes, namesNodes = false }: Props = $props();

  const describeOrigin = ({ nodes, at }: OnNodes<FileChange>) =>
    [...(namesNodes ? [formatNodeList(nodes)] : []), ...(at === null ? [] : [formatTimeOfDay(at)])].join(' · ');
</script>

<ul>
  {#each changes as change, index (index)}
    {@const summary = summariseChange(change)}
    <li>
      <p class="path"><Unbroken text={change.path} /></p>
      {#if summary !== null}<p class="value">{summary}</p>{/if}
      {#each listChangedLines(change) as { sign, text }, lineIndex (lineIndex)}
        <p class="line" class:old={sign === '-'}><span>{sign}</span><span>{text}</span></p>
      {/each}
      <p class="origin">{describeOrigin(change)}</p>
    </li>
  {/each}
</ul>

<style>
  ul {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 6px;
  }
  li {
    padding: 8px 10px;
    border: 1px solid var(--line);
    border-radius: var(--r-4);
    background: var(--sunken);
    font: 12px/16px var(--mono);
    overflow-wrap: anywhere;
    user-select: text;
  }
  .path {
    margin-bottom: 4px;
    color: var(--ink-2);
  }
  .line {
    display: grid;
    grid-template-columns: 14px minmax(0, 1fr);
    white-space: pre-wrap;
  }
  .old {
    color: var(--ink-3);
  }
  .origin {
    margin-top: 4px;
    color: var(--ink-3);
    font: var(--t-12) var(--sans);
  }
  .origin:empty {
    display: none;
  }
</style>
