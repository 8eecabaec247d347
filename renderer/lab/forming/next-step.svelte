<script lang="ts">
  import Play from '@lucide/svelte/icons/play';
  import SquareTerminal from '@lucide/svelte/icons/square-terminal';
  import { isOwnAction, type NextStep } from '../../../shared/model/forming.ts';
  import Button from '../../parts/button.svelte';
  import Icon from '../../parts/icon.svelte';
  import StepLine from '../../parts/step-line.svelte';
  import Unbroken from '../../parts/unbroken.svelte';
  import type { FormingTasks } from './forming-tasks.ts';
  import { formingWords as words } from './words.ts';

  /** The one step that comes next, with its command and the button that runs it. */
  interface Props {
    next: NextStep;
    tasks: FormingTasks;
    /** Whether a command that this card has typed is still on its way, so that a second click would repeat it. */
    isBusy: boolean;
    onRun: () => void;
  }
  let { next, tasks, isBusy, onRun }: Props = $props();
  /** The whole text can contain secrets, so it is only in the page on request. */
  let showsAllLines = $state(false);
  const lineCount = $derived(next.command.split('\n').length);
</script>

<StepLine
  mark={next.kind === 'wait' || isBusy ? 'run' : 'next'}
  status="next"
  title={next.kind === 'wait' ? next.title : words.next(next.title)}
  aside={isOwnAction(next) ? '' : words.on(next.node)}
  isStrong
>
  <div class="body">
    {#if !isOwnAction(next)}
      <button type="button" class="command" title={words.typeOnly(next.node)} onclick={() => tasks.type(next)}>
        <code><Unbroken text={next.shown} /></code><Icon icon={SquareTerminal} size={14} />
      </button>
    {/if}
    {#if next.explanation !== ''}<p><Unbroken text={next.explanation} /></p>{/if}
    {#if lineCount > 1}
      <details bind:open={showsAllLines}>
        <summary class="sub t12">{words.moreLines(lineCount)}</summary>
        {#if showsAllLines}<pre>{next.command}</pre>{/if}
      </details>
    {/if}
    {#if next.kind === 'reset'}
      <Button kind="primary" onclick={() => void tasks.reset(next.node)}>{words.reset(next.node)}</Button>
    {:else if next.kind === 'start'}
      <Button kind="primary" onclick={() => void tasks.start(next)}>{next.title}</Button>
    {:else}
      <Button kind={next.kind === 'wait' ? 'plain' : 'primary'} icon={Play} aria-disabled={isBusy} onclick={onRun}>
        {words.run}
      </Button>
    {/if}
  </div>
</StepLine>

<style>
  .body {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 8px;
    padding-top: 6px;
  }
  .body > :global(.btn) {
    justify-content: center;
  }
  .body > :global([aria-disabled='true']) {
    opacity: 0.6;
  }
  .command {
    display: flex;
    gap: 4px;
    align-items: center;
    justify-content: space-between;
    padding: 6px 6px 6px 8px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-4);
    background: var(--surface);
    color: var(--ink);
    text-align: left;
    cursor: pointer;
  }
  .command:hover {
    border-color: var(--accent);
  }
  .command > :global(svg) {
    flex: none;
  }
  summary {
    cursor: pointer;
  }
  pre {
    margin: 4px 0 0;
    font-size: 11.5px;
    line-height: 17px;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
  code {
    display: -webkit-box;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 3;
    line-clamp: 3;
    overflow: hidden;
    font-size: 11.5px;
    line-height: 17px;
    overflow-wrap: anywhere;
  }
</style>
