<script lang="ts">
  import type { RunView, StepView } from '../../shared/model/run.ts';
  import type { LabState } from '../lab/lab-state.svelte.ts';
  import { clockTime, took } from '../lib/format.ts';
  import { words } from '../lib/words.ts';
  import Glyph from '../parts/glyph.svelte';
  import Mark from '../parts/mark.svelte';
  import { joiningNode, joinStages, type JoinStage } from './join-stages.ts';

  interface Props {
    run: RunView;
    step: StepView;
    /** The observed lab. */
    lab: LabState;
  }
  let { run, step, lab }: Props = $props();

  const node = $derived(joiningNode(step) ?? '');
  const stages = $derived(joinStages(run, step, lab.view, lab.events));
  const marks = { done: 'ok', now: 'run', todo: 'todo' } as const;
  /** Time since the join began. */
  function timeOf({ at }: JoinStage): string {
    if (at === null || step.startedAt === null) return '';
    return at <= step.startedAt ? words.run.join.earlier : took(at - step.startedAt);
  }
  function describe({ state, when, at }: JoinStage): string {
    if (state === 'none') return words.run.join.noCopy(node);
    return state === 'done' ? words.run.join.done(when, at === null ? '' : clockTime(at)) : words.run.join.notYet(when);
  }
</script>

{#if stages.length > 0}
  <ol class="join" aria-label={words.run.join.title(node)}>
    {#each stages as stage (stage.id)}
      <li class={stage.state} title={describe(stage)}>
        {#if stage.state === 'none'}<Glyph kind="none" size={14} name={describe(stage)} />
        {:else}<Mark kind={marks[stage.state]} size={14} name={describe(stage)} />{/if}
        <span class="name">{stage.title}</span>
        <span class="time">{timeOf(stage)}</span>
      </li>
    {/each}
  </ol>
{/if}

<style>
  .join {
    display: flex;
    max-width: 620px;
    margin: 2px 0 6px;
    color: var(--ink-2);
    font: var(--regular) var(--t-12) var(--sans);
  }
  li {
    display: grid;
    flex: 1 1 auto;
    grid-template-columns: 14px auto minmax(6px, 1fr);
    column-gap: 5px;
    align-items: center;
    white-space: nowrap;
  }
  li:last-child {
    flex: none;
  }
  /* The line to the next stage is solid once this stage is done. */
  li:not(:last-child)::after {
    grid-area: 1 / 3;
    min-width: 8px;
    margin: 0 6px 0 2px;
    border-top: 1.5px dotted var(--edge);
    content: '';
  }
  li.done:not(:last-child)::after {
    border-top-style: solid;
  }
  .name {
    grid-area: 1 / 2;
  }
  .time {
    grid-area: 2 / 2 / 3 / 4;
    min-height: 16px;
    font: var(--regular) var(--t-11) var(--sans);
  }
  .done {
    color: var(--ink);
  }
  .now {
    color: var(--accent);
    font-weight: var(--strong);
  }
</style>
