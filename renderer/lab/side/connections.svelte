<script lang="ts">
  import type { LabConnection } from '../../../shared/model/lab.ts';
  import { isUserRecipe } from '../../../shared/model/recipe-folder.ts';
  import { getShell } from '../../lib/shell.svelte.ts';
  import { words as pageWords } from '../../lib/words.ts';
  import Button from '../../parts/button.svelte';
  import TypedCommand from '../../parts/typed-command.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import Section from './section.svelte';

  /**
   * The side panel's section on connecting to the lab's databases from this computer: the command that forwards a port,
   * then the client commands. A button forwards a port in the app instead.
   */
  interface Props {
    connections: readonly LabConnection[];
  }
  let { connections }: Props = $props();

  const shell = getShell();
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
    <div class="forward">
      <Button small onclick={() => shell.labDialogs.open({ kind: 'forward', lab: lab.name })}>
        {pageWords.forward.menuItem}
      </Button>
    </div>
  </Section>
{/if}

<style>
  .way {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 4px;
  }
  .way + .way,
  .forward,
  p + .way {
    margin-top: 12px;
  }
  h4 {
    font-weight: var(--strong);
    overflow-wrap: anywhere;
  }
</style>
