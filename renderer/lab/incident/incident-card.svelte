<script lang="ts">
  import { isLongEnoughToStore } from '../../../shared/incident/story.ts';
  import type { Warning } from '../../../shared/model/warning.ts';
  import { splitInterruptionMessage } from '../../../shared/verdict/interruption.ts';
  import Button from '../../parts/button.svelte';
  import Fold from '../../parts/fold.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import { getWriting } from '../writing/writing-state.svelte.ts';
  import { placeWarnings } from './card-warnings.ts';
  import IncidentEvidence from './incident-evidence.svelte';
  import IncidentHead from './incident-head.svelte';
  import IncidentNow from './incident-now.svelte';
  import IncidentRepairs from './incident-repairs.svelte';
  import { getIncident, type IncidentCardModel } from './incident-state.svelte.ts';
  import { describePresent } from './present.ts';
  import ScrollPart from './scroll-part.svelte';
  import Timeline from './timeline.svelte';
  import WarningText from './warning-text.svelte';

  /**
   * The panel beside the canvas that tells an incident: its timeline, the reasons for the present state, the evidence,
   * "Now", and the repairs. A *notice* about an interruption, such as sleep, comes before everything else.
   */
  interface Props {
    incident: IncidentCardModel;
  }
  let { incident }: Props = $props();

  const lab = getLab();
  const incidentState = getIncident();
  const words = labWords.incident;
  const keepWriting = getWriting();
  const { faults } = $derived(incident);
  const isRecovered = $derived(incident.story?.phase === 'recovered');
  const isStored = $derived(incident.story !== null && isLongEnoughToStore(incident.story));
  /** Without faults, the notice's first sentence is already the card's title. */
  const notice = $derived(
    incident.notice === null || faults.length > 0
      ? incident.notice
      : { ...incident.notice, message: splitInterruptionMessage(incident.notice).body },
  );
  const { rows, reasons, effects, notes, quotes } = $derived(placeWarnings(incident));
  const writing = $derived(lab.pastViews.shownTime === null ? keepWriting.liveStatus : null);
  /** The commands that already have a button in the card. The id of a repair is its command. */
  const commandsWithButton = $derived([...incident.safeRepairs, ...incident.riskyRepairs].map(({ id }) => id));
  /** Whether the cause is certain, so that the logs need not help to find it. */
  const isExplained = $derived(
    faults.length > 0 && faults.every(({ act, kind }) => act !== undefined || kind === 'links'),
  );
</script>

{#snippet list(warnings: readonly Warning[])}
  <div class="warnings">
    {#each warnings as warning, index (index)}<WarningText {warning} {commandsWithButton} />{/each}
  </div>
{/snippet}

<section class="card" class:open={!incidentState.isFolded} data-region="incident" aria-label={words.name}>
  <IncidentHead {incident} />
  {#if !incidentState.isFolded}
    <div class="upper">
      <ScrollPart label={incident.title}>
        <div class="story">
          {#if notice !== null}<div class="warnings"><WarningText warning={notice} {commandsWithButton} /></div>{/if}
          {#if faults.length === 0}{@render list(notes)}
          {:else}
            <Timeline {rows} {commandsWithButton} />
          {/if}
          {#if reasons.length > 0}
            <h3>{words.diagnosis}</h3>
            {@render list(reasons)}
          {/if}
          <IncidentEvidence
            evidence={isRecovered ? [] : (lab.view?.evidence ?? [])}
            {quotes}
            {isExplained}
            isInjected={faults.length > 0 && faults.every(({ kind, act }) => kind !== 'warning' && act !== undefined)}
          />
          <Fold title={words.effects} count={effects.length} compact>{@render list(effects)}</Fold>
          {#if faults.length > 0}<Fold title={words.notes} count={notes.length} compact>
              {@render list(notes)}
            </Fold>{/if}
        </div>
      </ScrollPart>
    </div>
    {#if faults.length > 0 && lab.view !== null}
      <IncidentNow present={describePresent(lab.view, incident, writing, lab.shownTime)} />
    {/if}
    {#if isRecovered}
      <div class="end">
        <Button onclick={() => incidentState.dismiss()}>{words.dismiss}</Button>
        {#if isStored}<p class="sub t12">{words.staysInResults}</p>{/if}
      </div>
    {:else if commandsWithButton.length > 0 || incident.ledBy === 'trial'}
      <div class="lower"><ScrollPart label={words.repairSection}><IncidentRepairs {incident} /></ScrollPart></div>
    {/if}
  {/if}
</section>

<style>
  .card {
    display: flex;
    flex-direction: column;
  }
  .upper,
  .lower {
    display: flex;
    flex-direction: column;
  }
  .upper {
    flex: 1 1 auto;
    min-height: 72px;
  }
  .upper:has(> :global(button)) {
    min-height: 96px;
  }
  .lower {
    flex: none;
    max-height: 60%;
  }
  .end {
    display: grid;
    flex: none;
    gap: 8px;
    padding: 12px 16px;
    border-top: 1px solid var(--line);
    text-align: center;
  }
  .story {
    padding: 0 16px 8px;
  }
  .story :global(details[open] > div) {
    padding-left: 0;
  }
  h3 {
    margin: 8px 0 4px;
    color: var(--ink-3);
    font: var(--regular) var(--t-12) var(--sans);
  }
  .warnings {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 12px;
    margin-bottom: 6px;
  }
</style>
