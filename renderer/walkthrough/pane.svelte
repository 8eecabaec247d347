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
   * The walkthrough pane at the left of the lab screen: the current step or the final page, a progress bar, and the
   * buttons to go back, go on, or have Quorate do the step. There are two ways to change the step. `showStep` shows
   * another step of the lab as it is, and `jump` first brings the lab into the state in which that step begins. To
   * `solve` a step is to have Quorate run its commands.
   */
  interface Props {
    /**
     * The walkthrough's progress. `at` is the index of the current step, `end` is the final page once that is shown,
     * and `work` is what Quorate is doing to the lab, if anything.
     */
    view: WalkthroughView;
    walkthrough: WalkthroughState;
  }
  let { view, walkthrough }: Props = $props();
  // svelte-ignore state_referenced_locally
  setWalkthrough(walkthrough);

  const text = words.walkthrough;
  let body = $state<HTMLElement | null>(null);
  const isLastStep = $derived(view.at === view.steps.length - 1);
  const isBusy = $derived(view.work !== null);
  /**
   * Whether "Do it for me" is offered. A step with checks is finished when they are met, and any other step when all
   * its commands are done.
   */
  const canSolve = $derived.by(() => {
    const commands = Object.values(view.commands);
    const hasChecks = Object.keys(view.checks).length > 0;
    return hasChecks ? commands.length > 0 && !view.complete : commands.some(({ state }) => state !== 'done');
  });
  // `view.missed` has the indices of earlier steps that were not done.
  const missedText = $derived(text.missed(view.missed.map((index) => index + 1)));
  const pageKey = $derived(view.end === null ? view.step.id : '');
  const title = $derived(view.end === null ? view.step.title : text.end);
  const positionText = $derived(view.end === null ? text.step(view.title, view.at + 1, view.steps.length) : view.title);
  const nextButton = $derived.by(() => {
    if (view.end !== null) return { title: text.keepLab, run: () => void walkthrough.leave() };
    if (isLastStep) return { title: text.finish, run: () => walkthrough.finish() };
    return { title: view.complete ? text.next : text.skip, run: () => walkthrough.showStep(view.at + 1) };
  });
  /** The pane's menu. A step whose state of the lab is `saved` is fast to jump to. */
  const items = $derived.by((): readonly MenuEntry[] => [
    ...(view.end === null
      ? [{ id: 'restart', title: text.restart, disabled: isBusy, run: () => void walkthrough.jump(view.at) }]
      : []),
    {
      id: 'steps',
      title: text.startFrom,
      items: view.steps.map(({ id, title, saved }, index) => ({
        id,
        title: text.goTo(index + 1, title),
        note: saved ? text.fast : text.slow,
        disabled: isBusy,
        run: () => void walkthrough.jump(index),
      })),
    },
    {
      id: 'leave',
      title: text.leave,
      separator: true,
      disabled: view.work?.kind === 'jump',
      run: () => void walkthrough.leave(),
    },
  ]);

  // Scroll to the top when the step changes.
  $effect(() => {
    void pageKey;
    body?.scrollTo(0, 0);
  });
  $effect(() => walkthrough.showTerminal());
</script>

{#snippet failure()}
  {#if view.error !== null}
    <Notice kind="danger" urgent title={text.failed}>
      <p class="sub">
        <RichText text={view.error.message} />
        <RichText advice text={view.error.fix ?? ''} />
        {#if view.missed.length > 0}{missedText}{/if}
      </p>
      {#snippet actions()}
        {#if view.waiting}<Button small onclick={() => walkthrough.showStep(view.at)}>{text.tryAgain}</Button>{/if}
        <Button small onclick={() => void walkthrough.jump(view.at)}>{text.restart}</Button>
      {/snippet}
      {#if view.error.detail}<Output text={view.error.detail} />{/if}
    </Notice>
  {/if}
{/snippet}

<PaneFrame
  name={text.pane}
  region="walkthrough"
  place={positionText}
  {title}
  work={view.work?.message.split('\n')[0] ?? null}
  failure={view.error === null ? null : failure}
  bind:body
>
  {#snippet tools()}
    <Menu {items} name={text.more}>
      {#snippet trigger()}<Icon icon={Ellipsis} />{/snippet}
    </Menu>
    <Button kind="quiet" small icon={X} name={text.close} onclick={() => walkthrough.show(false)} />
  {/snippet}
  {#snippet progress()}
    <ol class="steps">
      {#each view.steps as step, index (step.id)}
        <li class={step.state} class:now={index === view.at && view.end === null} title={step.title}>
          <span class="unseen">{step.title}: {text.state[step.state]}</span>
        </li>
      {/each}
    </ol>
  {/snippet}

  {#if view.problems.length > 0}
    <Problems title={text.mistakes} problems={view.problems} />
  {/if}
  {#if view.end === null && view.missed.length > 0 && !view.complete && !isBusy}
    <div class="missed" role="note">
      <p class="t12">{missedText}</p>
      <Button small onclick={() => void walkthrough.jump(view.at)}>{text.catchUp}</Button>
    </div>
  {/if}
  {#if view.end !== null}<End {view} end={view.end} />
  {:else if !view.waiting}{#key pageKey}<Blocks blocks={view.step.blocks} />{/key}
  {:else if view.error === null}<p class="dim">{text.waiting}</p>{/if}

  {#snippet workTools()}
    {#if view.work?.kind === 'solve'}<Button small onclick={() => walkthrough.stop()}>{text.stop}</Button>{/if}
  {/snippet}
  {#snippet footer()}
    {#if view.end !== null}
      <Button disabled={isBusy} onclick={() => walkthrough.showStep(view.at)}>{text.back}</Button>
    {:else}
      <Button disabled={isBusy || view.at === 0} onclick={() => walkthrough.showStep(view.at - 1)}>{text.back}</Button>
      {#if canSolve && !view.waiting}
        <Button kind="quiet" disabled={isBusy} onclick={() => void walkthrough.solve()}>{text.solve}</Button>
      {/if}
    {/if}
    <span class="right">
      <Button
        kind={view.complete && view.end === null ? 'primary' : 'plain'}
        disabled={isBusy}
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
