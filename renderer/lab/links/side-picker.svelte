<script lang="ts">
  import { untrack } from 'svelte';
  import type { NodeView } from '../../../shared/model/node.ts';
  import { listZones, type NodeGroup } from '../../../shared/model/zones.ts';
  import { labWords } from '../words.ts';
  import { countSideChoices, getSideName, renumberSides, type SideByNode } from './sides.ts';

  /** The radio buttons in the partition dialog that assign each zone or node to a side. */
  interface Props {
    nodes: readonly Pick<NodeView, 'name' | 'auxiliary' | 'zone'>[];
    sides: SideByNode;
  }
  let { nodes, sides = $bindable() }: Props = $props();

  const words = labWords.links.partition;
  const id = $props.id();
  const names = $derived(nodes.map(({ name }) => name));
  const zones = $derived(listZones(nodes));
  /** The extra choice of an auxiliary node: it reaches all sides. */
  const allSides = undefined;
  /** The nodes are shown from the start if the zones alone do not describe the sides. */
  let showsNodes = $state(
    untrack(
      () =>
        nodes.some(({ name, zone }) => zone === undefined && sides[name] !== allSides) ||
        zones.some((zone) => new Set(zone.nodes.map((node) => sides[node])).size > 1),
    ),
  );

  function move(group: NodeGroup, side: number | undefined): void {
    sides = renumberSides(names, { ...sides, ...Object.fromEntries(group.nodes.map((node) => [node, side])) });
  }
</script>

{#snippet choices(group: NodeGroup, canReachAll: boolean)}
  {@const sideCount = countSideChoices(names, sides, group.nodes[0] ?? '')}
  <span class="cut" title={group.name}>{group.name}</span>
  <div role="radiogroup" aria-label={words.sideOf(group.name)}>
    {#each [...Array(sideCount).keys(), ...(canReachAll ? [allSides] : [])] as side (side ?? -1)}
      <label>
        <input
          type="radio"
          name="{id} {group.name}"
          checked={group.nodes.every((node) => sides[node] === side)}
          onchange={() => move(group, side)}
        />
        {side === allSides ? words.allSides : getSideName(side)}
      </label>
    {/each}
  </div>
{/snippet}

{#snippet nodeChoices()}
  <div class="rows">
    {#each nodes as { name, auxiliary } (name)}{@render choices(
        { name, nodes: [name] },
        auxiliary !== undefined,
      )}{/each}
  </div>
{/snippet}

<div class="t12">
  <p class="sub">{words.sidesHelp}</p>
  {#if zones.length < 2}{@render nodeChoices()}{:else}
    <div class="rows">
      {#each zones as zone (zone.name)}{@render choices(zone, false)}{/each}
    </div>
    <details bind:open={showsNodes}>
      <summary class="sub">{words.singleNodes}</summary>
      {@render nodeChoices()}
    </details>
  {/if}
</div>

<style>
  .rows {
    display: grid;
    grid-template-columns: minmax(56px, max-content) minmax(120px, 1fr);
    gap: 4px 16px;
    margin-top: 4px;
  }
  summary {
    margin-top: 8px;
    cursor: pointer;
  }
  [role='radiogroup'] {
    display: flex;
    flex-wrap: wrap;
    gap: 4px 12px;
  }
  label {
    display: flex;
    gap: 4px;
    align-items: center;
    cursor: pointer;
  }
  input {
    width: 14px;
    height: 14px;
    margin: 0;
    accent-color: var(--accent);
  }
</style>
