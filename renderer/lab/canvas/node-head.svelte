<script lang="ts">
  import Glyph from '../../parts/glyph.svelte';
  import Mark from '../../parts/mark.svelte';
  import { appendTime, formatRoughDuration } from '../../lib/format.ts';
  import FaultNumber from '../incident/fault-number.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { formatObservationAge } from '../words.ts';
  import type { NodeCardModel } from './card.ts';
  import NodeTag from './faults/node-tag.svelte';
  import type { FaultTag } from './faults/tags.ts';

  /**
   * The top line of a node's card on the canvas: a state icon, the name, tags, and either the node's *condition* or its
   * address. The condition says what has happened to the node, e.g. `killed`, and is null while it runs normally.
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
  const conditionText = $derived.by(() => {
    const { condition } = card;
    if (condition === null || condition.since === null) return condition?.label ?? '';
    // `shownTime` is the time that the screen shows. For the first ten seconds, use its variant that ticks in tenths of
    // a second.
    const now = Date.now() - condition.since < 10_000 ? lab.preciseShownTime : lab.shownTime;
    // E.g. `silent for 5 s`, as opposed to `killed 5 s ago`.
    return condition.timePhrasing === 'for'
      ? `${condition.label} for ${formatRoughDuration(now - condition.since)}`
      : appendTime(condition.label, formatObservationAge(condition.since, now));
  });
  /** Shortens `172.28.31.11` to `.11`. */
  const getLastOctet = (address: string): string => address.replace(/^.*(?=\.)/, '');
  const isDown = $derived(card.state === 'dead' || card.state === 'stopped' || card.state === 'paused');
  // A node in the state `waiting` runs, but is not a member. A small card shows that by its icon alone.
  const hasRoomForCondition = $derived(isFullSize || card.state !== 'waiting' || card.join !== null);
  const hasRoomForAddress = $derived(isFullSize && card.virtualAddresses.length === 0);
  // Two conditions are shown in red: that the node has died, and a disk fault, which is the only condition that a node
  // in the state `running` can have.
  const isConditionSevere = $derived(
    card.join === null ? card.state === 'dead' || card.state === 'running' : card.join.state === 'refused',
  );
</script>

<header class:whole={isFullSize}>
  {#if faultNumber !== null}<FaultNumber number={faultNumber} />
  {:else if card.state === 'working'}<Mark kind="run" size={14} />
  {:else if card.state === 'dead'}<Mark kind="danger" size={14} />
  {:else if card.state === 'stopped'}<Mark kind="stopped" size={14} />
  {:else if card.state === 'paused'}<Glyph kind="frozen" size={14} />
  {:else if card.state === 'cut'}<Mark kind="warn" size={14} />
  {:else if card.state === 'silent' || card.state === 'unknown'}<Glyph kind="unknown" size={14} />
  {:else if card.state === 'waiting' && card.join === null}<Glyph kind="joining" size={14} />
  {/if}
  <b class="cut" class:off={isDown}>
    {card.name}
  </b>
  <NodeTag {tag} hasRoomForText={isFullSize} />
  {#each card.virtualAddresses as { name, address } (name)}
    <span class="floating cut" title="{name} {address}">
      {name}{#if isFullSize}&nbsp;<code>{address}</code>{/if}
    </span>
  {/each}
  {#if card.condition !== null && hasRoomForCondition}<span
      class={['incident cut', card.join && `is-${card.join.state}`]}
      class:cause={isConditionSevere}
    >
      {isFullSize ? conditionText : card.condition.label}
    </span>
  {:else if hasRoomForAddress}<code class="cut">{card.address}</code>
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
  .incident:is(.is-token-issued, .is-joining) {
    color: var(--accent);
    font-weight: var(--strong);
  }
  .incident.is-own-cluster {
    color: var(--warn);
    font-weight: var(--strong);
  }
  .incident.cause {
    color: var(--danger);
    font-weight: var(--strong);
  }
</style>
