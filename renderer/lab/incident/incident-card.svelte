<script lang="ts">
  import CornerDownRight from '@lucide/svelte/icons/corner-down-right';
  import { splitInterruptionMessage } from '../../../shared/verdict/interruption.ts';
  import { formatTimeOfDay } from '../../lib/format.ts';
  import Fold from '../../parts/fold.svelte';
  import Icon from '../../parts/icon.svelte';
  import Mark from '../../parts/mark.svelte';
  import RichText from '../../parts/rich-text.svelte';
  import Unbroken from '../../parts/unbroken.svelte';
  import type { RepairOption } from '../actions/repair.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import { getWriting } from '../writing/writing-state.svelte.ts';
  import FaultNumber from './fault-number.svelte';
  import IncidentEvidence from './incident-evidence.svelte';
  import IncidentHead from './incident-head.svelte';
  import { getIncident, type IncidentCardModel } from './incident-state.svelte.ts';
  import Quote from './quote.svelte';
  import RepairButton from './repair-button.svelte';
  import { buildRiskLines } from './risk-lines.ts';
  import ScrollPart from './scroll-part.svelte';
  import { buildIncidentTimeline } from './timeline.ts';
  import WarningText from './warning-text.svelte';

  /**
   * The panel beside the canvas that explains an incident. Its upper part has the sections "What happened" (a timeline
   * that ends with the headline), "Why", "At risk" and the evidence. Its lower part has the recommended repair, the
   * other safe repairs, the risky repairs, which can lose data, and further effects.
   *
   * It shows two kinds of warning. A *cause* describes a fault itself, e.g. a full disk. An *effect* follows from the
   * faults, e.g. a lost quorum. "Why" shows the causes. If there are none, as after a kill or a cut, one effect stands
   * in for them. A *notice* about an interruption, such as sleep, comes before everything else.
   */
  interface Props {
    incident: IncidentCardModel;
  }
  let { incident }: Props = $props();

  const lab = getLab();
  const incidentState = getIncident();
  const words = labWords.incident;
  const keepWriting = getWriting();
  const { faults, verdict, riskyRepairs } = $derived(incident);
  /** Without faults, the notice's first sentence is already the card's title. */
  const notice = $derived(
    incident.notice === null || faults.length > 0
      ? incident.notice
      : { ...incident.notice, message: splitInterruptionMessage(incident.notice).body },
  );
  /** The warnings that the faults explain. */
  const effects = $derived(incident.explainedWarnings);
  const timeline = $derived(lab.view === null ? [] : buildIncidentTimeline(lab.view, faults, lab.events));
  const isShowingPresent = $derived(lab.pastViews.shownTime === null);
  const atRiskLines = $derived(buildRiskLines(incident.risks, isShowingPresent ? keepWriting.liveStatus : null));
  const [recommendedRepair, ...otherRepairs] = $derived(incident.safeRepairs);
  /** The commands that already have a button in the card. The id of a repair is its command. */
  const commandsWithButton = $derived([...incident.safeRepairs, ...riskyRepairs].map(({ id }) => id));
  /** The causes of all faults except link faults, for which "Why" shows only `linkFaultQuote`. */
  const causes = $derived(faults.flatMap((fault) => (fault.kind === 'links' ? [] : fault.warnings)));
  /**
   * The effect that stands in for the causes, if there are none. One that quotes the product's error message is
   * preferred.
   */
  const standInEffect = $derived(
    causes.length > 0 ? undefined : (effects.find(({ quote }) => quote !== undefined) ?? effects[0]),
  );
  /** Whether "Why" omits the stand-in's advice (its `fix`), which would compete with the recommended repair. */
  const omitsAdvice = $derived(standInEffect !== undefined && recommendedRepair !== undefined);
  const warningsUnderWhy = $derived(standInEffect === undefined ? causes : [standInEffect]);
  const linkFaultQuote = $derived(faults.find(({ kind }) => kind === 'links')?.warnings[0]?.quote);
  const shownQuotes = $derived(
    [...warningsUnderWhy.map(({ quote }) => quote), linkFaultQuote].flatMap((one) => one ?? []),
  );
  /** The effects listed in the lower part: all but the stand-in, which is only repeated to show its omitted advice. */
  const furtherEffects = $derived(
    effects.filter((effect) => effect !== standInEffect || (omitsAdvice && effect.fix !== undefined)),
  );
  /** When the first timed link fault heals by itself, or Infinity if no link fault has a duration. */
  const firstLinkFaultEndsAt = $derived(Math.min(...lab.faults.allFaults.map(({ until }) => until ?? Infinity)));
  const hasTimedLinkFault = $derived(firstLinkFaultEndsAt !== Infinity);
  const linkFaultsEndTogether = $derived(lab.faults.allFaults.every(({ until }) => until === firstLinkFaultEndsAt));
</script>

