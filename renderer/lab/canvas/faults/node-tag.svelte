<script lang="ts">
  import Unlink from '@lucide/svelte/icons/unlink';
  import Icon from '../../../parts/icon.svelte';
  import { labWords } from '../../words.ts';
  import type { FaultTag } from './tags.ts';

  /**
   * The tags on a node's card: its side of a partition, and the number of its faulty links if the canvas does not draw
   * them all.
   */
  interface Props {
    tag: FaultTag;
    /** If false, a side is shown as its letter only. */
    hasRoomForText: boolean;
  }
  let { tag, hasRoomForText }: Props = $props();

  const words = labWords.links;
</script>

{#if tag.side !== null}<span title={words.side(tag.side)}>{hasRoomForText ? words.side(tag.side) : tag.side}</span>{/if}
{#if tag.faultyLinkCount > 0}<span title={words.faultyLinkCount(tag.faultyLinkCount)}>
    <Icon icon={Unlink} size={11} />{tag.faultyLinkCount}
  </span>{/if}

<style>
  span {
    flex: none;
    display: flex;
    gap: 2px;
    align-items: center;
    padding: 0 4px;
    border: 1px solid var(--warn-line);
    border-radius: var(--r-4);
    background: var(--warn-soft);
    color: var(--warn);
    font: var(--strong) 11px/14px var(--sans);
  }
</style>
