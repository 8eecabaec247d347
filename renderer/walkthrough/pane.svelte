<script lang="ts">
  import Ellipsis from '@lucide/svelte/icons/ellipsis';
  import X from '@lucide/svelte/icons/x';
  import type { WalkthroughView } from '../../shared/walkthrough-view.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Icon from '../parts/icon.svelte';
  import type { MenuEntry } from '../parts/kinds.ts';
  import Mark from '../parts/mark.svelte';
  import Menu from '../parts/menu.svelte';
  import Notice from '../parts/notice.svelte';
  import Blocks from './blocks.svelte';
  import { setWalkthrough } from './context.ts';
  import Problems from './problems.svelte';
  import type { WalkthroughState } from './walkthrough-state.svelte.ts';

  interface Props {
    view: WalkthroughView;
    walkthrough: WalkthroughState;
  }
  let { view, walkthrough }: Props = $props();
  // svelte-ignore state_referenced_locally
  setWalkthrough(walkthrough);

  const text = words.walkthrough;
  let body = $state<HTMLElement | null>(null);
  const isLast = $derived(view.at === view.steps.length - 1);
  const isBusy = $derived(view.work !== null);
  const hasCommands = $derived(Object.keys(view.commands).length > 0);
  const items = $derived.by((): readonly MenuEntry[] => [
    { id: 'restart', title: text.restart, disabled: isBusy, run: () => void walkthrough.jump(view.at) },
    {
      id: 'steps',
      title: text.startFrom,
      items: view.steps.map(({ id, title, saved }, index) => ({
        ...{ id, title: text.goTo(index + 1, title), note: saved ? text.fast : text.slow, disabled: isBusy },
        run: () => void walkthrough.jump(index),
      })),
    },
    { id: 'leave', title: text.leave, separator: true, run: () => void walkthrough.leave(false) },
  ]);

  // A new step begins at its top.
  $effect(() => {
    if (view.step.id !== '') body?.scrollTo(0, 0);
  });
</script>

<section class="pane" aria-label={text.pane} data-region="walkthrough" tabindex="-1">
  <header>
    <div class="row">
      <span class="grow dim t12 cut">{text.step(view.title, view.at + 1, view.steps.length)}</span>
      <Menu {items} name={text.more}>
        {#snippet trigger()}<Icon icon={Ellipsis} />{/snippet}
      </Menu>
      <Button kind="quiet" small icon={X} name={text.close} onclick={() => walkthrough.show(false)} />
    </div>
    <h2>{view.step.title}</h2>
    <ol class="steps">
      {#each view.steps as step, index (step.id)}
        <li class={step.state} class:now={index === view.at} title={step.title}>
          <span class="unseen">{step.title}: {text.state[step.state]}</span>
        </li>
      {/each}
    </ol>
  </header>

  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="body" bind:this={body} tabindex="0" role="group" aria-label={view.step.title}>
    {#if view.problems.length > 0}
      <Problems title={text.mistakes} problems={view.problems} />
    {/if}
    {#key view.step.id}<Blocks blocks={view.step.blocks} />{/key}
    {#if view.error !== null}
      <Notice kind="danger" urgent title={text.failed} text="{view.error.message} {view.error.fix ?? ''}" />
    {/if}
  </div>

  {#if view.work !== null}
    <p class="work" role="status"><Mark kind="run" /><span class="grow">{view.work.message}</span></p>
  {/if}
  <footer>
    <Button disabled={isBusy || view.at === 0} onclick={() => walkthrough.go(view.at - 1)}>{text.back}</Button>
    {#if hasCommands && !view.complete}
      <Button kind="quiet" disabled={isBusy} onclick={() => void walkthrough.solve()}>{text.solve}</Button>
    {/if}
    <span class="right">
      <Button
        kind={view.complete ? 'primary' : 'plain'}
        disabled={isBusy}
        onclick={() => (isLast ? void walkthrough.leave(view.complete) : walkthrough.go(view.at + 1))}
      >
        {isLast ? text.finish : view.complete ? text.next : text.skip}
      </Button>
    </span>
  </footer>
</section>

<style>
  .pane {
    display: grid;
    grid-template-rows: auto minmax(0, 1fr) auto auto;
    min-width: 0;
    min-height: 0;
    background: var(--surface);
    outline: none;
  }
  header {
    padding: 12px 16px 12px 20px;
    border-bottom: 1px solid var(--line);
  }
  .row {
    display: flex;
    gap: 4px;
    align-items: center;
  }
  h2 {
    font: var(--strong) 20px/24px var(--sans);
    overflow-wrap: anywhere;
  }
  .steps {
    display: flex;
    gap: 4px;
    margin-top: 10px;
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
    background: var(--accent);
  }
  .body {
    display: grid;
    gap: 12px;
    align-content: start;
    overflow: auto;
    padding: 16px 20px;
  }
  .work {
    display: flex;
    gap: 8px;
    padding: 8px 20px;
    background: var(--accent-soft);
    overflow-wrap: anywhere;
  }
  footer {
    display: flex;
    gap: 8px;
    align-items: center;
    padding: 12px 20px;
    border-top: 1px solid var(--line);
  }
</style>
