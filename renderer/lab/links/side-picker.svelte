<script lang="ts">
  import type { NodeView } from '../../../shared/model/node.ts';
  import { labWords } from '../words.ts';

  /** The radio buttons in the partition dialog that assign each node to a side. */
  interface Props {
    nodes: readonly Pick<NodeView, 'name' | 'auxiliary'>[];
    /** The side of each node, counted from 0. An auxiliary node without a side reaches all sides. */
    sides: Record<string, number | undefined>;
  }
  let { nodes, sides = $bindable() }: Props = $props();

  const words = labWords.links.partition;
  const id = $props.id();
  /** The number of sides to offer: those in use (at least two) and one empty side, but no more than there are nodes. */
  const sideCount = $derived.by(() => {
    const highestSide = Math.max(0, ...nodes.map(({ name }) => sides[name] ?? 0));
    const usedSideCount = Math.max(2, highestSide + 1);
    return Math.min(nodes.length, usedSideCount + 1);
  });
  /** The extra choice of an auxiliary node: it reaches all sides. */
  const allSides = undefined;
</script>

<div class="nodes t12">
  <p class="sub">{words.sidesHelp}</p>
  {#each nodes as { name, auxiliary } (name)}
    <span class="cut" title={name}>{name}</span>
    <div role="radiogroup" aria-label={words.sideOf(name)}>
      {#each [...Array(sideCount).keys(), ...(auxiliary === undefined ? [] : [allSides])] as side (side ?? -1)}
        <label>
          <input type="radio" name="{id} {name}" checked={sides[name] === side} onchange={() => (sides[name] = side)} />
          {side === allSides ? words.allSides : side + 1}
        </label>
      {/each}
    </div>
  {/each}
</div>

<style>
  .nodes {
    display: grid;
    grid-template-columns: minmax(0, max-content) minmax(120px, 1fr);
    gap: 4px 16px;
  }
  p {
    grid-column: 1 / -1;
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
