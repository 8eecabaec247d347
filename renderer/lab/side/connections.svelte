<script lang="ts">
  import type { LabConnection } from '../../../shared/model/lab.ts';
  import { isUserRecipe } from '../../../shared/model/recipe-folder.ts';
  import TypedCommand from '../../parts/typed-command.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import Section from './section.svelte';

  /**
   * The side panel's section on connecting to the lab's databases from this computer: the command that forwards a port,
   * then the client commands.
   */
  interface Props {
    connections: readonly LabConnection[];
  }
  let { connections }: Props = $props();

  const lab = getLab();
  const words = labWords.side.connect;
  const showsPresent = $derived(lab.pastViews.shownTime === null);
</script>

{#if connections.length > 0 && showsPresent}
  <Section title={words.title} note={words.note} startsCollapsed>
    {#if lab.recipe !== undefined && isUserRecipe(lab.recipe)}<p class="sub t12">
        {words.untrustedCommandsWarning}
      </p>{/if}
    {#each connections as { title, forward: forwardCommand, commands: clientCommands }, index (index)}
      <div class="way" role="group" aria-label={title}>
        <h4 class="t12">{title}</h4>
        <TypedCommand lines={[forwardCommand]} />
        <p class="sub t12">{words.whileThatRuns}</p>
        <TypedCommand lines={clientCommands} isOnThisComputer />
      </div>
    {/each}
  </Section>
{/if}

<style>
  .way {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 4px;
  }
  .way + .way,
  p + .way {
    margin-top: 12px;
  }
  h4 {
    font-weight: var(--strong);
    overflow-wrap: anywhere;
  }
</style>
