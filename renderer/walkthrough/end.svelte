<script lang="ts">
  import type { WalkthroughEnd, WalkthroughView } from '../../shared/walkthrough/view.ts';
  import type { WalkthroughCard } from '../../shared/walkthrough/walkthrough.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import RichText from '../parts/rich-text.svelte';
  import { getWalkthrough } from './context.ts';

  /**
   * The last page of the walkthrough pane: what was learned, the unfinished steps, the next walkthrough, and a button
   * that destroys the lab.
   */
  interface Props {
    view: WalkthroughView;
    end: WalkthroughEnd;
  }
  let { view, end }: Props = $props();
  const currentWalkthrough = getWalkthrough();
  const text = words.walkthrough;

  const unfinishedSteps = $derived(
    view.steps.flatMap((step, index) => (step.state === 'done' ? [] : [{ step, index }])),
  );
  const nextWalkthrough = $derived(currentWalkthrough.findWalkthroughCard(end.next));
  let isStarting = $state(false);

  async function startNext(listing: WalkthroughCard): Promise<void> {
    isStarting = true;
    await currentWalkthrough.startNext(listing);
    isStarting = false;
  }
</script>

{#if end.learned.length > 0}
  <section aria-label={text.learnedTitle}>
    <h3>{text.learnedTitle}</h3>
    <ul class="learned">
      {#each end.learned as sentence, index (index)}<li><RichText text={sentence} /></li>{/each}
    </ul>
  </section>
{/if}
<section>
  <p>{text.stepsDone(view.steps.length - unfinishedSteps.length, view.steps.length)}</p>
  {#each unfinishedSteps as { step, index } (step.id)}
    <button class="step" onclick={() => currentWalkthrough.showStep(index)}>
      {text.stepMenuEntry(index + 1, step.title)}
    </button>
  {/each}
</section>
{#if nextWalkthrough !== undefined}
  <section class="next" aria-label={text.nextSectionLabel}>
    <header>
      <h3 class="grow">{text.nextTitle(nextWalkthrough.title)}</h3>
      <Button
        kind="primary"
        busy={isStarting}
        aria-label={text.startName(nextWalkthrough.title)}
        onclick={() => void startNext(nextWalkthrough)}
      >
        {text.start}
      </Button>
    </header>
    <p>{nextWalkthrough.summary}</p>
    <p class="dim t12">
      {text.minutes(nextWalkthrough.minutes)} · {text.requiredLab(
        nextWalkthrough.needs.nodes,
        nextWalkthrough.recipeTitle,
      )}
    </p>
  </section>
{/if}
<section aria-label={text.labSectionTitle}>
  <h3>{text.labSectionTitle}</h3>
  <p>{text.finishedNote(view.lab)}</p>
  <Button kind="danger" onclick={() => void currentWalkthrough.destroy()}>{text.destroy}</Button>
</section>

<style>
  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 6px;
    justify-items: start;
    overflow-wrap: anywhere;
  }
  header {
    display: flex;
    gap: 8px;
    align-items: center;
    width: 100%;
  }
  h3 {
    font: var(--strong) var(--t-13) var(--sans);
  }
  .learned {
    display: grid;
    gap: 4px;
    padding-left: 20px;
    list-style: disc;
  }
  .step {
    min-height: 24px;
    padding: 0;
    border: 0;
    background: none;
    color: var(--accent);
    font: inherit;
    text-align: left;
    text-decoration: underline;
    cursor: pointer;
  }
  .next {
    padding: 12px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-4);
  }
</style>
