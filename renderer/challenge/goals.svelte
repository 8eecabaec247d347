<script lang="ts">
  import type { ChallengeView, ChallengeGoalView } from '../../shared/model/challenge.ts';
  import { formatTimeOfDay } from '../lib/format.ts';
  import { words } from '../lib/words.ts';
  import Mark from '../parts/mark.svelte';
  import TypedCommand from '../parts/typed-command.svelte';
  import Part from './part.svelte';

  // The goals of a challenge in the challenge pane, each marked with the result of the last check.
  let { goals, checkedAt }: Pick<ChallengeView, 'goals' | 'checkedAt'> = $props();

  const challengeWords = words.challenge;
  const markByGoalState = { met: 'ok', unmet: 'danger', unknown: 'warn', unchecked: 'todo' } as const;
  function getGoalState({ isMet }: ChallengeGoalView): keyof typeof markByGoalState {
    if (checkedAt === null) return 'unchecked';
    if (isMet === null) return 'unknown';
    return isMet ? 'met' : 'unmet';
  }
</script>

<Part
  title={challengeWords.goalsHeading}
  note={checkedAt === null ? '' : challengeWords.checkedAt(formatTimeOfDay(checkedAt))}
>
  <ul aria-live="polite">
    {#each goals as goal (goal.id)}
      {@const observation = goal.seen}
      <li>
        <Mark kind={markByGoalState[getGoalState(goal)]} size={20} name={challengeWords.goal[getGoalState(goal)]} />
        <div class="grow">
          <p>{goal.text}</p>
          {#if observation !== ''}<p class="sub t12">{observation}</p>{/if}
          {#if goal.failure !== undefined}
            <p class="label dim t12">{challengeWords.clientCommand(goal.failure.node)}</p>
            <TypedCommand lines={[goal.failure.command]} />
            <p class="label dim t12">{challengeWords.clientError}</p>
            <samp>{goal.failure.error}</samp>
          {/if}
        </div>
      </li>
    {/each}
  </ul>
</Part>

<style>
  li {
    display: flex;
    gap: 8px;
    padding: 4px 0;
  }
  li :global(code),
  samp {
    white-space: pre-wrap;
  }
  .label {
    margin-top: 6px;
  }
  samp {
    display: block;
    padding-left: 8px;
    border-left: 2px solid var(--danger);
    font: var(--t-12) var(--mono);
  }
</style>
