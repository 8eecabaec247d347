<script lang="ts">
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import BeneathBar from './beneath-bar.svelte';
  import BeneathNote from './beneath-note.svelte';
  import BeneathPill from './beneath-pill.svelte';
  import { getCanvas } from './canvas-state.svelte.ts';
  import Lines from './lines.svelte';
  import { logicalDrawing, type PortPill } from './logical.ts';
  import Unbroken from '../../parts/unbroken.svelte';

  const lab = getLab();
  const canvas = getCanvas();
  const words = labWords.entities;
  const northbound = 'OVN Northbound';

  const logical = $derived(lab.view?.logical);
  const drawing = $derived(
    logical === undefined || canvas.places.size === 0 ? null : logicalDrawing(canvas.layout, canvas.places, logical),
  );
  /** The product's command that creates a logical switch. */
  const first = $derived(
    lab.recipe?.console.find((line) => line.includes('nbctl'))?.replace(/nbctl\b.*/, 'nbctl ls-add ls0') ??
      'ovn-nbctl ls-add ls0',
  );
  /** OVN keeps a port bound to a dead node, where it has no connection. */
  const isOff = (port: PortPill): boolean => port.up === false || lab.cards.get(port.node)?.state !== 'running';
</script>

{#if drawing && logical}
  <Lines dotted>
    {#each drawing.ports as port (port.key)}<path class:off={isOff(port)} d={port.path} />{/each}
    {#each drawing.links as link (link.key)}<path d={link.path} />{/each}
  </Lines>
  {#each drawing.bars as { key, name, detail, left, width, y } (key)}
    <BeneathBar {name} {detail} {left} {width} {y} tall />
  {/each}
  {#each drawing.ports as port (port.key)}
    <BeneathPill
      name={port.name}
      state={port.up === false ? 'down' : port.detail}
      place={port.place}
      mono
      off={isOff(port)}
    />
  {/each}
  <!-- A deploy that is still running may create a switch. -->
  {#if drawing.bars.length === 0 && (lab.view?.runId === null || !logical.nb.answers)}
    <BeneathNote x={canvas.center} y={canvas.floor + 36}>
      {#if logical.nb.observedAt === null}
        {words.noResponseYet(northbound)}
      {:else if !logical.nb.answers}
        {words.silent(northbound)}
      {:else}
        <b>{words.noSwitch}</b> {words.emptyNorthbound} <code><Unbroken text={first} /></code>
      {/if}
    </BeneathNote>
  {:else if drawing.more}
    <BeneathNote x={canvas.center} y={canvas.floor + drawing.height - 8} plain>{drawing.more}</BeneathNote>
  {/if}
{/if}
