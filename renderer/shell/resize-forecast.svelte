<script lang="ts">
  import { words } from '../lib/words.ts';
  import ErrorNotice from '../parts/error-notice.svelte';
  import RichText from '../parts/rich-text.svelte';
  import type { ResizeForecastState } from './resize-forecast-state.svelte.ts';

  /** What adding or removing a node will change, or why it is refused. */
  interface Props {
    state: ResizeForecastState;
  }
  let { state }: Props = $props();
  const { forecast, error } = $derived(state);
</script>

{#if error !== null}
  <ErrorNotice {error} />
{:else if forecast === null}
  <p class="sub" role="status">{words.resize.forecasting}</p>
{:else if forecast.effects.length > 0 || forecast.outcome !== undefined}
  <ul aria-label={words.resize.forecastTitle} aria-live="polite">
    {#each forecast.effects as sentence (sentence)}<li><RichText text={sentence} /></li>{/each}
    {#if forecast.outcome !== undefined}<li><b><RichText text={forecast.outcome} /></b></li>{/if}
    <!-- The commands only apply after the change, so they get no buttons. -->
    {#if forecast.advice !== undefined}<li class="sub"><RichText text={forecast.advice} /></li>{/if}
  </ul>
{/if}

<style>
  ul {
    display: grid;
    gap: 6px;
    padding: 10px 12px;
    border: 1px solid var(--line);
    border-radius: var(--r-8);
    overflow-wrap: anywhere;
  }
</style>
