<script lang="ts">
  import SquareTerminal from '@lucide/svelte/icons/square-terminal';
  import Icon from '../../parts/icon.svelte';
  import Unbroken from '../../parts/unbroken.svelte';
  import { labWords } from '../words.ts';
  import Section from './section.svelte';

  /** The side panel's list of suggested commands. A click types one into a node's shell, without running it. */
  interface Props {
    node: string;
    commands: readonly string[];
    /** Types a command into the shell of the node. */
    onTry: (node: string, command: string) => void;
  }
  let { node, commands, onTry }: Props = $props();

  const words = labWords.node;
</script>

<Section title={words.tryOn(node)} note={words.clickToType}>
  <ul>
    {#each commands as command (command)}
      <li>
        <button onclick={() => onTry(node, command)} title={words.typeInto(node)}>
          <code><Unbroken text={command} /></code><Icon icon={SquareTerminal} size={14} />
        </button>
      </li>
    {/each}
  </ul>
</Section>

<style>
  li + li {
    border-top: 1px solid var(--line);
  }
  li button {
    display: flex;
    align-items: center;
    gap: 8px;
    width: 100%;
    min-height: 28px;
    padding: 4px 0;
    border: 0;
    background: none;
    text-align: left;
    cursor: pointer;
  }
  li button:hover {
    background: var(--hover);
  }
  li code {
    flex: 1;
    overflow-wrap: anywhere;
  }
  li :global(svg) {
    color: var(--ink-3);
  }
</style>
