<script lang="ts">
  import { adaptForUser } from '../lib/user-shell.svelte.ts';
  import CopyButton from './copy-button.svelte';

  /** A shell command on one line, with a prompt and a copy button. */
  interface Props {
    /** A POSIX command. If it is for the user's shell, it is adapted to that shell. */
    command: string;
  }
  let { command: posixCommand }: Props = $props();

  const { command, note } = $derived(adaptForUser(posixCommand));
</script>

<div class="cmd">
  <span class="prompt" aria-hidden="true">$</span>
  <code class="cut" title={command}>{command}</code>
  {#if note !== undefined}<span class="sub t12">{note}</span>{/if}
  <CopyButton text={command} name="Copy {command}" />
</div>

<style>
  .cmd {
    display: flex;
    align-items: center;
    gap: 8px;
    height: 32px;
    min-width: 0;
    padding: 0 4px 0 12px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-4);
    background: var(--surface);
    color: var(--ink);
  }
  .prompt {
    color: var(--ink-3);
    font: 12px/16px var(--mono);
  }
  code {
    flex: 1;
    min-width: 0;
  }
</style>
