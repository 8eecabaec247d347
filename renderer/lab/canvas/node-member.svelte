<script lang="ts">
  import { labWords } from '../words.ts';
  import type { CardMember } from './card.ts';
  import NodeField from './node-field.svelte';

  /**
   * The field on a node's card with the status that the product reports. The product can call a member offline although
   * the member responds, and the field then shows both facts.
   */
  interface Props {
    member: CardMember;
    /** Whether there is room for the whole text. */
    whole: boolean;
  }
  let { member, whole }: Props = $props();
  const words = labWords.node;
</script>

<NodeField
  of="member"
  tone={member.isBad ? 'warn' : 'plain'}
  name={member.respondsAnyway && !whole ? words.answers : words.member}
  word={member.respondsAnyway && whole ? `${member.status}, ${words.answers}` : member.status}
  title={member.label}
/>
