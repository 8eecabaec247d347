<script lang="ts">
  import { innerWidth } from 'svelte/reactivity/window';
  import { isBroken, starting } from '../../../shared/verdict/half-formed.ts';
  import type { StripCell } from '../../../shared/verdict/strip-cell.ts';
  import { severityOf, verdictOf } from '../../../shared/verdict/verdict.ts';
  import type { Verdict as LabVerdict } from '../../../shared/verdict/judged.ts';
  import { words } from '../../lib/words.ts';
  import Button from '../../parts/button.svelte';
  import type { RepairTasks } from '../actions/repair-tasks.svelte.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import type { ProofTasks } from '../proof/proof-tasks.svelte.ts';
  import { labWords } from '../words.ts';
  import Cell from './cell.svelte';
  import Repairs from './repairs.svelte';
  import Verdict from './verdict.svelte';

  interface Props {
    /** Progress of a deploy, e.g. `Step 3 of 11`, which is the verdict until a database has formed. */
    step?: string;
    /** Missing beside the steps of a run. */
    repairs?: RepairTasks;
    proofs?: ProofTasks;
  }
  let { step, repairs, proofs }: Props = $props();

  const lab = getLab();
  const view = $derived(lab.view);
  // Only an election shows a running time. Otherwise the text only changes with the view.
  const electing = $derived(view?.databases.some((database) => database.leaderlessSince !== undefined) === true);
  const verdict = $derived.by((): LabVerdict | null => {
    const current = view === null ? null : verdictOf(view, electing ? lab.nowFine : view.at);
    if (step === undefined || current?.mark === 'ok') return current;
    if (view !== null && current?.mark !== 'run' && isBroken(view)) return current;
    return starting(words.run.starting, step, current?.cells ?? []);
  });
  const isPast = $derived(lab.past.shown !== null);

  const buttons = $derived(repairs === undefined || verdict === null || isPast ? [] : repairs.forStrip(verdict));

  const isWide = $derived((innerWidth.current ?? 1440) > 1200);
  const hasRoom = $derived(
    proofs?.isOffered === true && (buttons.length === 0 || (isWide && verdict?.cells.length === 1)),
  );
  // A headline that promises nothing needs no proof. The palette always has it.
  const canProve = $derived(
    hasRoom &&
      !isPast &&
      view?.state !== 'incomplete' &&
      (verdict?.mark === 'ok' ? (view?.nodes.length ?? 0) > 1 : verdict?.ground === 'warn'),
  );

  const rank = { danger: 0, warn: 1, none: 2 } as const;
  const shown = $derived.by((): readonly StripCell[] => {
    const cells = verdict?.cells ?? [];
    if (cells.length <= 4) return cells;
    const worst = [...cells].sort((a, b) => rank[a.ground] - rank[b.ground]).slice(0, 3);
    return cells.filter((cell) => worst.includes(cell));
  });
  const hidden = $derived((verdict?.cells ?? []).filter((cell) => !shown.includes(cell)));
  const hiddenBad = $derived(hidden.filter((cell) => cell.ground !== 'none').length);
  // Past views are not announced.
  const announced = $derived(isPast ? null : verdict);
</script>

<section
  class="strip"
  class:past={isPast}
  class:proves={hasRoom}
  class:single={shown.length === 1}
  class:troubled={verdict !== null && severityOf(verdict) !== 'none'}
  data-region="strip"
  aria-label={lab.past.shown === null ? labWords.strip.name : labWords.strip.nameAt(lab.past.shown)}
  style="--cells:{shown.length + (hidden.length > 0 ? 1 : 0)}"
>
  <Verdict {verdict}>
    {#if canProve && proofs !== undefined}
      <Button
        small
        class="prove"
        title={labWords.proof.tip}
        disabled={!proofs.isPossible}
        aria-busy={proofs.isAsking}
        onclick={() => void proofs.start()}>{labWords.proof.button}</Button
      >
    {/if}
  </Verdict>
  {#each shown as cell (cell.id)}<Cell {cell} />{/each}
  {#if hidden.length > 0}<p class="more">{labWords.strip.more(hidden.length, hiddenBad)}</p>{/if}
  {#if verdict !== null && buttons.length > 0}
    <Repairs repairs={buttons} ground={severityOf(verdict)} stacked={shown.length > 1} narrow={shown.length > 2} />
  {/if}
  <p class="unseen" aria-live="polite">{announced === null || announced.ground === 'danger' ? '' : announced.text}</p>
  <p class="unseen" aria-live="assertive">
    {announced?.ground === 'danger' ? `${announced.text}. ${announced.detail}` : ''}
  </p>
</section>

<style>
  .strip {
    position: relative;
    display: grid;
    grid-template-columns: minmax(272px, 27%) repeat(var(--cells), minmax(0, 1fr));
    grid-auto-flow: column;
    min-height: 72px;
    background: var(--surface);
    border-bottom: 1px solid var(--line);
  }
  .proves {
    grid-template-columns: minmax(400px, 32%) repeat(var(--cells), minmax(0, 1fr));
  }
  .strip :global(.prove) {
    flex: none;
  }
  .past::after {
    content: '';
    position: absolute;
    inset: 0;
    border: 2px solid var(--accent);
    pointer-events: none;
  }
  .more {
    align-self: center;
    padding: 8px 16px;
    color: var(--ink-2);
  }
  @media (max-width: 1200px) {
    .strip {
      grid-template-columns: 252px repeat(var(--cells), minmax(0, 1fr));
      min-height: 66px;
    }
    /* The headlines of trouble are longer. */
    .troubled {
      grid-template-columns: 280px repeat(var(--cells), minmax(0, 1fr));
    }
    .proves {
      grid-template-columns: 320px repeat(var(--cells), minmax(0, 1fr));
    }
    .single {
      grid-template-columns: 344px minmax(0, 1fr);
    }
    .single.proves {
      grid-template-columns: 420px minmax(0, 1fr);
    }
  }
</style>
