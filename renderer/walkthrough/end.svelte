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
  const walkthrough = getWalkthrough();
  const text = words.walkthrough;

  const unfinishedSteps = $derived(
    view.steps.flatMap((step, index) => (step.state === 'done' ? [] : [{ step, index }])),
  );
  const nextCard = $derived(walkthrough.findCard(end.next));
  let isStarting = $state(false);

  async function start(card: WalkthroughCard): Promise<void> {
    isStarting = true;
    await walkthrough.startNext(card);
    isStarting = false;
  }
</script>

{#if end.learned.length > 0}
  <section aria-label={text.learned}>
    <h3>{text.learned}</h3>
    <ul class="learned">
      {#each end.learned as sentence, index (index)}<li><RichText text={sentence} /></li>{/each}
    </ul>
  </section>
{/if}
<section>
  <p>{text.stepsDone(view.steps.length - unfinishedSteps.length, view.steps.length)}</p>
  {#each unfinishedSteps as { step, index } (step.id)}
    <button class="step" onclick={() => walkthrough.showStep(index)}>{text.goTo(index + 1, step.title)}</button>
  {/each}
</section>
{#if nextCard !== undefined}
  <section class="next" aria-label={text.nextOne}>
    <header>
      <h3 class="grow">{text.nextTitle(nextCard.title)}</h3>
      <Button
        kind="primary"
        busy={isStarting}
        aria-label={text.startName(nextCard.title)}
        onclick={() => void start(nextCard)}
      >
        {text.start}
      </Button>
    </header>
    <p>{nextCard.summary}</p>
    <p class="dim t12">{text.minutes(nextCard.minutes)} · {text.needs(nextCard.needs.nodes, nextCard.recipeTitle)}</p>
  </section>
{/if}
<section aria-label={text.thisLab}>
  <h3>{text.thisLab}</h3>
  <p>{text.finishedNote(view.lab)}</p>
  <Button kind="danger" onclick={() => void walkthrough.destroy()}>{text.destroy}</Button>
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
