<script lang="ts">
  import type { WalkthroughCommandView } from '../../shared/walkthrough/view.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import RichText from '../parts/rich-text.svelte';
  import { getWalkthrough } from './context.ts';
  import Output from './output.svelte';

  /**
   * The notes and the output below a command in a walkthrough step. If the command failed or needs a value from an
   * earlier step, it offers to go to that step or to restart this one.
   */
  interface Props {
    view: WalkthroughCommandView;
    isExpectedToFail: boolean;
  }
  let { view, isExpectedToFail }: Props = $props();
  const walkthrough = getWalkthrough();
  const text = words.walkthrough;

  const currentStepIndex = $derived(walkthrough.view?.at ?? 0);
  // `view.values` are the variables that this command takes from the output of earlier commands.
  const variables = $derived(
    view.values.map(({ name, maskedValue: value, step: producingStep }) => ({ name, value, producingStep })),
  );
  const missingEarlierVariable = $derived(
    variables.find(({ value, producingStep }) => value === null && producingStep < currentStepIndex),
  );
  const isFinished = $derived(view.state === 'done' || view.state === 'failed');
  const isStuck = $derived(view.state === 'failed' || missingEarlierVariable !== undefined);
  const notes = $derived(
    [
      ...variables.map(({ name, value, producingStep }) => {
        if (value !== null) return text.variableValue(name, value);
        return producingStep < currentStepIndex
          ? text.variableFromEarlierStep(name, producingStep + 1)
          : text.variableNotSetYet(name);
      }),
      isExpectedToFail && !isFinished ? text.expectedToFail : '',
      view.note,
    ].filter((note) => note !== ''),
  );
</script>

{#if notes.length > 0 || view.output !== ''}
  <div class="outcome">
    {#each notes as note, index (index)}<p><RichText text={note} isAdvice={note === view.note} /></p>{/each}
    {#if view.output !== ''}<Output text={view.output} />{/if}
    {#if isStuck}
      <div class="ways">
        {#if missingEarlierVariable !== undefined}
          <Button
            small
            disabled={walkthrough.isChangingLab}
            onclick={() => walkthrough.showStep(missingEarlierVariable.producingStep)}
          >
            {text.showStep(missingEarlierVariable.producingStep + 1)}
          </Button>
        {/if}
        <Button
          small
          disabled={walkthrough.isChangingLab}
          onclick={() => void walkthrough.resetLabToStep(currentStepIndex)}
        >
          {text.restartStep}
        </Button>
      </div>
    {/if}
  </div>
{/if}

<style>
  .outcome {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 6px;
    padding: 6px 10px;
    border-top: 1px solid var(--line);
    color: var(--ink-2);
    font: var(--t-12) var(--sans);
    overflow-wrap: anywhere;
  }
  .ways {
    display: flex;
    flex-wrap: wrap;
    gap: 8px;
  }
</style>
