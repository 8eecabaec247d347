<script lang="ts">
  import '@xterm/xterm/css/xterm.css';
  import RotateCw from '@lucide/svelte/icons/rotate-cw';
  import { untrack } from 'svelte';
  import Button from '../../parts/button.svelte';
  import type { ShellSession } from './session.svelte.ts';
  import { dockWords } from './words.ts';

  /**
   * One shell's panel in the dock. It mounts the session's terminal, fits it to the panel, and shows a notice while the
   * shell is not connected.
   */
  interface Props {
    session: ShellSession;
    isVisible: boolean;
    /** A heading above the terminal, or null if its tab already names it. */
    title: string | null;
    onMenu: (at: { x: number; y: number }) => void;
    onReopen: () => void;
  }
  let { session, isVisible, title, onMenu, onReopen }: Props = $props();

  const words = dockWords.shell;

  let container = $state<HTMLElement | null>(null);

  // Mounts and fits the terminal when the panel's size changes, at most once per frame. A hidden panel has no width.
  $effect(() => {
    const element = container;
    if (element === null) return;
    let animationFrameId = 0;
    const observer = new ResizeObserver(() => {
      cancelAnimationFrame(animationFrameId);
      animationFrameId = requestAnimationFrame(() => {
        if (element.clientWidth === 0) return;
        untrack(() => session.mount(element));
        session.fit();
      });
    });
    observer.observe(element);
    return () => {
      cancelAnimationFrame(animationFrameId);
      observer.disconnect();
    };
  });
  $effect(() => session.setVisible(isVisible));

  const notice = $derived.by(() => {
    switch (session.state) {
      case 'opening':
        return words.opening;
      case 'waiting':
        return words.nodeNotRunning(session.node);
      case 'closed':
        return words.closed;
      case 'away':
        return words.backendDisconnected;
      case 'failed':
        return session.error?.message ?? words.openFailed;
      case 'open':
        return '';
    }
  });
</script>

<div
  class="shell"
  role="presentation"
  oncontextmenu={(event) => {
    event.preventDefault();
    onMenu({ x: event.clientX, y: event.clientY });
  }}
>
  {#if title !== null}<b class="title">{title}</b>{/if}
  {#if notice}
    <p class="notice" class:bad={session.state === 'failed'} role="status">
      {notice}
      {#if session.state === 'closed'}<Button small icon={RotateCw} onclick={onReopen}>{words.newShell}</Button>{/if}
      {#if session.state === 'failed'}<Button small icon={RotateCw} onclick={() => void session.connect()}>
          {words.retry}
        </Button>{/if}
    </p>
  {/if}
  <div class="place" bind:this={container}></div>
</div>

<style>
  .shell {
    position: relative;
    display: flex;
    flex-direction: column;
    width: 100%;
    height: 100%;
    min-width: 0;
    min-height: 0;
    background: var(--term-bg);
  }
  .place {
    flex: 1;
    min-height: 0;
    min-width: 0;
    margin: 8px 4px 4px 16px;
    overflow: hidden;
  }
  .place :global(.xterm) {
    height: 100%;
  }
  .place :global(.xterm-viewport) {
    background: none !important;
  }
  .title {
    padding: 2px 16px;
    border-bottom: 1px solid var(--line);
    background: var(--warn-soft);
    font: var(--strong) 12px/18px var(--sans);
  }
  .notice {
    display: flex;
    align-items: center;
    gap: 12px;
    padding: 6px 16px;
    border-bottom: 1px solid var(--line);
    background: var(--surface);
    color: var(--ink-2);
    font: var(--t-12) var(--sans);
  }
  .notice.bad {
    background: var(--danger-soft);
    color: var(--danger);
  }
</style>
