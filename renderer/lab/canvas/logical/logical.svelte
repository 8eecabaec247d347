<script lang="ts">
  import Unbroken from '../../../parts/unbroken.svelte';
  import { getLab } from '../../lab-state.svelte.ts';
  import { formatFirstSwitchCommand } from '../../network/commands.ts';
  import { labWords } from '../../words.ts';
  import BeneathNote from '../beneath-note.svelte';
  import PortPill from './port-pill.svelte';
  import { getCanvas } from '../canvas-state.svelte.ts';
  import Lines from '../lines.svelte';
  import { logicalWords } from './words.ts';

  // The logical layer in the Cluster view of an OVN lab. Each node's workload ports are *pills*: rounded labels with a
  // line to the node. If there is no logical network, a note below the nodes says why.
  const lab = getLab();
  const canvas = getCanvas();
  const words = labWords.entities;

  const northbound = $derived(lab.view?.logical.nb);
  /** Whether the Northbound does not respond, so that only its last known content can be shown. */
  const isStale = $derived(northbound?.answers === false);
  const hasNoActiveRun = $derived(lab.view?.runId === null);
</script>

<Lines>
  {#each canvas.portPills as { key, connectorPath } (key)}<path d={connectorPath} />{/each}
</Lines>
{#each canvas.portPills as { key, name, detail, centre, size, isDown } (key)}
  <PortPill {name} {detail} {centre} maxWidth={size.width} {isDown} {isStale} />
{/each}
<!-- Do not report a missing switch while the cluster is being formed, which may still create one. -->
{#if canvas.lowerLayer !== null && canvas.positions.size > 0 && lab.view?.forming === undefined && (hasNoActiveRun || isStale)}
  <BeneathNote area={canvas.lowerLayer}>
    {#if northbound?.observedAt === null}
      {words.noResponseYet(logicalWords.northboundName)}
    {:else if isStale}
      {words.sourceUnresponsive(logicalWords.northboundName)}
    {:else}
      <b>{logicalWords.noSwitch}</b>
      {logicalWords.emptyDatabaseHint} <code><Unbroken text={formatFirstSwitchCommand(lab.recipe)} /></code>
    {/if}
  </BeneathNote>
{/if}
