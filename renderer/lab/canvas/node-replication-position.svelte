<script lang="ts">
  import type { CardReplicationPosition } from './card.ts';
  import NodeField from './node-field.svelte';

  /**
   * The field on a node's card with its replica's replication position: the timeline (or a similar counter of
   * promotions), and the log position or lag.
   */
  interface Props {
    history: CardReplicationPosition;
    /** Whether there is room for the whole text. */
    whole: boolean;
  }
  let { history, whole }: Props = $props();
  const { counterName, term, logPosition, comparison, tone, label } = $derived(history);
  /**
   * The lag or the log position, if there is room for it. Without it, the counter's name and value take one line each.
   */
  const detail = $derived(whole ? (comparison ?? logPosition) : null);
</script>

<NodeField
  of="history"
  tone={whole ? tone : 'plain'}
  name={detail === null ? counterName : `${counterName} ${term}`}
  word={detail ?? term}
  title={label}
/>
