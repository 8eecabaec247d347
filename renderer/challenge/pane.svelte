<script lang="ts">
  import Ellipsis from '@lucide/svelte/icons/ellipsis';
  import { tick } from 'svelte';
  import { hasErasedData, hintKinds, type ChallengeView } from '../../shared/model/challenge.ts';
  import { LabTasks } from '../lib/lab-tasks.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Failure from '../parts/failure.svelte';
  import Icon from '../parts/icon.svelte';
  import Menu from '../parts/menu.svelte';
  import PaneFrame from '../parts/pane-frame.svelte';
  import RichText from '../parts/rich-text.svelte';
  import type { ChallengeState } from './challenge-state.svelte.ts';
  import Ending from './ending.svelte';
  import Goals from './goals.svelte';
  import Part from './part.svelte';
  import Repair from './repair.svelte';

  /**
   * The challenge pane at the left of the lab screen: the problem report, the goals, the hints, and the buttons to
   * check, give up or start again.
   */
  interface Props {
    view: ChallengeView;
    challenge: ChallengeState;
  }
  let { view, challenge }: Props = $props();

  const challengeWords = words.challenge;
  const shell = getShell();
  const labTasks = new LabTasks(shell);
  const titleByState = {
    starting: challengeWords.starting,
    failed: challengeWords.setupFailed,
    running: challengeWords.runningTitle,
    solved: challengeWords.solved,
    'given-up': challengeWords.givenUp,
  };
  let body = $state<HTMLElement | null>(null);
  const isBusy = $derived(challenge.pendingCall !== null);
  /** Whether the challenge was solved or given up. The pane then explains the fault and its repair. */
  const hasEnded = $derived(view.ending !== null);
  const nextChallenge = $derived(view.ending?.next ?? null);
  const progressText = $derived.by(() => {
    if (view.state === 'starting') return challengeWords.settingUp;
    if (view.lostNodes.length > 0) return challengeWords.testingLoss(view.lostNodes);
    return challenge.pendingCall === 'challenge.check' ? challengeWords.checking : null;
  });
  /**
   * The hints to show: none once the challenge is solved. The repair hint is omitted once the explanation at the end
   * shows the repair.
   */
  const visibleHints = $derived(
    view.state === 'solved' ? [] : view.hints.filter(({ kind }) => !hasEnded || kind !== 'repair'),
  );
  const menuItems = $derived([
    {
      id: 'again',
      title: challengeWords.startAgain,
      disabled: isBusy || view.state === 'starting',
      run: () => void challenge.restart(),
    },
    { id: 'destroy', title: challengeWords.destroy, run: () => void labTasks.destroy(view.lab) },
  ]);

  async function showNextHint(): Promise<void> {
    await challenge.call('challenge.hint');
    await tick();
    body?.scrollTo(0, body.scrollHeight);
  }

  function startNext(): void {
    if (nextChallenge !== null) void challenge.startNext(nextChallenge);
  }

  async function check(): Promise<void> {
    await challenge.call('challenge.check');
    body?.scrollTo(0, 0);
  }
</script>

{#snippet failure()}{#if challenge.error !== null}<Failure error={challenge.error} />{/if}{/snippet}

<PaneFrame
  name={challengeWords.paneName}
  region="challenge"
  overline={challengeWords.paneOverline(view.level, view.seed)}
  title={titleByState[view.state]}
  busyText={progressText}
  failure={challenge.error === null ? null : failure}
  bind:body
>
  {#snippet headerButtons()}
    <Menu items={menuItems} label={words.common.moreAbout(challengeWords.paneName.toLowerCase())}>
      {#snippet trigger()}<Icon icon={Ellipsis} />{/snippet}
    </Menu>
  {/snippet}

  {#if view.error !== null}<Failure error={view.error} />{/if}
  {#if view.report !== ''}
    <Part title={challengeWords.userReportTitle}><blockquote><RichText text={view.report} /></blockquote></Part>
    <Goals goals={view.goals} checkedAt={view.checkedAt} />
  {/if}
  <!-- The challenge cannot be solved any more if its setup failed, or if the user has erased the data. -->
  {#if view.state === 'failed' || hasErasedData(view.goals)}
    <div class="choices">
      <Button disabled={isBusy} onclick={() => void challenge.restart()}>{challengeWords.startAgain}</Button>
      {#if view.state === 'failed'}
        <Button onclick={() => void labTasks.destroy(view.lab)}>{challengeWords.destroy}</Button>
      {/if}
    </div>
  {/if}
  {#if view.ending !== null}<Ending causes={view.ending.causes} typedCommands={view.ending.typed} />{/if}
  {#each visibleHints as { kind, lines, steps } (kind)}
    <Part title={challengeWords.hintTitles[kind]}>
      {#if steps !== undefined}<Repair {steps} />
      {:else}{#each lines as line, index (index)}<p><RichText text={line} /></p>{/each}{/if}
    </Part>
  {/each}
  {#if view.ending !== null}
    <Part title={challengeWords.whatNext}>
      <p class="sub">
        {nextChallenge === null
          ? challengeWords.allSolved
          : `${challengeWords.nextChallenge(nextChallenge.title, nextChallenge.level)}.`}
      </p>
      <div class="choices">
        {#if view.state === 'given-up' && nextChallenge !== null}
          <Button small disabled={isBusy} onclick={startNext}>{challengeWords.startNext}</Button>
        {/if}
        <Button small onclick={() => (shell.isChallengeDialogOpen = true)}>{challengeWords.chooseAnother}</Button>
        <Button small onclick={() => void labTasks.destroy(view.lab)}>{challengeWords.destroy}</Button>
      </div>
    </Part>
  {/if}

  {#snippet footer()}
    {#if view.state === 'running'}
      <Button kind="quiet" disabled={isBusy} onclick={() => void challenge.giveUp()}>{challengeWords.giveUp}</Button>
      {#if view.hints.length < hintKinds.length}
        <Button busy={challenge.pendingCall === 'challenge.hint'} onclick={() => void showNextHint()}>
          {challengeWords.nextHint(view.hints.length, hintKinds.length)}
        </Button>
      {/if}
    {:else if view.state !== 'starting'}
      <Button disabled={isBusy} onclick={() => void challenge.call('challenge.close')}>{challengeWords.keepLab}</Button>
    {/if}
    <span class="right">
      <!-- Nothing that destroys takes the place of Check, where the pointer still is. -->
      {#if view.state === 'solved'}
        {#if nextChallenge !== null}
          <Button kind="primary" disabled={isBusy} onclick={startNext}>{challengeWords.startNext}</Button>
        {/if}
      {:else if view.state !== 'failed'}
        <Button
          kind="primary"
          disabled={view.state === 'starting'}
          busy={challenge.pendingCall === 'challenge.check'}
          onclick={() => void check()}
        >
          {challengeWords.check}
        </Button>
      {/if}
    </span>
  {/snippet}
</PaneFrame>

<style>
  .choices {
    display: flex;
    flex-wrap: wrap;
    gap: 6px;
  }
  blockquote {
    margin: 0;
    padding: 8px 12px;
    border-left: 3px solid var(--accent);
    background: var(--sunken);
  }
</style>
