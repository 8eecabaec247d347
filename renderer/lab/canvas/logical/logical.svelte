<script lang="ts">
  import Unbroken from '../../../parts/unbroken.svelte';
  import { getLab } from '../../lab-state.svelte.ts';
  import { formatFirstSwitchCommand } from '../../network/commands.ts';
  import { networkWords } from '../../network/words.ts';
  import { labWords } from '../../words.ts';
  import BeneathNote from '../beneath-note.svelte';
  import PortPill from './port-pill.svelte';
  import { getCanvas } from '../canvas-state.svelte.ts';
  import Lines from '../lines.svelte';
  import { getPortPillPitch, buildPortPills, getLogicalSummaryY, summariseLogicalNetwork } from './logical.ts';
  import { logicalWords } from './words.ts';

  // The layer below the nodes in the Cluster view of an OVN lab. Each node's workload ports are *pills*: rounded labels
  // with a dotted line to the node. Below them is a one-line summary of the logical switches and routers, or if the
  // summary is empty, a note that says why.
  const lab = getLab();
  const canvas = getCanvas();
  const words = labWords.entities;

  /** Undefined while no node has a position, and in a lab without a logical network. */
  const logicalNetwork = $derived(canvas.positions.size === 0 ? undefined : lab.view?.logical);
  const pills = $derived.by(() => {
    const { layout, positions, lowerLayerTop } = canvas;
    // A port keeps its last known state while nothing is known about its node.
    const isNodeUnknown = (name: string) =>
      lab.view?.nodes.some(
        (node) =>
          node.name === name &&
          (node.state === 'unreachable' || (node.state === 'running' && !node.cut && node.answers.asking === true)),
      ) === true;
    const isRunning = (node: string) => lab.cards.get(node)?.state === 'running' || isNodeUnknown(node);
    return logicalNetwork === undefined
      ? []
      : buildPortPills({ layout, positions, arcsBottomY: lowerLayerTop, isRunning }, logicalNetwork);
  });
  /** Whether the Northbound (`nb`) does not respond, so that only its last known content can be shown. */
  const isStale = $derived(logicalNetwork?.nb.answers === false);
  /** The width beside the summary that the button needs, and with stale data also the note that says so. */
  const reservedWidthPx = $derived(isStale ? 320 : 220);
  const charWidthPx = 8;
  const maxSummaryChars = $derived((canvas.screenSize.width - reservedWidthPx) / charWidthPx);
  const hasNoActiveRun = $derived(lab.view?.runId === null);
  const summary = $derived(
    logicalNetwork === undefined ? '' : summariseLogicalNetwork(logicalNetwork, maxSummaryChars),
  );
</script>

<!-- The switches and routers are only summarised here. The Network view draws their topology. -->
{#if logicalNetwork !== undefined}
  <Lines dotted>
    {#each pills as { key, isDown, connectorPath } (key)}<path class:off={isDown} d={connectorPath} />{/each}
  </Lines>
  {#each pills as { key, name, detail, centre, isDown } (key)}
    <PortPill {name} {detail} {centre} maxWidth={getPortPillPitch(canvas.layout) - 6} {isDown} {isStale} />
  {/each}
  {#if summary !== ''}
    <BeneathNote x={canvas.centreX} y={getLogicalSummaryY(canvas.lowerLayerTop, canvas.contentScale)} plain>
      <span class="sub">{summary}{isStale ? ` · ${networkWords.sidePanel.lastKnown}` : ''}</span>
      {#if lab.recipe?.hasNetwork}
        <button class="nopan" onclick={() => lab.setCanvasMode('network')}>{networkWords.views.showNetwork}</button>
      {/if}
    </BeneathNote>
    <!-- Do not report a missing switch during a run, because a deploy may still create one. -->
  {:else if hasNoActiveRun || isStale}
    <BeneathNote x={canvas.centreX} y={canvas.lowerLayerTop + 36}>
      {#if logicalNetwork.nb.observedAt === null}
        {words.noResponseYet(logicalWords.northboundName)}
      {:else if isStale}
        {words.sourceUnresponsive(logicalWords.northboundName)}
      {:else}
        <b>{logicalWords.noSwitch}</b>
        {logicalWords.emptyDatabaseHint} <code><Unbroken text={formatFirstSwitchCommand(lab.recipe)} /></code>
      {/if}
    </BeneathNote>
  {/if}
{/if}

<style>
  button {
    margin-left: 4px;
    padding: 4px;
    border: 0;
    background: none;
    color: var(--accent);
    font: inherit;
    text-decoration: underline;
    pointer-events: auto;
    cursor: pointer;
  }
</style>
