<script lang="ts">
  import type { CardHistory } from './card.ts';
  import NodeCell from './node-cell.svelte';

  /** The cell on a node's card with its replica's timeline (or similar counter) and log position or lag. */
  interface Props {
    history: CardHistory;
    /** Whether there is room for the whole text. */
    whole: boolean;
  }
  let { history, whole }: Props = $props();
  const { name, term, position, rank, tone, label } = $derived(history);
</script>

<NodeCell
  of="history"
  tone={whole ? tone : 'plain'}
  name={whole && (rank ?? position) !== null ? `${name} ${term}` : name}
  word={(whole ? (rank ?? position) : null) ?? term}
  title={label}
/>
