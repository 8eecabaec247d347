<script lang="ts">
  import type { CardReplicationPosition } from './card.ts';
  import NodeField from './node-field.svelte';

  /**
   * The field on a node's card that shows its replica's replication position. It has a counter of promotions, such as
   * the timeline, and a detail: the lag or the log position.
   */
  interface Props {
    position: CardReplicationPosition;
    hasRoomForDetail: boolean;
  }
  let { position, hasRoomForDetail }: Props = $props();
  const { termName: counterName, term: counterValue, logPosition, comparison, tone, label } = $derived(position);
  /** Null if there is no room for it. The counter's name and value then take one line each. */
  const detail = $derived(hasRoomForDetail ? (comparison ?? logPosition) : null);
</script>

<NodeField
  of="history"
  tone={hasRoomForDetail ? tone : 'plain'}
  name={detail === null ? counterName : `${counterName} ${counterValue}`}
  word={detail ?? counterValue}
  title={label}
/>
