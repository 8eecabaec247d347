<script lang="ts">
  import { getLab } from '../../lab-state.svelte.ts';
  import { labWords } from '../../words.ts';
  import { getCanvas } from '../canvas-state.svelte.ts';
  import { handleRovingKey, getTabStopKey } from '../roving.ts';
  import { minZoomForLinkLabels } from './arrange.ts';
  import { arrowLabelHeightPx } from './arrows.ts';

  // The labels of the replication arrows in the Cluster view, e.g. the mode and the lag. Each is a button that selects
  // its link.
  const lab = getLab();
  const canvas = getCanvas();
  const tabStopKey = $derived(
    getTabStopKey(
      canvas.replicationArrows.map(({ link }) => link.key),
      lab.selectedLinkKey,
    ),
  );
</script>

<!-- At a zoom too small for the labels, the links are still listed in the side panel. -->
{#if canvas.replicationArrows.length > 0 && canvas.zoom >= minZoomForLinkLabels}
  <div role="group" aria-label={labWords.replication.linksTitle}>
    {#each canvas.replicationArrows as { link, label: labelBox } (link.key)}
      <button
        class={['link nopan', labelBox.placement, link.state, { odd: link.isDegraded }]}
        style="left:{labelBox.x}px;top:{labelBox.y}px;width:{labelBox.width /
          canvas.contentScale}px;height:{arrowLabelHeightPx}px"
        title={link.accessibleName}
        aria-label={link.accessibleName}
        aria-pressed={lab.selectedLinkKey === link.key}
        tabindex={tabStopKey === link.key ? 0 : -1}
        onkeydown={handleRovingKey}
        onclick={(event) => {
          event.stopPropagation();
          lab.selectLink(link.key);
        }}
      >
        <b class="cut">{link.labelTitle}</b>
        <span class="cut">{link.detail}</span>
      </button>
    {/each}
  </div>
{/if}

<style>
  .link {
    position: absolute;
    transform: scale(var(--inverse)) translateY(-50%);
    transform-origin: 0 0;
    display: grid;
    grid-template: 14px 14px / minmax(0, 1fr);
    align-content: center;
    padding: 0 2px;
    border: 0;
    border-radius: var(--r-4);
    background: none;
    color: var(--ink-3);
    font: 11px/14px var(--sans);
    text-align: left;
    pointer-events: auto;
    cursor: pointer;
  }
  .across {
    align-content: space-between;
    text-align: right;
  }
  b {
    color: var(--ink);
  }
  .unknown b {
    color: var(--ink-3);
  }
  :is(.down, .ignored) b {
    color: var(--ink-2);
  }
  .odd span {
    color: var(--warn);
    font-weight: var(--strong);
  }
  .link:hover b {
    text-decoration: underline;
  }
  .link[aria-pressed='true'] {
    box-shadow: 0 0 0 1px var(--accent);
  }
</style>
