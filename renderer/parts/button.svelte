<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { HTMLButtonAttributes } from 'svelte/elements';
  import type { LucideIcon } from '@lucide/svelte';
  import Icon from './icon.svelte';

  /** The app's standard button, with an optional icon. */
  interface Props extends Omit<HTMLButtonAttributes, 'children'> {
    /** The style. `primary`: at most one on a page. `danger`: removes something. `quiet`: no border. */
    kind?: 'plain' | 'primary' | 'danger' | 'danger-primary' | 'quiet';
    small?: boolean;
    icon?: LucideIcon;
    /** The accessible name and tooltip of a button that has only an icon. */
    name?: string;
    /** True while the button's action is running, so that it cannot be pressed twice. */
    busy?: boolean;
    element?: HTMLButtonElement | null;
    children?: Snippet;
  }
  let {
    kind = 'plain',
    small = false,
    icon,
    name,
    busy = false,
    element = $bindable(null),
    disabled = false,
    type = 'button',
    children,
    ...rest
  }: Props = $props();
</script>

<button
  bind:this={element}
  {...rest}
  {type}
  class="btn {kind} {rest.class ?? ''}"
  class:sm={small}
  class:icon={!children}
  disabled={disabled === true || busy}
  aria-busy={busy ? 'true' : undefined}
  aria-label={rest['aria-label'] ?? name}
  title={rest.title ?? name}
>
  {#if icon}<Icon {icon} size={small ? 14 : 16} />{/if}
  {#if children}<span class="cut">{@render children()}</span>{/if}
</button>

<style>
  .btn {
    display: inline-flex;
    align-items: center;
    justify-content: center;
    gap: 6px;
    height: 28px;
    max-width: 100%;
    padding: 0 12px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-4);
    background: var(--surface);
    color: var(--ink);
    white-space: nowrap;
    cursor: pointer;
    transition:
      background var(--m-fast),
      border-color var(--m-fast);
  }
  .btn:hover:not(:disabled) {
    background: var(--hover);
  }
  .btn :global(svg) {
    color: var(--ink-2);
  }
  .sm {
    height: 24px;
    padding: 0 8px;
    font-size: 12px;
    line-height: 16px;
  }
  .icon {
    width: 28px;
    padding: 0;
  }
  .sm.icon {
    width: 24px;
  }
  .quiet {
    border-color: transparent;
    background: none;
    color: var(--ink-2);
  }
  .primary,
  .danger-primary {
    background: var(--accent);
    border-color: var(--accent);
    color: var(--on-accent);
    font-weight: var(--strong);
  }
  .primary:hover:not(:disabled) {
    background: var(--accent-hover);
    border-color: var(--accent-hover);
  }
  .primary :global(svg),
  .danger-primary :global(svg),
  .danger :global(svg),
  .btn[aria-pressed='true'] :global(svg) {
    color: inherit;
  }
  .danger {
    color: var(--danger);
    border-color: var(--danger);
  }
  .danger-primary {
    background: var(--danger);
    border-color: var(--danger);
    color: var(--surface);
  }
  .danger-primary:hover:not(:disabled) {
    background: color-mix(in srgb, var(--danger) 86%, var(--ink));
  }
  .btn[aria-pressed='true'] {
    background: var(--accent-soft);
    border-color: var(--accent);
    color: var(--accent);
    font-weight: var(--strong);
  }
  .btn:disabled {
    cursor: default;
    opacity: 0.5;
  }
</style>
