<script lang="ts">
  import Ellipsis from '@lucide/svelte/icons/ellipsis';
  import X from '@lucide/svelte/icons/x';
  import type { WalkthroughView } from '../../shared/walkthrough/view.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Icon from '../parts/icon.svelte';
  import type { MenuEntry } from '../parts/kinds.ts';
  import Menu from '../parts/menu.svelte';
  import Notice from '../parts/notice.svelte';
  import PaneFrame from '../parts/pane-frame.svelte';
  import RichText from '../parts/rich-text.svelte';
  import Blocks from './blocks.svelte';
  import { setWalkthrough } from './context.ts';
  import End from './end.svelte';
  import Output from './output.svelte';
  import Problems from './problems.svelte';
  import type { WalkthroughState } from './walkthrough-state.svelte.ts';

  /**
   * The walkthrough pane at the left of the lab screen: the current step or the closing summary, a progress bar, and
   * the buttons to go back, go on, or have Quorate do the step.
   */
  interface Props {
    view: WalkthroughView;
    walkthrough: WalkthroughState;
  }
  let { view, walkthrough }: Props = $props();
  // svelte-ignore state_referenced_locally
  setWalkthrough(walkthrough);

  const text = words.walkthrough;
  let body = $state<HTMLElement | null>(null);
  const stepIndex = $derived(view.at);
  const showsSummary = $derived(view.end !== null);
  /** Whether earlier steps were skipped without their commands, so that the lab may not be ready for this one. */
  const hasSkippedSteps = $derived(view.missedStepIndices.length > 0);
  /** True while the step cannot be shown, because a node that it names by role is not known yet. */
  const isResolvingNodes = $derived(view.isResolvingNodes);
  const isLastStep = $derived(stepIndex === view.steps.length - 1);
  /** Whether the learner has met all checks of the step, and answered its questions. */
  const isStepComplete = $derived(view.complete);
  /** Whether Quorate is working for the learner: it deploys the lab, does the step, or resets the lab to a step. */
  const isBusy = $derived(view.work !== null);
  const hasNoLab = $derived(view.hasDeployFailed === true);
  const isDoingStep = $derived(view.work?.kind === 'solve');
  const isResettingLab = $derived(view.work?.kind === 'jump');
  /**
   * Whether there is anything left for "Do it for me" to run. A step with checks is finished when it is complete, and
   * any other step when all its commands are done.
   */
  const canSolve = $derived.by(() => {
    const commands = Object.values(view.commands);
    const hasChecks = Object.keys(view.checks).length > 0;
    return hasChecks ? commands.length > 0 && !isStepComplete : commands.some(({ state }) => state !== 'done');
  });
  const skippedStepsText = $derived(text.skippedSteps(view.missedStepIndices.map((index) => index + 1)));
  /** Identifies what the pane shows: a step, or the summary. */
  const pageKey = $derived(showsSummary ? '' : view.step.id);
  const title = $derived(showsSummary ? text.summaryTitle : view.step.title);
  const positionText = $derived(
    showsSummary ? view.title : text.stepPosition(view.title, stepIndex + 1, view.steps.length),
  );
  const nextButton = $derived.by(() => {
    if (showsSummary) return { title: text.closeSummary, run: () => void walkthrough.leave() };
    if (isLastStep) return { title: text.finish, run: () => walkthrough.finish() };
    return { title: isStepComplete ? text.next : text.skip, run: () => walkthrough.showStep(stepIndex + 1) };
  });
  const menuEntries = $derived.by((): readonly MenuEntry[] => [
    ...(showsSummary
      ? []
      : [
          {
            id: 'restart',
            title: text.restartStep,
            disabled: isBusy,
            run: () => void walkthrough.resetLabToStep(stepIndex),
          },
        ]),
    {
      id: 'steps',
      title: text.goToStepMenu,
      items: view.steps.map(({ id, title, hasSnapshot }, index) => ({
        id,
        title: text.stepMenuEntry(index + 1, title),
        note: hasSnapshot ? text.restoresSnapshot : text.runsEarlierSteps,
        disabled: isBusy,
        run: () => void walkthrough.resetLabToStep(index),
      })),
    },
    {
      id: 'leave',
      title: text.endWalkthrough,
      hasSeparatorAbove: true,
      disabled: isResettingLab,
      run: () => void walkthrough.leave(),
    },
  ]);

  // Scroll to the top when the step changes.
  $effect(() => {
    void pageKey;
    body?.scrollTo(0, 0);
  });
  $effect(() => walkthrough.showRelevantTerminal());
