<script lang="ts">
  import ArrowRight from '@lucide/svelte/icons/arrow-right';
  import Icon from '../../parts/icon.svelte';
  import Mark from '../../parts/mark.svelte';
  import { labWords } from '../words.ts';
  import type { CardRoute } from './card.ts';
  import NodeField from './node-field.svelte';

  /** The field on a load balancer's card that shows where it sends the clients of one database. */
  interface Props {
    route: CardRoute;
  }
  let { route }: Props = $props();
  const { databaseName, targetText } = $derived(route);
</script>

<!-- The card's accessible name repeats this information for screen readers. -->
<NodeField
  of="route"
  tone={route.tone}
  name={databaseName}
  word={targetText}
  title={labWords.node.route(databaseName, targetText)}
>
  {#snippet icon()}
    {#if route.tone === 'warn'}<Mark kind="warn" size={14} />{:else}<Icon icon={ArrowRight} size={14} />{/if}
  {/snippet}
</NodeField>
