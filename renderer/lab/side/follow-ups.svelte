<script lang="ts">
  import type { FollowUp, FollowUpState } from '../../../shared/model/request.ts';
  import { words as pageWords } from '../../lib/words.ts';
  import Button from '../../parts/button.svelte';
  import Mark, { type MarkKind } from '../../parts/mark.svelte';
  import Unbroken from '../../parts/unbroken.svelte';
  import type { LabOrigin } from '../lab-origin.svelte.ts';
  import { labWords } from '../words.ts';
  import Section from './section.svelte';

  /**
   * The side panel's list of the actions that were planned for after the deploy. It is shown while some are unfinished,
   * with buttons to continue or skip them.
   */
  interface Props {
    /** How the lab was created, including its follow-up actions and their states. */
    origin: LabOrigin;
    /**
     * Continues from the action with this number, counted from 1. A number after the last action skips all unfinished
     * ones. Null while a run is changing the lab.
     */
    onContinue: ((actionNumber: number) => void) | null;
  }
  let { origin, onContinue }: Props = $props();
  const words = labWords.creation;
  const marks: Readonly<Record<FollowUpState, MarkKind>> = {
    todo: 'todo',
    begun: 'warn',
    done: 'ok',
    left: 'stopped',
    unknown: 'warn',
  };
  const formatTitle = ({ title, on: node, with: settings }: FollowUp): string =>
    pageWords.options.followUp(title, node, settings);
  const isSkipped = ({ state }: FollowUp): boolean => state === 'left';
  const isUnfinished = (followUp: FollowUp): boolean => followUp.state !== 'done' && !isSkipped(followUp);
</script>

{#if origin.followUpsError !== null}
  <Section title={words.followUpsTitle}>
    <p class="sub">{words.followUpsUnknown} {origin.followUpsError.message}</p>
  </Section>
{:else if origin.hasPendingFollowUps}
  <Section title={words.followUpsTitle} note={words.followUpsNote}>
    <ol>
      {#each origin.followUps as action, index (index)}
        {@const title = formatTitle(action)}
        <li>
          <Mark kind={marks[action.state]} size={14} />
          <span class="what">
            <b class:finished={!isUnfinished(action)}><Unbroken text={title} /></b>
            <span class="state" class:uncertain={action.state === 'begun' || action.state === 'unknown'}>
              {words.followUpStates[action.state]}
            </span>
          </span>
          {#if isUnfinished(action) && onContinue !== null}
            {@const wasStarted = action.state === 'begun'}
            {@const tooltip = wasStarted ? words.repeatFromHereTooltip(title) : words.continueHereTooltip(title)}
            <Button small title={tooltip} aria-label={tooltip} onclick={() => onContinue(index + 1)}>
              {wasStarted ? words.repeatFromHere : words.continueHere}
            </Button>
          {/if}
        </li>
      {/each}
    </ol>
    {#if onContinue !== null}
      <div class="leave">
        <Button small kind="quiet" onclick={() => onContinue(origin.followUps.length + 1)}>{words.skipAll}</Button>
      </div>
    {/if}
  </Section>
{/if}

<style>
  ol {
    list-style: none;
  }
  li {
    display: flex;
    align-items: flex-start;
    gap: 8px;
    padding: 6px 0;
    font-size: 12px;
    line-height: 16px;
  }
  li + li {
    border-top: 1px solid var(--line);
  }
  li > :global(svg) {
    flex: none;
    margin-top: 1px;
  }
  .what {
    display: grid;
    flex: 1;
    min-width: 0;
  }
  b {
    font-weight: var(--strong);
    overflow-wrap: anywhere;
  }
  b.finished {
    color: var(--ink-2);
    font-weight: var(--regular);
  }
  .state {
    color: var(--ink-3);
    font-size: 11px;
  }
  .state.uncertain {
    color: var(--warn);
  }
  li > :global(button) {
    flex: none;
  }
  .leave {
    display: flex;
    justify-content: flex-end;
    margin-top: 4px;
  }
</style>
