<script lang="ts">
  import { getLab } from '../lab-state.svelte.ts';
  import { getCanvas } from './canvas-state.svelte.ts';
  import Lines from './lines.svelte';
  import { formatRoundedPath } from './paths.ts';
  import { formatRectStyle } from './rects.ts';
  import { getTunnelKey } from './wires.ts';

  // The lines of the networks and tunnels in the Cluster view, if their layers are on.
  const lab = getLab();
  const canvas = getCanvas();
</script>

<Lines>
  {#each canvas.buses as { lines, drops }, index (index)}
    <path class="bus" d={lines.map((line) => formatRoundedPath(line)).join('')} />
    {#each drops as { node, points } (node)}
      <path class="drop {lab.cards.get(node)?.state}" d={formatRoundedPath(points)} />
    {/each}
  {/each}
  {#each canvas.tunnelLines as { link, points } (getTunnelKey(link))}
    {@const line = formatRoundedPath(points)}
    <!-- Mouse only: keyboard users select tunnels in the side panel. -->
    <!-- svelte-ignore a11y_click_events_have_key_events, a11y_no_static_element_interactions -->
    <g
      class="tunnel {link.state}"
      class:selected={lab.selectedLinkKey === getTunnelKey(link)}
      onclick={(event) => {
        event.stopPropagation();
        lab.selectLink(getTunnelKey(link));
      }}
    >
      <path class="hit" d={line} />
      <path class="outer" d={line} />
      {#if link.state === 'up'}<path class="core" d={line} />{/if}
    </g>
  {/each}
</Lines>
{#each canvas.tunnelLines as { link, label } (getTunnelKey(link))}
  {#if label?.hasText}<span class="wire dim t11" style={formatRectStyle(label)}>{link.short}</span>{/if}
{/each}

<style>
  .bus {
    stroke-linecap: round;
  }
  .drop:is(.dead, .cut, .stopped, .unknown, .paused, .silent),
  .tunnel:not(.up) .outer {
    stroke-dasharray: 3 3;
  }
  .drop.cut {
    stroke: var(--warn-line);
  }
  .tunnel {
    pointer-events: stroke;
    cursor: pointer;
  }
  .hit {
    stroke: transparent;
    stroke-width: 16;
  }
  .up .outer {
    stroke-width: 4;
  }
  .core {
    stroke: var(--sunken);
    stroke-width: 2;
  }
  .tunnel:hover .outer,
  .selected .outer {
    stroke: var(--accent);
  }
  .wire {
    position: absolute;
    border: 1px solid var(--line-2);
    border-radius: 9px;
    background: var(--sunken);
    text-align: center;
    pointer-events: none;
  }
</style>
