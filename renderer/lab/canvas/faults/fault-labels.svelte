<script lang="ts">
  import Gauge from '@lucide/svelte/icons/gauge';
  import Percent from '@lucide/svelte/icons/percent';
  import Timer from '@lucide/svelte/icons/timer';
  import X from '@lucide/svelte/icons/x';
  import { formatLinkEnds, type FaultyLink } from '../../../../shared/links/overview.ts';
  import Icon from '../../../parts/icon.svelte';
  import { getLab } from '../../lab-state.svelte.ts';
  import { labWords } from '../../words.ts';
  import { getCanvas } from '../canvas-state.svelte.ts';
  import { handleRovingKey, getTabStopKey } from '../roving.ts';

  // The labels on the lines of faulty links in the Cluster view. Each is a button that selects the link's two nodes.
  const lab = getLab();
  const canvas = getCanvas();
  const labelledLinks = $derived(
    canvas.faultLines.flatMap(({ link, label }) => (label === null ? [] : [{ link, label }])),
  );
  let focusedKey = $state<string | null>(null);
  const tabStopKey = $derived(
    getTabStopKey(
      labelledLinks.map(({ link }) => link.key),
      focusedKey,
    ),
  );

  /** Returns the icon for a cut, a delay, a partial loss, or else a rate limit. `loss` is a percentage. */
  function getIcon({ loss, delayMs }: FaultyLink) {
    if (loss === 100) return X;
    if (delayMs > 0) return Timer;
    return loss > 0 ? Percent : Gauge;
  }
</script>

{#if labelledLinks.length > 0}
  <div role="group" aria-label={labWords.links.canvasLabel}>
    {#each labelledLinks as { link, label } (link.key)}
      {@const accessibleName = `${formatLinkEnds(link)}: ${link.short}`}
      <button
        class={['nopan', { lost: link.loss === 100, bare: !label.hasText }]}
        style="left:{(label.left + label.right) / 2}px;top:{(label.top + label.bottom) / 2}px"
        title={accessibleName}
        aria-label={accessibleName}
        aria-pressed={lab.isPairSelected(link.from, link.to)}
        tabindex={tabStopKey === link.key ? 0 : -1}
        onkeydown={handleRovingKey}
        onfocus={() => (focusedKey = link.key)}
        onclick={(event) => {
          event.stopPropagation();
          lab.selectPair(link.from, link.to);
        }}
      >
        <Icon icon={getIcon(link)} size={12} />{label.hasText ? link.short : ''}
      </button>
    {/each}
  </div>
{/if}

<style>
  button {
    position: absolute;
    transform: translate(-50%, -50%);
    display: flex;
    gap: 3px;
    align-items: center;
    height: 18px;
    padding: 0 7px 0 5px;
    border: 1px solid var(--warn-line);
    border-radius: 9px;
    background: var(--warn-soft);
    color: var(--warn);
    font: var(--strong) var(--t-11) var(--sans);
    white-space: nowrap;
    pointer-events: auto;
    cursor: pointer;
  }
  .bare {
    padding: 0 2px;
  }
  .lost {
    border-color: var(--danger-line);
    background: var(--danger-soft);
    color: var(--danger);
  }
  button[aria-pressed='true'] {
    border-color: var(--accent);
    box-shadow: 0 0 0 1px var(--accent);
  }
</style>
