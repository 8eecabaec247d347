<script lang="ts">
  import type { RunView, StepView } from '../../shared/model/run.ts';
  import type { LabState } from '../lab/lab-state.svelte.ts';
  import { formatTimeOfDay, formatPreciseDuration } from '../lib/format.ts';
  import { words } from '../lib/words.ts';
  import Glyph from '../parts/glyph.svelte';
  import Mark from '../parts/mark.svelte';
  import { findJoiningNode, listJoinStages, type JoinStage } from './join-stages.ts';

  /**
   * The row of stages under a step in which a node joins the cluster (token, trust, member, databases, role), each with
   * the time at which it was observed.
   */
  interface Props {
    run: RunView;
    step: StepView;
    /** The state of the lab, whose view and events show the join's progress. */
    lab: LabState;
  }
  let { run, step, lab }: Props = $props();

  const node = $derived(findJoiningNode(step) ?? '');
  const stages = $derived(listJoinStages(run, step, lab.view, lab.events));
  const markByState = { done: 'ok', now: 'run', todo: 'todo' } as const;
  /** Formats the time from the start of the step until a stage was reached. */
  function formatStageTime({ doneAt: at }: JoinStage): string {
    if (at === null || step.startedAt === null) return '';
    return at <= step.startedAt ? words.run.join.beforeStep : formatPreciseDuration(at - step.startedAt);
  }
  /** Returns a stage's tooltip. The state `none` means that the node gets no replica of the stage's database. */
  function describeStage({ state, doneWhen: when, doneAt: at }: JoinStage): string {
    if (state === 'none') return words.run.join.noReplica(node);
    return state === 'done'
      ? words.run.join.observed(when, at === null ? '' : formatTimeOfDay(at))
      : words.run.join.notObservedYet(when);
  }
</script>

{#if stages.length > 0}
  <ol class="join" aria-label={words.run.join.title(node)}>
    {#each stages as stage (stage.id)}
      <li class={stage.state} title={describeStage(stage)}>
        {#if stage.state === 'none'}<Glyph kind="none" size={14} ariaLabel={describeStage(stage)} />
        {:else}<Mark kind={markByState[stage.state]} size={14} name={describeStage(stage)} />{/if}
        <span class="name">{stage.title}</span>
        <span class="time">{formatStageTime(stage)}</span>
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
