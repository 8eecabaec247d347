<script lang="ts">
  import { adaptForUser } from '../lib/user-shell.svelte.ts';
  import CopyButton from './copy-button.svelte';
  import Unbroken from './unbroken.svelte';

  interface Props {
    /** One or more POSIX command lines. Those for the user's shell are adapted to that shell. */
    lines: readonly string[];
    /** Whether all lines run on the user's computer, whatever their programs are. */
    isOnThisComputer?: boolean;
  }
  let { lines, isOnThisComputer = false }: Props = $props();

  const commands = $derived(lines.map((line) => adaptForUser(line, isOnThisComputer)));
</script>

<!-- A command with a copy button. It wraps instead of being truncated, because it has to be read in full. -->
<div class="typed">
  <div class="grow">
    {#each commands as { command, note }, index (index)}
      <code><Unbroken text={command} /></code>
      {#if note !== undefined}<p class="sub t12">({note})</p>{/if}
    {/each}
  </div>
  <CopyButton text={commands.map(({ command }) => command).join('\n')} name="Copy the command" />
</div>

<style>
  .typed {
    display: flex;
    align-items: start;
    gap: 4px;
    padding: 2px 2px 2px 8px;
    border: 1px solid var(--line);
    border-radius: var(--r-4);
    background: var(--sunken);
  }
  code {
    display: block;
    margin: 4px 0;
    line-height: 16px;
    overflow-wrap: anywhere;
  }
  p {
    margin-bottom: 4px;
  }
</style>
