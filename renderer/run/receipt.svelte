<script lang="ts">
  import type { RemovalReceipt } from '../../shared/model/run.ts';
  import { formatPreciseDuration } from '../lib/format.ts';
  import { words } from '../lib/words.ts';
  import Mark from '../parts/mark.svelte';

  /** The summary above a run's steps after a destroy or an undo: what was removed, and what remains and why. */
  interface Props {
    receipt: RemovalReceipt;
  }
  let { receipt }: Props = $props();
  const kinds = ['container', 'network', 'volume', 'snapshot'] as const;
  const removedNamesByKind = $derived(
    kinds
      .map(
        (kind) => [kind, receipt.removed.filter((resource) => resource.kind === kind).map(({ name }) => name)] as const,
      )
      .filter(([, names]) => names.length > 0),
  );
</script>

<section class="receipt" aria-label={words.run.receipt.title}>
  <h3>
    {words.run.receipt.removed}
    <span class="dim t12">{words.run.receipt.inDuration(formatPreciseDuration(receipt.ms))}</span>
  </h3>
  <dl>
    {#each removedNamesByKind as [kind, names] (kind)}
      <dt>{words.run.receipt.kinds[kind]}</dt>
      <dd>
        {#each names as name (name)}<span><Mark kind="ok" size={14} /><code>{name}</code></span>{/each}
      </dd>
    {/each}
    {#if removedNamesByKind.length === 0}<dt></dt>
      <dd class="dim">{words.confirmations.nothingYet}</dd>{/if}
    {#if receipt.closedTerminals > 0}
      <dt>{words.confirmations.terminals}</dt>
      <dd>{words.run.receipt.closedTerminalCount(receipt.closedTerminals)}</dd>
    {/if}
  </dl>
  <h3>{words.run.receipt.remaining}</h3>
  {#if receipt.keptSnapshots}
    <dl>
      <dt>{words.run.receipt.kinds.snapshot}</dt>
      <dd>
        {#each receipt.keptSnapshots as name (name)}<span><code>{name}</code></span>{/each}
        {words.run.receipt.keptSnapshotsHint}
      </dd>
    </dl>
  {:else if receipt.remained.length === 0}
    <p class="sub">{words.run.receipt.nothingRemained}</p>
  {/if}
  {#if receipt.remained.length > 0}
    <dl>
      {#each receipt.remained as resource (`${resource.kind}:${resource.name}`)}
        <dt>{words.run.receipt.kinds[resource.kind]}</dt>
        <dd><span><Mark kind="warn" size={14} /><code>{resource.name}</code></span> {resource.why}</dd>
      {/each}
    </dl>
  {/if}
</section>

<style>
  .receipt {
    padding: 16px 20px;
    border-bottom: 1px solid var(--line);
  }
  h3 + p,
  dl {
    margin: 4px 0 12px;
  }
  dl {
    display: grid;
    grid-template-columns: 84px minmax(0, 1fr);
    gap: 4px 8px;
    font: var(--regular) var(--t-12) var(--sans);
  }
  dt {
    color: var(--ink-3);
  }
  dd {
    display: flex;
    flex-wrap: wrap;
    gap: 2px 12px;
  }
  dd span {
    display: flex;
    gap: 4px;
    align-items: center;
    overflow-wrap: anywhere;
  }
</style>
