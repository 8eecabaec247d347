<script lang="ts">
  import type { PromotionForecast } from '../../../shared/verdict/promotion-forecast.ts';
  import RichText from '../../parts/rich-text.svelte';
  import { labWords } from '../words.ts';

  /** The predicted effects of a promotion, listed in the action dialog. */
  interface Props {
    forecast: PromotionForecast;
    /** What else the action does, in whole sentences. */
    otherEffects: string | undefined;
  }
  let { forecast, otherEffects }: Props = $props();

  const effects = $derived([
    ...forecast.effects,
    ...(otherEffects === undefined || otherEffects === '' ? [] : [otherEffects]),
  ]);
</script>

{#if effects.length > 0}
  <ul aria-label={labWords.actions.forecastTitle} aria-live="polite">
    {#each effects as sentence (sentence)}<li><RichText text={sentence} /></li>{/each}
  </ul>
{/if}

<style>
  ul {
    display: grid;
    gap: 4px;
    padding: 10px 12px;
    border: 1px solid var(--line);
    border-radius: var(--r-8);
    overflow-wrap: anywhere;
  }
</style>
