<script lang="ts">
  import { formatOutage } from '../../../shared/incident/client-outcome.ts';
  import { innerWidth } from 'svelte/reactivity/window';
  import { measureOutage } from '../../../shared/model/writing.ts';
  import { getShell } from '../../lib/shell.svelte.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { writingWords as words } from './words.ts';
  import { getWriting } from './writing-state.svelte.ts';

  // The Keep writing switch at the right of the strip. While it is on, it shows the current or last outage, and the
  // counts of acknowledged, at-risk, failed and lost writes.
  const shell = getShell();
  const lab = getLab();
  const writing = getWriting();
  const activeWriting = $derived(writing.status?.state === 'ended' ? null : writing.status);
  const problem = $derived(writing.status?.problem ?? null);
  const isWide = $derived((innerWidth.current ?? 1440) > 1200);

  /**
   * The text beside the switch: that Keep writing is starting, stopping or waiting, or else its last or current outage.
   */
  const note = $derived.by((): { text: string; tip?: string; isBad?: true } | null => {
    if (activeWriting === null) return null;
    const { state, waitsFor, lastPause: outage } = activeWriting;
    if (state === 'starting' || state === 'stopping') return { text: words[state] };
    if (waitsFor !== null)
      return { text: isWide ? words.waitReasons[waitsFor] : words.waiting, tip: words.waitReasons[waitsFor] };
    // `outage` is the latest period without an acknowledged write.
    if (outage === null) return null;
    const outageMs = measureOutage(outage, lab.tickTime);
    if (outage.to !== null && outage.gaps !== undefined)
      return { text: words.lastOutageWithGaps(outageMs), tip: words.lastOutageWithGapsTip(formatOutage(outage, 0)) };
    if (outage.to !== null) return { text: words.lastOutage(outageMs), tip: words.lastOutageTip };
    // If some client can still write, only one side of a partition is failing.
    const canSomeClientWrite = activeWriting.clients.some(({ writes }) => writes === 'acknowledged');
    const formatFailing = canSomeClientWrite ? words.ongoingOutageOnOneSide : words.ongoingOutage;
    return { text: formatFailing(outageMs), tip: words.lastOutageTip, isBad: true };
  });
  const counts = $derived.by(() => {
    if (activeWriting === null) return [];
    const showsAtRisk = activeWriting.atRisk !== 0 && activeWriting.state === 'writing';
    return (['acknowledged', 'atRisk', 'failed', 'lost'] as const)
      .map((id) => ({ id, value: activeWriting[id], ...words.counts[id] }))
      .filter(({ id }) => id !== 'atRisk' || showsAtRisk);
  });
</script>

{#if writing.isOffered}
  <div class="writing" class:counting={activeWriting !== null} role="group" aria-label={words.name}>
    <div class="head">
      <button
        role="switch"
        aria-checked={writing.isOn}
        aria-busy={writing.isBusy}
        title={words.tip}
        onclick={() => void writing.toggle(shell)}
      >
        <i></i>{words.name}
      </button>
      {#if note !== null}<span class="note" class:bad={note.isBad} title={note.tip}>{note.text}</span>{/if}
    </div>
    {#if activeWriting !== null}
      <dl>
        {#each counts as { id, value, label, tip } (id)}
          <div class={id} class:some={(value ?? 0) > 0} title={value === null ? words.unknownCountTip : tip}>
            <dt>{label}</dt>
            <dd>
              {#if value === null}<span aria-hidden="true">?</span><span class="unseen">{words.unknownCount}</span>
              {:else}{value.toLocaleString('en-US')}{/if}
            </dd>
          </div>
        {/each}
      </dl>
    {:else if problem !== null}
      <button class="problem" onclick={() => shell.showError({ code: 'engine/refused', message: problem })}>
        {words.cleanupFailed}
      </button>
    {/if}
  </div>
{/if}

<style>
  .writing {
    display: flex;
    flex: none;
    flex-direction: column;
    justify-content: center;
    gap: 3px;
    padding: 4px 20px;
    border-left: 1px solid var(--line);
    white-space: nowrap;
  }
  .counting {
    width: 312px;
  }
  .head {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: 8px;
  }
  button {
    display: flex;
    align-items: center;
    gap: 8px;
    padding: 0;
    border: 0;
    background: none;
    color: var(--ink);
    font: var(--strong) 13px/24px var(--sans);
    cursor: pointer;
  }
  button[aria-busy='true'] {
    cursor: progress;
  }
  i {
    width: 28px;
    height: 16px;
    padding: 2px;
    border-radius: 8px;
    background: var(--edge);
  }
  i::after {
    content: '';
    display: block;
    width: 12px;
    height: 12px;
    border-radius: 50%;
    background: var(--surface);
  }
  [aria-checked='true'] i {
    background: var(--accent);
  }
  [aria-checked='true'] i::after {
    margin-left: 12px;
  }
  .note {
    color: var(--ink-2);
    font: var(--t-12) var(--sans);
    font-variant-numeric: tabular-nums;
  }
  .problem {
    color: var(--warn);
    font: 12px/24px var(--sans);
    text-decoration: underline;
  }
  dl {
    display: flex;
    justify-content: space-between;
    gap: 8px;
    margin: -2px 0 0;
  }
  dl div {
    display: flex;
    flex-direction: column-reverse;
  }
  dt {
    color: var(--ink-3);
    font: 11px/14px var(--sans);
  }
  dd {
    margin: 0;
    font: var(--strong) 15px/18px var(--sans);
    font-variant-numeric: tabular-nums;
  }
  .some.atRisk dd {
    color: var(--warn);
  }
  .bad,
  .some.failed dd,
  .some.lost dd {
    color: var(--danger);
  }
  @media (max-width: 1200px) {
    .writing {
      padding-inline: 10px;
    }
    .counting {
      width: auto;
      min-width: 240px;
    }
    button {
      gap: 6px;
    }
    .note {
      font-size: 11px;
    }
    dd {
      font-size: 13px;
    }
  }
</style>
