<script lang="ts">
  import type { QuestionBlock } from '../../shared/walkthrough/walkthrough.ts';
  import { words } from '../lib/words.ts';
  import Mark from '../parts/mark.svelte';
  import { getWalkthrough } from './context.ts';
  import Inline from './inline.svelte';

  /**
   * The choices of a multiple-choice question in a walkthrough. Each chosen answer shows whether it is right, and why.
   */
  interface Props {
    question: QuestionBlock;
  }
  let { question }: Props = $props();
  const walkthrough = getWalkthrough();
  const walkthroughWords = words.walkthrough;
  const chosenIndices = $derived(walkthrough.view?.answers[question.id] ?? []);
</script>

<ul>
  {#each question.choices as choice, index (index)}
    {@const isChosen = chosenIndices.includes(index)}
    {@const { right: isCorrect, why: explanation } = choice}
    {@const feedback = isCorrect ? walkthroughWords.correctAnswer : walkthroughWords.wrongAnswer}
    <li class:chosen={isChosen}>
      <button aria-pressed={isChosen} onclick={() => walkthrough.answerQuestion(question.id, index)}>
        {#if isChosen}
          <Mark kind={isCorrect ? 'ok' : 'stopped'} name={feedback} />
        {:else}
          <i aria-hidden="true"></i>
        {/if}
        <span class="grow"><Inline content={choice.content} /></span>
      </button>
      {#if isChosen}
        <p class="why">
          <b>{feedback}.</b>
          {#if explanation !== null}<Inline content={explanation} />{/if}
        </p>
      {/if}
    </li>
  {/each}
</ul>

<style>
  ul {
    display: grid;
    gap: 8px;
  }
  li {
    border: 1px solid var(--line-2);
    border-radius: var(--r-4);
    background: var(--surface);
  }
  .chosen {
    border-color: var(--edge);
  }
  button {
    display: flex;
    gap: 8px;
    width: 100%;
    padding: 8px 10px;
    border: 0;
    background: none;
    color: inherit;
    font: inherit;
    text-align: left;
    cursor: pointer;
  }
  button:hover {
    background: var(--hover);
  }
  button > :global(svg) {
    margin-top: 2px;
  }
  i {
    flex: none;
    width: 14px;
    height: 14px;
    margin: 3px 1px;
    border: 1.5px solid var(--edge);
    border-radius: 50%;
  }
  .why {
    padding: 0 10px 8px 34px;
    color: var(--ink-2);
  }
</style>
