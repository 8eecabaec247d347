<script lang="ts">
  import { getLab } from '../../lab-state.svelte.ts';
  import { labWords } from '../../words.ts';
  import { getCanvas } from '../canvas-state.svelte.ts';
  import { formatRectStyle } from '../rects.ts';
  import { handleRovingKey } from '../roving.ts';
  import { isArrowSelected, selectArrow } from './select-arrow.ts';

  // The labels of the replication arrows in the Cluster view, e.g. the mode and the lag. Each is a button that selects
  // its link. A link without a label is still listed in the side panel.
  const lab = getLab();
  const canvas = getCanvas();
  const arrows = $derived(
    canvas.replicationArrows.flatMap(({ label, ...arrow }) => (label === null ? [] : [{ ...arrow, label }])),
  );
  const tabStop = $derived(arrows.find((arrow) => isArrowSelected(lab, arrow)) ?? arrows[0]);
</script>

{#if arrows.length > 0}
  <div role="group" aria-label={labWords.replication.linksTitle}>
    {#each arrows as arrow (arrow.link.key)}
      {@const { link, label } = arrow}
      <button
        class={['link nopan', link.state, { odd: link.isDegraded }]}
        style="{formatRectStyle(label)};text-align:{label.align}"
        title={link.accessibleName}
        aria-label={link.accessibleName.replace(link.labelTitle, label.title)}
        aria-pressed={isArrowSelected(lab, arrow)}
        tabindex={tabStop === arrow ? 0 : -1}
        onkeydown={handleRovingKey}
        onclick={(event) => {
          event.stopPropagation();
          selectArrow(lab, arrow);
        }}
      >
        <b>{label.title}</b>
        <span>{label.detail}</span>
      </button>
    {/each}
  </div>
{/if}

<style>
  .link {
    position: absolute;
    display: grid;
    /* The label's width is only an estimate. */
    min-width: max-content;
    align-content: center;
    padding: 0 3px;
    border: 0;
    border-radius: var(--r-4);
    background: none;
    color: var(--ink-2);
    font: var(--t-12) var(--sans);
    pointer-events: auto;
    cursor: pointer;
  }
  b {
    color: var(--accent);
  }
  .unknown b {
    color: var(--ink-3);
  }
  :is(.down, .ignored) b {
    color: var(--danger);
  }
  .odd span {
    color: var(--warn);
  }
  .link:hover b {
    text-decoration: underline;
  }
  .link[aria-pressed='true'] {
    box-shadow: 0 0 0 1px var(--accent);
  }
</style>