</script>

{#snippet failure()}
  {#if view.error !== null}
    <Notice kind="danger" urgent title={hasNoLab ? text.deployFailureTitle : text.failureTitle}>
      <p class="sub">
        <RichText text={view.error.message} />
        <RichText isAdvice text={view.error.fix ?? ''} />
        {#if hasSkippedSteps}{skippedStepsText}{/if}
      </p>
      {#snippet actions()}
        {#if isResolvingNodes && !hasNoLab}<Button small onclick={() => walkthrough.showStep(stepIndex)}>
            {text.tryAgain}
          </Button>{/if}
        <Button small onclick={() => void walkthrough.resetLabToStep(stepIndex)}>
          {hasNoLab ? text.deployAgain : text.restartStep}
        </Button>
      {/snippet}
      {#if view.error.detail}<Output text={view.error.detail} />{/if}
    </Notice>
  {/if}
{/snippet}

<PaneFrame
  name={text.paneLabel}
  region="walkthrough"
  overline={positionText}
  {title}
  busyText={view.work?.message.split('\n')[0] ?? null}
  failure={view.error === null ? null : failure}
  bind:body
>
  {#snippet headerButtons()}
    <Menu items={menuEntries} label={text.moreMenuLabel}>
      {#snippet trigger()}<Icon icon={Ellipsis} />{/snippet}
    </Menu>
    <Button kind="quiet" small icon={X} name={text.hidePane} onclick={() => walkthrough.setOpen(false)} />
  {/snippet}
  {#snippet progress()}
    <ol class="steps">
      {#each view.steps as step, index (step.id)}
        <li class={step.state} class:now={index === stepIndex && !showsSummary} title={step.title}>
          <span class="unseen">{step.title}: {text.stepStates[step.state]}</span>
        </li>
      {/each}
    </ol>
  {/snippet}

  {#if view.problems.length > 0}
    <Problems title={text.fileHasErrors} problems={view.problems} />
  {/if}
  {#if !showsSummary && hasSkippedSteps && !isStepComplete && !isBusy}
    <div class="missed" role="note">
      <p class="t12">{skippedStepsText}</p>
      <Button small onclick={() => void walkthrough.resetLabToStep(stepIndex)}>{text.prepareLab}</Button>
    </div>
  {/if}
  {#if view.end !== null}<End {view} end={view.end} />
  {:else if hasNoLab}<p class="dim">{text.needsLab}</p>
  {:else if !isResolvingNodes}{#key pageKey}<Blocks blocks={view.step.blocks} />{/key}
  {:else if view.error === null}<p class="dim">{text.waitingForNodes}</p>{/if}

  {#snippet busyButtons()}
    {#if isDoingStep}<Button small onclick={() => walkthrough.stop()}>{text.stop}</Button>{/if}
  {/snippet}
  {#snippet footer()}
    {#if showsSummary}
      <Button disabled={isBusy} onclick={() => walkthrough.showStep(stepIndex)}>{text.back}</Button>
    {:else}
      <Button disabled={isBusy || stepIndex === 0} onclick={() => walkthrough.showStep(stepIndex - 1)}>
        {text.back}
      </Button>
      {#if canSolve && !isResolvingNodes && !hasNoLab}
        <Button kind="quiet" disabled={isBusy} onclick={() => void walkthrough.runStepCommands()}>
          {text.solveStep}
        </Button>
      {/if}
    {/if}
    <span class="right">
      <Button
        kind={isStepComplete && !showsSummary ? 'primary' : 'plain'}
        disabled={isBusy || hasNoLab}
        onclick={nextButton.run}
      >
        {nextButton.title}
      </Button>
    </span>
  {/snippet}
</PaneFrame>

<style>
  .steps {
    display: flex;
    gap: min(4px, 1%);
    align-items: center;
    height: 8px;
    margin-top: 8px;
  }
  .steps li {
    position: relative;
    flex: 1;
    height: 4px;
    border-radius: 2px;
    background: var(--line-2);
  }
  .steps .done {
    background: var(--ok);
  }
  .steps .skipped {
    background: repeating-linear-gradient(90deg, var(--edge) 0 4px, transparent 4px 8px);
  }
  .steps .now {
    height: 8px;
    background: var(--accent);
  }
  .missed {
    display: grid;
    gap: 6px;
    justify-items: start;
    padding: 8px 10px;
    border-radius: var(--r-4);
    background: var(--warn-soft);
  }
</style>
