<script lang="ts">
  import { getLab } from '../../lab-state.svelte.ts';
  import { networkWords } from '../../network/words.ts';
  import { getCanvas } from '../canvas-state.svelte.ts';
  import { summariseLogicalNetwork } from './logical.ts';

  // The line of the canvas's footnote that names the logical switches and routers. The Network view draws them.
  const lab = getLab();
  const canvas = getCanvas();

  const logicalNetwork = $derived(lab.view?.logical);
  const isStale = $derived(logicalNetwork?.nb.answers === false);
  /** The width that the canvas's controls and the button need, and with stale data also the note that says so. */
  const reservedWidthPx = $derived(isStale ? 650 : 560);
  const charWidthPx = 7;
  const maxChars = $derived((canvas.screenSize.width - reservedWidthPx) / charWidthPx);
  const summary = $derived(logicalNetwork === undefined ? '' : summariseLogicalNetwork(logicalNetwork, maxChars));
</script>

{#if summary !== ''}
  <p class="row">
    <span class="cut">{summary}{isStale ? ` · ${networkWords.sidePanel.lastKnown}` : ''}</span>
    {#if lab.recipe?.hasNetwork}
      <button onclick={() => lab.setCanvasMode('network')}>{networkWords.views.showNetwork}</button>
    {/if}
  </p>
{/if}

<style>
  button {
    flex: none;
    padding: 0;
    border: 0;
    background: none;
    color: var(--accent);
    font: inherit;
    text-decoration: underline;
    cursor: pointer;
  }
</style>
