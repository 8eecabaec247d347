<script lang="ts">
  import { labWords } from '../words.ts';
  import type { CardMember } from './card.ts';
  import NodeField from './node-field.svelte';

  /**
   * The field on a node's card with the member status that the product reports. The product can call a member offline
   * although the member responds. The field then also says that it responds: after the status or, if there is no room,
   * in place of the field's name.
   */
  interface Props {
    member: CardMember;
    hasRoomForFullText: boolean;
  }
  let { member, hasRoomForFullText }: Props = $props();
  const words = labWords.node;
</script>

<NodeField
  of="member"
  tone={member.isBad ? 'warn' : 'plain'}
  name={member.respondsAnyway && !hasRoomForFullText ? words.responds : words.member}
  word={member.respondsAnyway && hasRoomForFullText ? `${member.status}, ${words.responds}` : member.status}
  title={member.label}
/>
