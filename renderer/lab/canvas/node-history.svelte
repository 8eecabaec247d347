<script lang="ts">
  import type { CardHistory } from './card.ts';
  import NodeCell from './node-cell.svelte';

  /**
   * The field on a node's card with its replica's replication position: the timeline (or a similar counter of
   * promotions), and the log position or lag.
   */
  interface Props {
    history: CardHistory;
    /** Whether there is room for the whole text. */
    whole: boolean;
  }
  let { history, whole }: Props = $props();
  const { name: counterName, term, position: logPosition, rank: comparison, tone, label } = $derived(history);
  /**
   * The lag or the log position, if there is room for it. Without it, the counter's name and value take one line each.
   */
  const detail = $derived(whole ? (comparison ?? logPosition) : null);
</script>

<NodeCell
  of="history"
  tone={whole ? tone : 'plain'}
  name={detail === null ? counterName : `${counterName} ${term}`}
  word={detail ?? term}
  title={label}
/>
