<script lang="ts">
  import { listRepairSteps, type ChallengeCause, type TypedCommand } from '../../shared/model/challenge.ts';
  import { words } from '../lib/words.ts';
  import RichText from '../parts/rich-text.svelte';
  import Unbroken from '../parts/unbroken.svelte';
  import Part from './part.svelte';
  import Repair from './repair.svelte';

  /**
   * The debriefing in the challenge pane after a challenge has ended: the causes, their repair, and the commands that
   * were typed.
   */
  interface Props {
    /** The faults behind the challenge. Empty while they are not revealed. */
    causes: readonly ChallengeCause[];
    typedCommands: readonly TypedCommand[];
  }
  let { causes, typedCommands }: Props = $props();

  const text = words.challenge;
</script>

{#if causes.length > 0}
  <Part title={text.causeHeading}>
    {#each causes as { name, title, warning } (name)}
      <p>{title}.</p>
      <p class="sub t12"><RichText text={warning} /></p>
    {/each}
  </Part>
  <Part title={text.repairHeading}><Repair steps={causes.flatMap(listRepairSteps)} /></Part>
{/if}
<Part title={text.typedCommandsHeading}>
  {#if typedCommands.length === 0}<p class="sub">{text.noTypedCommands}</p>{/if}
  <ol class="t12">
    {#each typedCommands as { node, text: line }, index (index)}
      {@const isByQuorate = node === null}
      <li>
        <span class="dim">{isByQuorate ? text.byQuorate : node}</span>
        {#if isByQuorate}<span><Unbroken text={line} /></span>{:else}<code><Unbroken text={line} /></code>{/if}
      </li>
    {/each}
  </ol>
</Part>

<style>
  li {
    display: grid;
    grid-template-columns: 64px minmax(0, 1fr);
    margin-bottom: 4px;
  }
</style>
