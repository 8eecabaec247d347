<script lang="ts">
  import type { Snippet } from 'svelte';
  import Mark from './mark.svelte';
  import RichText from './rich-text.svelte';

  /** A box that reports an error or a warning, with optional details and buttons. */
  interface Props {
    kind: 'danger' | 'warn';
    /** The problem, in one sentence. */
    title: string;
    /** What was tried, and what was not harmed. */
    text?: string;
    /**
     * Whether screen readers announce the notice at once. Use it for the failure of something that the user has just
     * requested.
     */
    urgent?: boolean;
    /** Commands and lists below the text. */
    children?: Snippet;
    actions?: Snippet;
  }
  let { kind, title, text, urgent = false, children, actions }: Props = $props();
</script>

<div class="notice {kind}" role={urgent ? 'alert' : 'group'} aria-label={title}>
  <Mark {kind} size={24} />
  <div class="grow">
    <h2><RichText text={title} /></h2>
    {#if text}<p class="sub"><RichText isAdvice {text} /></p>{/if}
    {@render children?.()}
    {#if actions}<div class="actions">{@render actions()}</div>{/if}
  </div>
</div>

<style>
  .notice {
    display: flex;
    gap: 12px;
    padding: 16px;
    border: 1px solid var(--line-2);
    border-left-width: 4px;
    border-radius: var(--r-8);
    background: var(--surface);
  }
  .danger {
    border-color: var(--danger-line);
    background: var(--danger-soft);
  }
  .warn {
    border-color: var(--warn-line);
    background: var(--warn-soft);
  }
  h2,
  p {
    overflow-wrap: anywhere;
  }
  .actions {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 8px;
    margin-top: 12px;
  }
</style>
