<script lang="ts">
  import { getLab } from '../../lab-state.svelte.ts';
  import { getCanvas } from '../canvas-state.svelte.ts';
  import { framesAround } from './side-frames.ts';

  const lab = getLab();
  const canvas = getCanvas();
  const margin = $derived({ card: 6, small: 5, tile: 3, cell: 2 }[canvas.form] * canvas.inverse);
  const frames = $derived(
    (lab.faults.sides?.groups ?? []).flatMap((side, index) =>
      framesAround(side, canvas.places, canvas.drawnBox, margin).map((frame) => ({ ...frame, isOdd: index % 2 === 1 })),
    ),
  );
</script>

<!-- The sides of a partition. Each node also has the letter of its side. -->
{#each frames as { left, top, right, bottom, isOdd }, index (index)}
  <div
    class="side"
    class:odd={isOdd}
    style="left:{left}px;top:{top}px;width:{right - left}px;height:{bottom - top}px"
  ></div>
{/each}

<style>
  .side {
    position: absolute;
    border: calc(1.5px * var(--inverse)) solid var(--warn-line);
    border-radius: calc(var(--r-12) * var(--inverse));
    background: color-mix(in srgb, var(--warn-soft) 70%, transparent);
    pointer-events: none;
  }
  .odd {
    border-style: dashed;
    border-color: var(--ink-2);
    background: color-mix(in srgb, var(--ink-3) 14%, transparent);
  }
</style>
