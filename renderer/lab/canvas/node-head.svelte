<script lang="ts">
  import Glyph from '../../parts/glyph.svelte';
  import Mark from '../../parts/mark.svelte';
  import { failureDomainLabel } from '../../lib/members.ts';
  import { formatRoughDuration } from '../../lib/format.ts';
  import FaultNumber from '../incident/fault-number.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { formatObservationAge } from '../words.ts';
  import type { NodeCardModel } from './card.ts';
  import NodeTag from './faults/node-tag.svelte';
  import type { FaultTag } from './faults/tags.ts';

  /**
   * The top line of a node's card on the canvas: a state icon, the name, tags, and either what happened to the node
   * (`card.incident`) or its address.
   */
  interface Props {
    card: NodeCardModel;
    /** The node's side of a partition, and the number of its faulty links. */
    tag: FaultTag;
    /** The number of this node's fault in the list of the lab's faults, or null if it has none. */
    faultNumber: number | null;
    /** Whether the card is full-size. A small card has no room for times or the whole address. */
    isFullSize: boolean;
  }
  let { card, tag, faultNumber, isFullSize }: Props = $props();

  const lab = getLab();
  // Read the clock only if there is a time to show, so that a healthy card is not redrawn every second.
  const incidentText = $derived.by(() => {
    const { condition: incident } = card;
    if (incident === null || incident.since === null) return incident?.label ?? '';
    // For the first ten seconds, use the clock that ticks in tenths of a second.
    const now = Date.now() - incident.since < 10_000 ? lab.preciseShownTime : lab.shownTime;
    const elapsedMs = now - incident.since;
    const { label } = incident;
    // E.g. `silent for 5 s`, as opposed to `killed 5 s ago`.
    const isOngoingState = incident.timePhrasing === 'for';
    return isOngoingState
      ? `${label} for ${formatRoughDuration(elapsedMs)}`
      : `${label} ${formatObservationAge(incident.since, now)}`;
  });
  /** Shortens `172.28.31.11` to `.11`. */
  const getLastOctet = (address: string): string => address.replace(/^.*(?=\.)/, '');
  const isDown = $derived(card.state === 'dead' || card.state === 'stopped' || card.state === 'paused');
  // A small card has room for either the failure domain or the incident, and the incident matters more.
  const showsFailureDomain = $derived(card.failureDomain !== '' && (isFullSize || card.condition === null));
  const isIncidentSevere = $derived(card.state === 'dead' || card.state === 'running');
</script>

<header class:whole={isFullSize}>
  {#if faultNumber !== null}<FaultNumber number={faultNumber} />
  {:else if card.state === 'dead'}<Mark kind="danger" size={14} />
  {:else if card.state === 'stopped'}<Mark kind="stopped" size={14} />
  {:else if card.state === 'paused'}<Glyph kind="frozen" size={14} />
  {:else if card.state === 'cut'}<Mark kind="warn" size={14} />
  {:else if card.state === 'silent' || card.state === 'unknown'}<Glyph kind="unknown" size={14} />
  {:else if card.state === 'waiting'}<Glyph kind="joining" size={14} />
  {/if}
  <b class="cut" class:off={isDown}>
    {card.name}
  </b>
  <NodeTag {tag} hasRoomForText={isFullSize} />
  {#if showsFailureDomain}<span class="domain cut" title="{failureDomainLabel} {card.failureDomain}">
      {card.failureDomain}
    </span>{/if}
  {#each card.virtualAddresses as { name, address } (name)}
    <span class="floating cut" title="{name} {address}">
      {name}{#if isFullSize}&nbsp;<code>{address}</code>{/if}
    </span>
  {/each}
  {#if card.condition !== null && (isFullSize || card.state !== 'waiting')}<span
      class="incident cut"
      class:cause={isIncidentSevere}
    >
      {isFullSize ? incidentText : card.condition.label}
    </span>
  {:else if isFullSize}<code class="cut">{card.address}</code>
  {:else}<code>{getLastOctet(card.address)}</code>{/if}
</header>

<style>
  header {
    display: flex;
    align-items: center;
    gap: 6px;
    padding: 6px 10px 4px;
    white-space: nowrap;
  }
  header.whole {
    gap: 8px;
    padding: 8px 12px 6px;
  }
  b {
    font-size: 15px;
    line-height: 20px;
    flex: none;
    max-width: calc(100% - 40px);
  }
  b.off {
    color: var(--ink-2);
  }
  .domain {
    flex: 0 1 auto;
    min-width: 24px;
    padding: 0 6px;
    border: 1px solid var(--line-2);
    border-radius: 8px;
    color: var(--ink-2);
    font-size: 11px;
    line-height: 15px;
  }
  .floating {
    flex: 0 1 auto;
    min-width: 24px;
    padding: 0 6px;
    border-radius: 8px;
    background: var(--accent-soft);
    color: var(--accent);
    font-size: 12px;
    line-height: 16px;
  }
  header > code,
  .incident {
    margin-left: auto;
    color: var(--ink-3);
    font-size: 12px;
    line-height: 16px;
    flex: 0 100 auto;
  }
  .incident.cause {
    color: var(--danger);
    font-weight: var(--strong);
  }
</style>
