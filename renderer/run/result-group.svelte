<script lang="ts">
  import type { StepState } from '../../shared/model/run.ts';
  import { formingWords } from '../lab/forming/words.ts';
  import { tenthsClock } from '../lib/clock.svelte.ts';
  import { formatPreciseDuration } from '../lib/format.ts';
  import type { MarkKind } from '../parts/kinds.ts';
  import StepLine from '../parts/step-line.svelte';
  import type { ResultGroup } from './result-groups.ts';

  /** One result of a deploy, such as `Add node-2`, with the product's commands that achieve it. */
  interface Props {
    group: ResultGroup;
  }
  let { group }: Props = $props();

  const marks: Readonly<Record<StepState, MarkKind>> = {
    todo: 'todo',
    running: 'run',
    done: 'ok',
    skipped: 'ok',
    failed: 'danger',
    cancelled: 'stopped',
    undone: 'stopped',
  };
  const { title, state, startedAt, endedAt, rows, note } = $derived(group);
  const duration = $derived.by(() => {
    if (startedAt === null || (endedAt === null && state !== 'running')) return '';
    return formatPreciseDuration((endedAt ?? tenthsClock.now) - startedAt);
  });
  /** A result with a single step of the same title needs no second line for it. */
  const onlyRow = $derived(rows.length === 1 && rows[0]?.title === title ? rows[0] : undefined);
</script>

<li class="group {state}" aria-current={state === 'running' ? 'step' : undefined}>
  <StepLine mark={marks[state]} status={state} {title} aside={duration} command={onlyRow?.command} isStrong>
    {#if onlyRow === undefined && rows.length > 0}
      <ol>
        {#each rows as row (row.id)}
          <li title={row.explanation}>
            <StepLine
              mark={marks[row.state]}
              status={row.state}
              title={row.title}
              aside={formingWords.on(row.node)}
              command={row.command}
            />
          </li>
        {/each}
      </ol>
    {/if}
    {#if note !== ''}<p class="sub t12" title={note}>{note}</p>{/if}
  </StepLine>
</li>

<style>
  .group {
    padding: 9px 16px;
    border-bottom: 1px solid var(--line);
  }
  ol li {
    padding-top: 6px;
  }
  .running {
    background: var(--accent-soft);
    box-shadow: inset 3px 0 var(--accent);
  }
  p {
    display: -webkit-box;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 2;
    line-clamp: 2;
    overflow: hidden;
    overflow-wrap: anywhere;
  }
</style>
