<script lang="ts">
  import X from '@lucide/svelte/icons/x';
  import type { NodeTasks } from '../breaking/node-tasks.svelte.ts';
  import Button from '../../parts/button.svelte';
  import Mark from '../../parts/mark.svelte';
  import { labWords } from '../words.ts';
  import type { FirstStepsState } from './first-steps-state.svelte.ts';

  /**
   * The bar above the canvas of the user's first lab, with three suggested steps: inspect the cluster, break a node,
   * and repair it.
   */
  interface Props {
    steps: FirstStepsState;
    tasks: NodeTasks;
  }
  let { steps, tasks }: Props = $props();

  const words = labWords.firstSteps;
  const { suggestedRepair: repair, nodeToBreak: target, isStepDone: done } = $derived(steps);
  const breakTitle = $derived(
    target === null ? words.alreadyBroken : labWords.break.withEllipsis(labWords.break.actionsOnNode.kill(target)),
  );
  const repairTitle = $derived(
    repair === null
      ? words.nothingToRepair
      : labWords.break.titleWithNode(labWords.break.titles[repair.action], repair.node),
  );
</script>

{#snippet stepHeading(number: number, title: string, isDone: boolean)}
  {#if isDone}<Mark kind="ok" name={words.done} />{:else}<i>{number}</i>{/if}<b>{title}</b>
{/snippet}

<section aria-label={words.name}>
  <p class="lead">{words.introduction}</p>
  <ol>
    <li>
      {@render stepHeading(1, words.inspect, done.inspect)}
      <Button small title={words.typeCommandHint} onclick={() => steps.typeCommand()}>
        <code>{steps.inspectCommand}</code>
      </Button>
    </li>
    <li>
      {@render stepHeading(2, words.breakStep, done.break)}
      <Button small disabled={target === null} onclick={() => steps.breakNode()}>{breakTitle}</Button>
    </li>
    <li>
      {@render stepHeading(3, words.repairStep, done.repair)}
      <Button
        small
        disabled={repair === null}
        busy={repair !== null && tasks.isBusy(repair.node)}
        onclick={() => repair !== null && void tasks.runAction(repair.node, repair.action)}
      >
        {repairTitle}
      </Button>
    </li>
  </ol>
  <Button kind="quiet" small icon={X} name={words.dismiss} onclick={() => steps.dismiss()} />
</section>

<style>
  section {
    display: flex;
    gap: 16px;
    align-items: center;
    padding: 8px 8px 8px 16px;
    border-bottom: 1px solid var(--line);
    background: var(--surface);
  }
  .lead {
    color: var(--ink-2);
  }
  ol {
    display: flex;
    flex: 1;
    flex-wrap: wrap;
    gap: 8px 24px;
    min-width: 0;
  }
  li {
    display: flex;
    gap: 8px;
    align-items: center;
    white-space: nowrap;
  }
  i {
    display: grid;
    place-items: center;
    width: 16px;
    height: 16px;
    border-radius: 50%;
    background: var(--accent-soft);
    color: var(--accent);
    font: var(--strong) 11px/16px var(--sans);
  }
  @media (max-width: 1200px) {
    .lead {
      display: none;
    }
    ol {
      gap: 8px 16px;
    }
  }
</style>
