<script lang="ts">
  import type { RepairStep } from '../../shared/model/challenge.ts';
  import { formatList } from '../../shared/text/sentences.ts';
  import { parseRemedyCommand } from '../../shared/verdict/remedy.ts';
  import { words } from '../lib/words.ts';
  import RichText from '../parts/rich-text.svelte';
  import TypedCommand from '../parts/typed-command.svelte';

  /** The steps that repair a challenge's faults, with their reasons, shown in its last hint and its debriefing. */
  interface Props {
    steps: readonly RepairStep[];
  }
  let { steps }: Props = $props();

  /**
   * A `quorate` command that only runs something in a node is shown as that node and the command to type in its
   * terminal, once for all successive nodes that get the same. Any other command is shown as it is.
   */
  function groupByCommand(commands: readonly string[]) {
    const groups: { nodes: string[]; command: string }[] = [];
    for (const line of commands) {
      const remedy = parseRemedyCommand(line)?.remedy;
      const { node, command } = remedy?.do === 'type' ? remedy : { node: undefined, command: line };
      const nodes = node === undefined ? [] : [node];
      const lastGroup = groups.at(-1);
      if (node !== undefined && lastGroup?.command === command) lastGroup.nodes.push(node);
      else groups.push({ nodes, command });
    }
    return groups;
  }
</script>

<ol>
  {#each steps as { why, commands }, stepIndex (stepIndex)}
    <li>
      {#if why !== ''}<p><RichText text={why} /></p>{/if}
      {#each groupByCommand(commands) as { nodes, command }, index (index)}
        <div>
          {#if nodes.length > 0}<p class="dim t12">{words.challenge.onNode(formatList(nodes))}</p>{/if}
          <TypedCommand lines={[command]} />
        </div>
      {/each}
    </li>
  {:else}
    <li class="sub">{words.challenge.repairUnknown}</li>
  {/each}
</ol>

<style>
  ol,
  li {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 4px;
  }
  ol {
    gap: 12px;
  }
</style>
