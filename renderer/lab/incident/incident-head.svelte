<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import ChevronUp from '@lucide/svelte/icons/chevron-up';
  import { tick } from 'svelte';
  import { formatTimeOfDay } from '../../lib/format.ts';
  import Button from '../../parts/button.svelte';
  import Unbroken from '../../parts/unbroken.svelte';
  import { labWords } from '../words.ts';
  import { getIncident, type IncidentCardModel } from './incident-state.svelte.ts';
  import RepairButton from './repair-button.svelte';

  /**
   * The header of the incident card: the title, how far the recovery is, the button that folds the card and, while it
   * is folded, the main button.
   */
  interface Props {
    incident: IncidentCardModel;
    /** Lays everything out in one line, for the top of the canvas. */
    isSingleLine?: boolean;
  }
  let { incident, isSingleLine = false }: Props = $props();

  const incidentState = getIncident();
  const words = labWords.incident;
  const { mainRepair: recommendedRepair, story } = $derived(incident);

  /**
   * Folds or unfolds the card. That can move it between the canvas and the side column, so the focus is restored
   * afterwards.
   */
  async function toggle(): Promise<void> {
    incidentState.setFolded(!incidentState.isFolded);
    await tick();
    document.getElementById('incident-toggle')?.focus();
  }
</script>

<div class="head" class:line={isSingleLine}>
  <!-- The keyboard has the button beside the title. -->
  <!-- svelte-ignore a11y_click_events_have_key_events, a11y_no_noninteractive_element_interactions -->
  <h2
    class:cut={isSingleLine}
    class:opens={incidentState.isFolded}
    title={incident.title}
    onclick={incidentState.isFolded ? () => void toggle() : undefined}
  >
    <Unbroken text={incident.title} />
  </h2>
  {#if story?.phase === 'recovered' || story?.phase === 'recovering'}
    {@const isRecovered = story.phase === 'recovered'}
    {@const time = formatTimeOfDay((isRecovered ? story.healthyAt : story.repairedAt) ?? story.startedAt)}
    <p class="status sub t12" role="status">
      <b class={story.phase}>{words[story.phase]}</b>
      {#if !isSingleLine}{isRecovered ? words.at(time) : words.since(time)}{/if}
    </p>
    {#if isRecovered && incidentState.isFolded}
      <div class="repair">
        <Button small={isSingleLine} onclick={() => incidentState.dismiss()}>{words.dismiss}</Button>
      </div>
    {/if}
  {:else if incident.subtitle !== null && !isSingleLine}
    <p class="status sub t12"><Unbroken text={incident.subtitle} /></p>
  {/if}
  {#if incidentState.isFolded && recommendedRepair !== undefined}
    <div class="repair" role="group" aria-label={words.repairs}>
      <RepairButton repair={recommendedRepair} isPrimary small={isSingleLine} />
    </div>
    <!-- A remedy of the kind `type` is a command to type in a terminal. -->
    {#if recommendedRepair.remedy.do === 'type'}
      <code class="sub" class:cut={isSingleLine} title={recommendedRepair.remedy.command}>
        <Unbroken text={recommendedRepair.remedy.command} />
      </code>
    {/if}
  {/if}
  <Button
    id="incident-toggle"
    kind="quiet"
    small
    icon={incidentState.isFolded ? ChevronDown : ChevronUp}
    name={incidentState.isFolded ? words.unfold : words.fold}
    aria-expanded={!incidentState.isFolded}
    onclick={() => void toggle()}
  />
</div>

<style>
  .head {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    gap: 8px;
    align-items: start;
    padding: 12px 10px 8px 16px;
  }
  h2 {
    padding-top: 2px;
    overflow-wrap: anywhere;
  }
  .head > :global(#incident-toggle) {
    grid-area: 1 / 2;
  }
  .status {
    grid-column: 1 / -1;
    margin-top: -8px;
  }
  .line .status {
    flex: none;
    margin: 0;
  }
  .recovering {
    color: var(--accent);
  }
  .recovered {
    color: var(--ok);
  }
  .opens {
    cursor: pointer;
  }
  .repair {
    display: grid;
    grid-column: 1 / -1;
    grid-template-columns: minmax(0, 1fr);
    margin-right: 6px;
  }
  code {
    grid-column: 1 / -1;
    line-height: 16px;
    overflow-wrap: anywhere;
  }
  .line code {
    flex-shrink: 100;
    min-width: 12ch;
  }
  .line {
    display: flex;
    align-items: center;
    padding: 3px 3px 3px 12px;
  }
  .line h2 {
    padding: 0;
    font-size: 13px;
  }
  .line .repair {
    flex: none;
    margin: 0;
  }
  .line > :global(button) {
    flex: none;
  }
</style>
