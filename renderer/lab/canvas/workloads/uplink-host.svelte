<script lang="ts">
  import Monitor from '@lucide/svelte/icons/monitor';
  import Icon from '../../../parts/icon.svelte';
  import Mark from '../../../parts/mark.svelte';
  import FaultNumber from '../../incident/fault-number.svelte';
  import { getIncident, hasIncident } from '../../incident/incident-state.svelte.ts';
  import { getLab } from '../../lab-state.svelte.ts';
  import { labWords } from '../../words.ts';
  import { getCanvas } from '../canvas-state.svelte.ts';
  import type { NodeCardModel } from '../card.ts';
  import NodeTag from '../faults/node-tag.svelte';
  import { buildFaultTag } from '../faults/tags.ts';

  /** The uplink's host, as xyflow renders it: a node like the others, but only one line high, and never moved. */
  interface Props {
    id: string;
    data: { readonly card: NodeCardModel };
  }
  let { id, data }: Props = $props();

  const lab = getLab();
  const canvas = getCanvas();
  const incident = hasIncident() ? getIncident() : null;
  const faultNumber = $derived(incident?.findFaultNumber(id) ?? null);
  const card = $derived(data.card);
  // Its faulty links get no lines, so they are always counted.
  const tag = $derived({
    ...buildFaultTag(canvas.faults, canvas.layout, id, /* picture */ null),
    faultyLinkCount: canvas.faults.otherFaults.filter(({ from, to }) => from === id || to === id).length,
  });
  const selected = $derived(lab.selectedNodes.includes(id));
</script>

<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<article
  class={['host', `is-${card.state}`]}
  class:selected
  data-node={id}
  aria-label="{card.label}, {labWords.workloads.uplink.hostLabel}"
  aria-current={selected ? 'true' : undefined}
  tabindex={canvas.focusedNode === id ? 0 : -1}
>
  {#if faultNumber !== null}<FaultNumber number={faultNumber} />
  {:else if card.state === 'dead'}<Mark kind="danger" size={14} />
  {:else}<Icon icon={Monitor} size={14} />{/if}
  <b>{id}</b>
  <NodeTag {tag} hasRoomForText={false} />
  {#if card.condition === null}<code class="cut t12">{lab.view?.workloads?.uplink?.host.address ?? ''}</code>
  {:else}<span class="cut t12" title={card.condition.label}>{card.condition.label}</span>{/if}
</article>

<style>
  .host {
    display: flex;
    align-items: center;
    gap: 6px;
    justify-content: center;
    height: 100%;
    padding: 0 12px;
    border: 1px solid var(--edge);
    border-radius: 14px;
    background: var(--surface);
    box-shadow: var(--e-1);
    white-space: nowrap;
    pointer-events: all;
    cursor: default;
  }
  .host:focus-visible {
    outline-offset: 5px;
  }
  .t12 {
    color: var(--ink-3);
  }
  .host:not(.is-running) {
    border-style: dashed;
    box-shadow: none;
  }
  .is-cut {
    border-color: var(--warn-line);
  }
  .is-dead {
    border-color: var(--danger-line);
  }
  .is-dead span {
    color: var(--danger);
    font-weight: var(--strong);
  }
  .host.selected {
    border-color: var(--accent);
    box-shadow:
      0 0 0 1px var(--accent),
      0 0 0 4px var(--accent-soft);
  }
</style>
