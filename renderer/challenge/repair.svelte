<script lang="ts">
  import { parseRemedyCommand } from '../../shared/verdict/remedy.ts';
  import { words } from '../lib/words.ts';
  import TypedCommand from '../parts/typed-command.svelte';

  /** The numbered commands that repair a challenge's faults, shown in its last hint and its debriefing. */
  interface Props {
    /** `quorate` command lines. */
    commands: readonly string[];
  }
  let { commands }: Props = $props();

  /**
   * A `quorate` command that only runs something in a node is shown as that node and the command to type in its
   * terminal. Any other command is shown as it is.
   */
  const steps = $derived(
    commands.map((command) => {
      const remedy = parseRemedyCommand(command)?.remedy;
      const runsInNode = remedy?.do === 'type';
      return runsInNode ? remedy : { node: undefined, command };
    }),
  );
</script>

<ol>
  {#each steps as { node, command }, index (index)}
    <li>
      {#if node !== undefined}<p class="dim t12">{words.challenge.onNode(node)}</p>{/if}
      <TypedCommand lines={[command]} />
    </li>
  {:else}
    <li class="sub">{words.challenge.repairUnknown}</li>
  {/each}
</ol>

<style>
  ol {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 6px;
  }
</style>
