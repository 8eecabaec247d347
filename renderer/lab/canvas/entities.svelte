<script lang="ts">
  import { isUnformed } from '../../lib/members.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import BeneathBar from './beneath-bar.svelte';
  import BeneathNote from './beneath-note.svelte';
  import BeneathPill from './logical/port-pill.svelte';
  import { getCanvas } from './canvas-state.svelte.ts';
  import { entityDrawing } from './entities.ts';
  import Lines from './lines.svelte';
  import Unbroken from '../../parts/unbroken.svelte';

  const lab = getLab();
  const canvas = getCanvas();
  const words = labWords.entities;

  /** Null as long as there is no cluster that could be asked. */
  const entities = $derived(lab.view?.entities ?? { source: '', observedAt: null, answers: false, entities: [] });
  const drawing = $derived(
    canvas.places.size === 0 ? null : entityDrawing(canvas.layout, canvas.places, entities.entities, canvas.mostBars),
  );
  const old = $derived(!entities.answers);
  const isEmpty = $derived(drawing !== null && drawing.bars.length + drawing.pills.length === 0);
  /** The product's command that creates a cluster. */
  const forms = $derived(lab.recipe?.console.find((line) => / init\b/.test(line)));
  const unformed = $derived(lab.view !== null && isUnformed(lab.view));
</script>

{#if drawing}
  <Lines dotted>
    {#each drawing.lines as line (line.node)}<path d={line.path} />{/each}
    {#each drawing.pills as pill (pill.key)}<path d={pill.path} />{/each}
  </Lines>
  {#each drawing.bars as { key, ...bar } (key)}<BeneathBar {...bar} {old} />{/each}
  {#each drawing.pills as { key, name, state, place, room, pending, failed } (key)}
    <BeneathPill {name} {state} {place} {room} {pending} {failed} {old} />
  {/each}
  {#if isEmpty}
    <BeneathNote x={canvas.center} y={canvas.floor + 32}>
      {#if unformed}
        <b>{words.unformed}</b>
        {#if forms !== undefined && lab.view?.state !== 'incomplete'}{words.unformedTry}
          <code><Unbroken text={forms} /></code>{/if}
      {:else if entities.source === ''}{words.unasked}
      {:else if entities.observedAt === null}{words.noResponseYet(entities.source)}
      {:else if old}{words.silent(entities.source)}
      {:else}<b>{words.none}</b> {words.noneText}{/if}
    </BeneathNote>
  {:else}
    {@const notes = [drawing.more, old && entities.observedAt !== null ? words.asOf(entities.observedAt) : '']}
    <BeneathNote x={canvas.center} y={canvas.floor + drawing.height - 10} plain
      >{notes.filter((part) => part !== '').join(' · ')}</BeneathNote
    >
  {/if}
{/if}
