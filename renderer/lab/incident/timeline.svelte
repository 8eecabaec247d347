<script lang="ts">
  import { formatTimeOfDay } from '../../lib/format.ts';
  import Glyph from '../../parts/glyph.svelte';
  import Mark from '../../parts/mark.svelte';
  import Unbroken from '../../parts/unbroken.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import FaultNumber from './fault-number.svelte';
  import type { PresentState } from './present.ts';
  import type { TimelineRow } from './timeline.ts';
  import WarningText from './warning-text.svelte';

  /** The timeline of the incident card. A rail joins its rows, and is red while writes fail. */
  interface Props {
    rows: readonly TimelineRow[];
    present: PresentState;
    commandsWithButton: readonly string[];
  }
  let { rows, present, commandsWithButton }: Props = $props();

  const lab = getLab();
  const words = labWords.incident;
  /** When the first timed link fault heals by itself, or Infinity if no link fault has a duration. */
  const linksHealAt = $derived(Math.min(...lab.faults.allFaults.map(({ until }) => until ?? Infinity)));
  const describeHealing = $derived(
    lab.faults.allFaults.every(({ until }) => until === linksHealAt)
      ? labWords.links.endsIn
      : labWords.links.nextEndsIn,
  );
</script>

<ol class:untimed={rows.every(({ at }) => at === null)}>
  {#each rows as { section, text, details, at, afterMs, icon, warnings, explanation, areWritesFailing }, index (index)}
    {@const previous = rows[index - 1]}
    <li>
      {#if section !== previous?.section}
        <h3 class:rail={index > 0} class:failing={previous?.areWritesFailing}>{words.sections[section]}</h3>
      {/if}
      <div class="entry rail" class:failing={areWritesFailing}>
        {#if at !== null}<time class="figures">
            {afterMs === undefined ? formatTimeOfDay(at) : words.after(afterMs)}
          </time>{/if}
        <span class="icon">
          {#if typeof icon === 'number'}<FaultNumber number={icon} />
          {:else if icon === 'leader' || icon === 'active'}<Glyph kind={icon} />
          {:else if icon === 'dot'}<i></i>
          {:else}<Mark kind={icon} />{/if}
        </span>
        {#if text !== ''}<p class:key={typeof icon === 'number' || explanation !== undefined}>
            <Unbroken {text} />
          </p>{/if}
        {#if details.length > 0}<p class="sub t12"><Unbroken text={details.join(' ')} /></p>{/if}
        {#each warnings ?? [] as warning, warningIndex (warningIndex)}<WarningText
            {warning}
            {commandsWithButton}
          />{/each}
        {#if explanation !== undefined}<p class="why t12"><b>{words.whyWait(afterMs ?? 0)}</b> {explanation}</p>{/if}
      </div>
    </li>
  {/each}
  <li>
    <h3 class="rail" class:failing={rows.at(-1)?.areWritesFailing}>{words.sections.now}</h3>
    <div class="entry">
      <span class="icon"><Mark kind={present.mark} /></span>
      <p class="key"><Unbroken text={present.text} /></p>
      {#each present.risks as { mark, text }, index (index)}
        <p class="sub t12" class:lost={mark === 'danger'}><Unbroken {text} /></p>
      {/each}
      {#if linksHealAt !== Infinity}
        <p class="sub t12 figures" role="timer">
          {labWords.links.faultyLinksTitle}: {describeHealing(linksHealAt - lab.shownTime)}
        </p>
      {/if}
    </div>
  </li>
</ol>

<style>
  ol {
    --time: 58px;
  }
  .untimed {
    --time: 0px;
  }
  h3,
  .entry {
    position: relative;
    padding: 0 0 6px calc(var(--time) + 24px);
    overflow-wrap: anywhere;
  }
  h3 {
    padding-block: 4px 2px;
    color: var(--ink-3);
    font: var(--regular) var(--t-12) var(--sans);
  }
  .rail::before {
    content: '';
    position: absolute;
    inset: 0 auto 0 calc(var(--time) + 7px);
    width: 2px;
    background: var(--line-2);
  }
  .entry::before {
    top: 20px;
  }
  .failing::before {
    background: var(--danger);
  }
  time {
    position: absolute;
    right: calc(100% - var(--time) + 6px);
    color: var(--ink-2);
    font-size: 12px;
    white-space: nowrap;
  }
  .icon {
    position: absolute;
    top: 2px;
    left: var(--time);
    display: flex;
  }
  i {
    width: 16px;
    height: 16px;
    background: radial-gradient(circle, var(--edge) 3px, transparent 3.5px);
  }
  .entry > :global([role='note'] + [role='note']) {
    margin-top: 8px;
  }
  .key {
    font-weight: var(--strong);
  }
  .lost {
    color: var(--danger);
    font-weight: var(--strong);
  }
  .why {
    margin-top: 4px;
    padding: 6px 10px;
    border-radius: var(--r-4);
    background: var(--accent-soft);
  }
  @media (max-width: 1200px) {
    .entry {
      padding-bottom: 4px;
      font: var(--t-12) var(--sans);
    }
    .icon {
      top: 0;
    }
    .entry::before {
      top: 17px;
    }
  }
</style>
