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
    /** Whether the walkthrough expects this command to fail. */
    fails: boolean;
  }
  let { view, fails }: Props = $props();
  const walkthrough = getWalkthrough();
  const text = words.walkthrough;

  const currentStep = $derived(walkthrough.view?.at ?? 0);
  // `view.values` are the values that this command takes from the output of earlier commands. `shown` is a value's
  // text, or null while it is missing. `step` is the index of the step that produces the value.
  const missingEarlierValue = $derived(view.values.find(({ shown, step }) => shown === null && step < currentStep));
  const isStuck = $derived(view.state === 'failed' || missingEarlierValue !== undefined);
  const notes = $derived(
    [
      ...view.values.map(({ name, shown, step }) => {
        if (shown !== null) return text.value(name, shown);
        return step < currentStep ? text.missingFrom(name, step + 1) : text.missing(name);
      }),
      fails && view.state !== 'done' && view.state !== 'failed' ? text.fails : '',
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
        {#if missingEarlierValue !== undefined}
          <Button small disabled={walkthrough.isWorking} onclick={() => walkthrough.showStep(missingEarlierValue.step)}>
            {text.showStep(missingEarlierValue.step + 1)}
          </Button>
        {/if}
        <Button small disabled={walkthrough.isWorking} onclick={() => void walkthrough.jump(currentStep)}>
          {text.restart}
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