<!-- For a repair that types a command into a node's shell, shows that command. -->
{#snippet command({ remedy }: RepairOption)}
  {#if remedy.do === 'type'}<code class="sub"><Unbroken text={remedy.command} /></code>{/if}
{/snippet}

<section class="card" class:open={!incidentState.isFolded} data-region="incident" aria-label={words.name}>
  <IncidentHead {incident} />
  {#if !incidentState.isFolded}
    <div class="upper">
      <ScrollPart label={incident.title}>
        <div class="story">
          {#if notice !== null}<WarningText warning={notice} {commandsWithButton} />{/if}
          {#if faults.length > 0}
            <h3>{words.whatHappened}</h3>
            <ol>
              {#each timeline as { faultNumber: number, text, at }, index (index)}
                <li>
                  {#if number === null}<i></i>{:else}<FaultNumber {number} />{/if}
                  <span class:sub={number === null}><Unbroken {text} /></span>
                  {#if at !== null}<time>{formatTimeOfDay(at)}</time>{/if}
                </li>
              {/each}
              {#if verdict.text !== incident.title}
                <li>
                  <span class="dim"><Icon icon={CornerDownRight} /></span>
                  <span><Unbroken text={verdict.text} /></span>
                  <time>{words.now}</time>
                </li>
              {/if}
            </ol>
            {#if hasTimedLinkFault}
              <p class="sub t12 figures" role="timer">
                {labWords.links.faultyLinksTitle}: {(linkFaultsEndTogether
                  ? labWords.links.endsIn
                  : labWords.links.nextEndsIn)(firstLinkFaultEndsAt - lab.shownTime)}
              </p>
            {/if}
          {/if}
          {#if warningsUnderWhy.length > 0 || linkFaultQuote !== undefined}
            <h3>{words.why}</h3>
            <div class="why">
              {#each warningsUnderWhy as warning, index (index)}<WarningText
                  {warning}
                  {commandsWithButton}
                  showsFix={!omitsAdvice}
                />{/each}
              {#if linkFaultQuote !== undefined}<Quote quote={linkFaultQuote} />{/if}
            </div>
          {/if}
          {#if atRiskLines.length > 0}
            <h3>{words.atRisk}</h3>
            <ul>
              {#each atRiskLines as { mark, text }, index (index)}<li>
                  <Mark kind={mark} /><span><Unbroken {text} /></span>
                </li>{/each}
            </ul>
          {/if}
          {#if incident.notes.length > 0}
            {#if faults.length > 0}<h3>{words.notes}</h3>{/if}
            <div class="why">
              {#each incident.notes as warning, index (index)}<WarningText {warning} {commandsWithButton} />{/each}
            </div>
          {/if}
          <IncidentEvidence evidence={lab.view?.evidence ?? []} quotes={shownQuotes} />
        </div>
      </ScrollPart>
    </div>
    <div class="lower">
      <ScrollPart label={words.repairSection}>
        <div class="ways">
          {#if recommendedRepair !== undefined}
            <div class="repair" role="group" aria-label={words.repairs}>
              <RepairButton repair={recommendedRepair} isPrimary />
              {@render command(recommendedRepair)}
            </div>
          {:else if riskyRepairs.length > 0}<p class="repair sub">{words.noSafeRepair}</p>{/if}
          <Fold title={words.otherRepairs} count={otherRepairs.length}>
            {#each otherRepairs as other (other.id)}
              <div class="way"><RepairButton repair={other} small />{@render command(other)}</div>
            {/each}
          </Fold>
          <Fold title={words.riskyRepairs} count={riskyRepairs.length} open={recommendedRepair === undefined}>
            {#each riskyRepairs as riskyRepair (riskyRepair.id)}
              <div class="way">
                <p class="t12"><RichText text={riskyRepair.riskWarning ?? ''} /></p>
                <RepairButton repair={riskyRepair} small />
              </div>
            {/each}
          </Fold>
          <Fold title={words.effects} count={furtherEffects.length}>
            {#each furtherEffects as warning, index (index)}<WarningText {warning} {commandsWithButton} />{/each}
          </Fold>
        </div>
      </ScrollPart>
    </div>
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
  .lower {
    flex: none;
    max-height: 60%;
  }
  .story {
    padding: 0 20px 16px;
  }
  .ways > :global(details) {
    padding: 0 20px;
  }
  .ways > :global(details[open] > div) {
    gap: 14px;
    padding-left: 0;
  }
  h3 {
    margin: 18px 0 6px;
    color: var(--ink-3);
    font: var(--regular) var(--t-12) var(--sans);
  }
  h3:first-child {
    margin-top: 0;
  }
  .story li {
    display: grid;
    grid-template-columns: 16px minmax(0, 1fr) auto;
    gap: 8px;
    margin-bottom: 2px;
    overflow-wrap: anywhere;
  }
  i {
    width: 16px;
    height: 16px;
    background: radial-gradient(circle, var(--edge) 3px, transparent 3.5px);
  }
  .story li > :global(:first-child) {
    margin-top: 2px;
  }
  time {
    color: var(--ink-3);
    font-size: 12px;
  }
  .why {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 12px;
  }
  .repair {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 8px;
    padding: 16px 20px;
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
