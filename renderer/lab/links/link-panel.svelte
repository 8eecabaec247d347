<script lang="ts">
  import Plug from '@lucide/svelte/icons/plug';
  import { formatLinkEnds } from '../../../shared/links/overview.ts';
  import { InlineFailure } from '../../lib/inline-failure.svelte.ts';
  import Button from '../../parts/button.svelte';
  import Failure from '../../parts/failure.svelte';
  import Unbroken from '../../parts/unbroken.svelte';
  import CaptureButton from '../capture/capture-button.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import Section from '../side/section.svelte';
  import { labWords } from '../words.ts';
  import { formatLinkCommand } from './commands.ts';
  import LinkFields from './link-fields.svelte';
  import { buildLinkHealRequest } from './link-form.ts';
  import { getLinks } from './link-tasks.svelte.ts';

  /**
   * The side panel's section for the link between two selected nodes: its current faults, a button that heals them, and
   * the form that sets one.
   */
  interface Props {
    from: string;
    to: string;
  }
  let { from, to }: Props = $props();

  const lab = getLab();
  const links = getLinks();
  const words = labWords.links;
  const failure = new InlineFailure();
  const faults = $derived(
    lab.faults.allFaults.filter((fault) => [fault.from, fault.to].every((end) => end === from || end === to)),
  );
  const healRequest = $derived(buildLinkHealRequest(from, to));
</script>

<Section title={words.form.title}>
  <div class="stack">
    <ul class="t12">
      {#each faults as fault (fault.key)}
        <li>
          <b><Unbroken text="{formatLinkEnds(fault)}: {fault.short}" /></b>
          {#if fault.until !== undefined}<span class="sub">{words.endsIn(fault.until - lab.shownTime)}</span>{/if}
        </li>
      {/each}
    </ul>
    {#if faults.length === 0}<p class="dim t12">{words.form.noFaults}</p>{/if}
    <!-- A past view is read-only. -->
    {#if lab.pastViews.shownTime === null}
      {#if faults.length > 0 && links.canHeal}
        <div>
          <Button
            small
            icon={Plug}
            title={formatLinkCommand(lab.name, healRequest)}
            busy={links.isChanging}
            onclick={() => void failure.attempt(links.setFault(healRequest))}
          >
            {words.healThisLink}
          </Button>
        </div>
      {/if}
      {#if failure.error !== null}<Failure error={failure.error} />{/if}
      {#key `${from} ${to}`}<LinkFields {from} {to} existingFault={faults[0]} />{/key}
      <div><CaptureButton nodes={[from, to]} /></div>
    {/if}
  </div>
</Section>

<style>
  .stack,
  ul {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 8px;
  }
  ul {
    gap: 4px;
  }
  ul:not(:has(li)) {
    display: none;
  }
  li {
    display: flex;
    flex-wrap: wrap;
    justify-content: space-between;
    column-gap: 8px;
    padding: 4px 8px;
    border-radius: var(--r-4);
    background: var(--warn-soft);
    overflow-wrap: anywhere;
  }
</style>
