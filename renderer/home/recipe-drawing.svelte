<script lang="ts">
  import type { RecipeInfo } from '../../shared/model/recipe.ts';
  import { drawLab, picture } from './drawing.ts';

  interface Props {
    recipe: RecipeInfo;
  }
  let { recipe }: Props = $props();
  const drawing = $derived(drawLab(recipe));
</script>

<svg class="picture" viewBox="0 6 {picture.width} {picture.height}" aria-hidden="true">
  <path class="bus" d="M{drawing.bus.from} 24H{drawing.bus.to}" />
  {#each drawing.boxes as box, index (index)}
    {@const before = drawing.boxes[index - 1]}
    {#if drawing.tunnels && before}
      <path class="tunnel" d="M{before.x + before.width} 65H{box.x}" />
      <path class="core" d="M{before.x + before.width} 65H{box.x}" />
    {/if}
  {/each}
  {#each drawing.boxes as box, index (index)}
    {@const middle = box.x + box.width / 2}
    {@const step = (picture.pitch * box.width) / (box.glyphs.length * picture.pitch + 28)}
    {@const size = (picture.glyph * step) / picture.pitch}
    <path class="drop" d="M{middle} 24V46" />
    <circle class="ring" cx={middle} cy="24" r="3" />
    <rect class="box" x={box.x} y="46" width={box.width} height="38" rx="6" />
    {#each box.glyphs as glyph, at (at)}
      <use
        href="#g-{glyph}"
        class={glyph === 'leader' || glyph === 'active' ? 'leads' : 'follows'}
        x={middle + (at - (box.glyphs.length - 1) / 2) * step - size / 2}
        y={65 - size / 2}
        width={size}
        height={size}
      />
    {/each}
  {/each}
  <text x={picture.width / 2} y="102">{drawing.caption}</text>
</svg>

<style>
  .picture {
    display: block;
    width: 100%;
    height: 104px;
    border-bottom: 1px solid var(--line);
    background: var(--sunken) radial-gradient(var(--grid) 1px, transparent 1.4px) 0 0/16px 16px;
  }
  path {
    fill: none;
    stroke: var(--edge);
  }
  text {
    fill: var(--ink-2);
    font: 12px var(--mono);
    text-anchor: middle;
  }
  .bus {
    stroke-width: 2;
    stroke-linecap: round;
  }
  .drop {
    stroke-width: 1.5;
  }
  .tunnel {
    stroke-width: 4.5;
  }
  .core {
    stroke: var(--sunken);
    stroke-width: 2;
  }
  .ring,
  .box {
    fill: var(--surface);
    stroke: var(--edge);
  }
  .ring {
    stroke-width: 1.5;
  }
  .leads {
    color: var(--accent);
  }
  .follows {
    color: var(--ink-2);
  }
  @media (max-height: 760px) {
    .picture {
      display: none;
    }
  }
</style>
