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
</script>

<!-- The accessible name of the card also has this information. -->
<NodeField
  of="route"
  tone={route.tone}
  name={route.short}
  word={route.to}
  title={labWords.node.route(route.short, route.to)}
>
  {#snippet icon()}
    {#if route.tone === 'warn'}<Mark kind="warn" size={14} />{:else}<Icon icon={ArrowRight} size={14} />{/if}
  {/snippet}
</NodeField>
