<script lang="ts">
  import { innerHeight } from 'svelte/reactivity/window';
  import { describeRepairEffect } from '../../../shared/incident/repair-effect.ts';
  import { describeDiscardedWrites } from '../../../shared/verdict/discarded-writes.ts';
  import Fold from '../../parts/fold.svelte';
  import RichText from '../../parts/rich-text.svelte';
  import Unbroken from '../../parts/unbroken.svelte';
  import type { RepairOption } from '../actions/repair.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import type { IncidentCardModel } from './incident-state.svelte.ts';
  import { hasKeptLeader } from './leadership.ts';
  import RepairButton from './repair-button.svelte';

  /** The foot of the incident card: one safe repair with its effect. The other repairs are folded. */
  interface Props {
    incident: IncidentCardModel;
  }
  let { incident }: Props = $props();

  const lab = getLab();
  const words = labWords.incident;
  const { mainRepair, riskyRepairs, ledBy } = $derived(incident);
  const otherRepairs = $derived(incident.safeRepairs.filter((repair) => repair !== mainRepair));
  const hasOnlyRiskyRepairs = $derived(ledBy === null && mainRepair === undefined && riskyRepairs.length > 0);
  /** In a short window, the costs of the repairs would leave no room for the timeline. */
  const hasRoomForCosts = $derived((innerHeight.current ?? Infinity) >= 680);
  const effectText = $derived(
    mainRepair && lab.view && describeRepairEffect(lab.view, mainRepair.remedy, lab.recipe?.actions ?? []),
  );
  const failedOver = $derived(lab.view?.databases.filter((one) => !hasKeptLeader(one, lab.events, incident.faults)));
  const lossText = $derived(mainRepair && describeDiscardedWrites(failedOver ?? [], mainRepair.remedy));
</script>

<!-- For a repair that types a command into a node's shell, shows that command. -->
{#snippet command({ remedy }: RepairOption)}
  {#if remedy.do === 'type'}<code class="sub"><Unbroken text={remedy.command} /></code>{/if}
{/snippet}

<div class="ways">
  {#if mainRepair !== undefined}
    <div class="repair" role="group" aria-label={words.repairs}>
      <RepairButton repair={mainRepair} isPrimary />
      {@render command(mainRepair)}
      {#if effectText}<p class="sub t12 effect"><RichText text={effectText} /></p>{/if}
      {#if lossText}<p class="t12 effect"><RichText text={lossText} /></p>{/if}
    </div>
  {:else if ledBy === 'trial'}<p class="repair sub t12">{words.trialNote}</p>
  {:else if hasOnlyRiskyRepairs}<p class="repair sub">{words.noSafeRepair}</p>{/if}
  <Fold title={ledBy === 'walkthrough' ? words.walkthroughRepairs : words.otherRepairs} count={otherRepairs.length}>
    {#each otherRepairs as other (other.id)}
      <div class="way"><RepairButton repair={other} small />{@render command(other)}</div>
    {/each}
  </Fold>
  <Fold title={words.riskyRepairs} count={riskyRepairs.length} open={hasOnlyRiskyRepairs && hasRoomForCosts}>
    {#each riskyRepairs as riskyRepair (riskyRepair.id)}
      <div class="way">
        <p class="t12"><RichText text={riskyRepair.riskWarning ?? ''} /></p>
        <RepairButton repair={riskyRepair} small />
      </div>
    {/each}
  </Fold>
</div>

<style>
  .ways > :global(details) {
    padding: 0 16px;
  }
  .ways > :global(details[open] > div) {
    gap: 14px;
    padding-left: 0;
  }
  .effect {
    text-align: center;
  }
  .repair {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 8px;
    padding: 12px 16px;
    border-top: 1px solid var(--line);
  }
  .repair > :global(button) {
    height: 32px;
  }
  code {
    line-height: 16px;
    overflow-wrap: anywhere;
  }
  .way {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    justify-items: start;
    gap: 6px;
    overflow-wrap: anywhere;
  }
</style>
