<script lang="ts">
  import type { WalkthroughCheck } from '../../shared/walkthrough/walkthrough.ts';
  import { formatTimeOfDay } from '../lib/format.ts';
  import { words } from '../lib/words.ts';
  import Mark from '../parts/mark.svelte';
  import { getWalkthrough } from './context.ts';
  import Inline from './inline.svelte';

  /**
   * The checklist of a walkthrough step. Each check shows whether the lab currently meets it, and what was observed.
   */
  interface Props {
    checks: readonly WalkthroughCheck[];
  }
  let { checks }: Props = $props();
  const walkthrough = getWalkthrough();
  const text = words.walkthrough;
  const marks = { done: 'ok', open: 'todo', unknown: 'warn' } as const;

  const resultByCheckId = $derived(walkthrough.view?.checks ?? {});
  const doneCount = $derived(checks.filter(({ id }) => resultByCheckId[id]?.state === 'done').length);
</script>

<section aria-label={text.checks}>
  <h3>{text.checks}</h3>
  <ul>
    {#each checks as check (check.id)}
      {@const view = resultByCheckId[check.id]}
      {@const isBeingEvaluated = view?.state === 'unknown' && view.message === ''}
      <li data-state={view?.state ?? 'asking'}>
        {#if view === undefined || isBeingEvaluated}
          <Mark kind="run" size={20} name={text.checking} />
        {:else}
          <Mark kind={marks[view.state]} size={20} name={text.checkStates[view.state]} />
        {/if}
        <div class="grow">
          <p><Inline content={check.content} /></p>
          {#if view !== undefined && view.message !== ''}
            <p class="seen">{view.state === 'unknown' ? `${text.couldNotCheck}: ` : ''}{view.message}</p>
          {/if}
        </div>
        {#if view?.state === 'done'}<time>{formatTimeOfDay(view.since)}</time>{/if}
      </li>
    {/each}
  </ul>
  <p class="unseen" role="status">{text.checksDone(doneCount, checks.length)}</p>
</section>

<style>
  section {
    position: relative;
  }
  h3 {
    margin-bottom: 4px;
    font: var(--strong) var(--t-12) var(--sans);
  }
  li {
    display: flex;
    gap: 8px;
    padding: 8px 0;
    border-bottom: 1px solid var(--line);
  }
  li:last-child {
    border: 0;
  }
  p {
    overflow-wrap: anywhere;
  }
  .seen,
  time {
    color: var(--ink-3);
    font: var(--t-12) var(--sans);
  }
  [data-state='unknown'] .seen {
    color: var(--warn);
  }
</style>
