<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import ChevronUp from '@lucide/svelte/icons/chevron-up';
  import type { Forming } from '../../../shared/model/forming.ts';
  import Button from '../../parts/button.svelte';
  import StepLine from '../../parts/step-line.svelte';
  import type { FormingTasks } from './forming-tasks.ts';
  import Mistake from './mistake.svelte';
  import Next from './next-step.svelte';
  import { formingWords as words } from './words.ts';

  /** The deploy's plan, paused: the steps that are done, a mistake, the one step that comes next, and the rest. */
  interface Props {
    forming: Forming;
    tasks: FormingTasks;
  }
  let { forming, tasks }: Props = $props();

  let isFolded = $state(false);
  let height = $state(0);
  let nextElement = $state<HTMLElement | null>(null);
  /** The latest press of Run for a step, until its command may be run again. */
  let press = $state.raw<{ readonly id: string; readonly mistakeAt: number | undefined } | null>(null);

  const { steps, next, mistake, nodes } = $derived(forming);
  const doneSteps = $derived(steps.filter(({ isDone }) => isDone));
  const laterSteps = $derived(steps.filter(({ id, isDone }) => !isDone && id !== next.id));
  const planTitle = $derived(forming.isAddition ? words.additionTitle(next.subject) : words.title);
  const progress = $derived(words.progress(doneSteps.length, steps.length));
  const isSecondCluster = $derived(nodes.some(({ state }) => state === 'own-cluster'));
  const situation = $derived(`${next.id} ${mistake?.at ?? ''}`);
  // The mistake is hidden while another attempt runs, which is no reason to offer that attempt again.
  const isBusy = $derived(press?.id === next.id && (mistake?.at === undefined || mistake.at === press.mistakeAt));

  async function run(): Promise<void> {
    if (isBusy) return;
    const own = { id: next.id, mistakeAt: mistake?.at };
    if (next.kind !== 'wait') press = own;
    await tasks.run(next, () => press === own);
    if (press === own) press = null;
  }

  // A step that is offered again after another one, such as a second token, is not the one that was pressed.
  $effect(() => {
    if (next.kind !== 'wait' && next.id !== press?.id) press = null;
  });
  $effect(() => () => (press = null));

  $effect(() => {
    void situation;
    void height;
    nextElement?.scrollIntoView({ block: 'nearest' });
  });
</script>

{#snippet rows(list: Forming['steps'])}
  {#each list as { id, title, node, shown, isDone } (id)}
    <li>
      <StepLine
        mark={isDone ? 'ok' : 'todo'}
        status={isDone ? 'done' : 'todo'}
        {title}
        aside={words.on(node)}
        command={shown}
      />
    </li>
  {/each}
{/snippet}

<section class:open={!isFolded} data-region="forming" aria-label={planTitle} tabindex="-1">
  <header>
    <div class="row">
      <div class="grow" role="status">
        <h2>{mistake?.title ?? planTitle}</h2>
        <p class="sub t12">{mistake === undefined ? progress : `${planTitle} · ${progress}`}</p>
      </div>
      <Button
        kind="quiet"
        small
        icon={isFolded ? ChevronDown : ChevronUp}
        name={isFolded ? words.unfold : words.fold}
        aria-expanded={!isFolded}
        onclick={() => (isFolded = !isFolded)}
      />
    </div>
    <div class="progress" aria-hidden="true">
      {#each steps as { id }, index (id)}<i class:done={index < doneSteps.length}></i>{/each}
    </div>
  </header>
  {#if !isFolded}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <ol bind:clientHeight={height} tabindex="0" aria-label={planTitle}>
      {@render rows(doneSteps)}
      {#if mistake !== undefined}
        <li class="mistake" class:severe={!isSecondCluster}><Mistake {mistake} isSevere={!isSecondCluster} /></li>
      {/if}
      <li class="next" aria-current="step" bind:this={nextElement}>
        {#key next.id}<Next {next} {tasks} {isBusy} onRun={() => void run()} />{/key}
      </li>
      {@render rows(laterSteps)}
    </ol>
    {#if next.kind !== 'reset' && forming.isUncertain !== true}
      <footer class="row">
        {#if mistake === undefined}<span class="grow sub t12">{words.byHandHint}</span>
        {:else}
          <span class="grow">
            <Button small kind="quiet" onclick={() => void tasks.reset(mistake.node)}>
              {words.reset(mistake.node)}
            </Button>
          </span>
        {/if}
        <Button small onclick={() => void tasks.runAllRemaining()}>{words.runAll}</Button>
      </footer>
    {/if}
  {/if}
</section>

<style>
  section {
    display: flex;
    flex-direction: column;
  }
  header {
    padding: 12px 10px 12px 16px;
  }
  header .row {
    align-items: start;
  }
  .progress {
    display: flex;
    gap: 2px;
    height: 4px;
    margin: 10px 6px 0 0;
  }
  i {
    flex: 1;
    border-radius: 2px;
    background: var(--hover);
  }
  .done {
    background: var(--accent);
  }
  ol {
    min-height: 0;
    overflow: auto;
    border-top: 1px solid var(--line);
    outline-offset: -2px;
    scrollbar-width: thin;
  }
  li {
    padding: 8px 16px;
  }
  li + li {
    border-top: 1px solid var(--line);
  }
  .next,
  .mistake {
    padding-block: 12px;
  }
  .next {
    background: var(--accent-soft);
    box-shadow: inset 3px 0 var(--accent);
  }
  .mistake {
    background: var(--warn-soft);
    box-shadow: inset 3px 0 var(--warn-line);
  }
  .severe {
    background: var(--danger-soft);
    box-shadow: inset 3px 0 var(--danger-line);
  }
  footer {
    flex: none;
    padding: 10px 16px;
    border-top: 1px solid var(--line);
  }
</style>
