<script lang="ts">
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import { DropdownMenu } from 'bits-ui';
  import Glyph from '../../parts/glyph.svelte';
  import Icon from '../../parts/icon.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import type { BreakState } from './break-state.svelte.ts';
  import { describeLeadership } from './forecast.ts';

  /**
   * The node selector at the top of the Break menu, which injects faults: a row of buttons, or a submenu if the names
   * do not fit. The left and right arrow keys also change the node.
   */
  interface Props {
    breaks: BreakState;
  }
  let { breaks }: Props = $props();

  const lab = getLab();
  const words = labWords.break;
  /** The total number of characters of node names that fit side by side. */
  const maxInlineChars = 30;
  const findLeaderNote = (node: string) => (lab.liveView === null ? null : describeLeadership(lab.liveView, node));
  const getLabel = (node: string) => [node, findLeaderNote(node) ?? []].flat().join(', ');
  let isSubmenuOpen = $state(false);
  let submenuTrigger = $state<HTMLElement | null>(null);

  /** Call this after a choice, because the submenu can cover the menu's faults. */
  function closeSubmenu(): void {
    isSubmenuOpen = false;
    submenuTrigger?.focus();
  }
</script>

{#snippet nameWithGlyph(node: string)}
  {#if findLeaderNote(node) !== null}<Glyph kind="leader" size={14} />{/if}{node}
{/snippet}

{#if breaks.nodes.join('').length <= maxInlineChars}
  <div class="nodes" role="group" aria-label={words.node}>
    {#each breaks.nodes as node (node)}
      <button
        role="menuitemradio"
        tabindex="-1"
        aria-checked={node === breaks.chosenNode}
        aria-label={getLabel(node)}
        title={getLabel(node)}
        onclick={() => breaks.chooseNode(node)}
      >
        {@render nameWithGlyph(node)}
      </button>
    {/each}
  </div>
{:else}
  <DropdownMenu.Sub bind:open={isSubmenuOpen}>
    <DropdownMenu.SubTrigger
      bind:ref={submenuTrigger}
      class="menu-button plain"
      aria-label={words.chosenNodeLabel(getLabel(breaks.chosenNode ?? ''))}
    >
      {@render nameWithGlyph(breaks.chosenNode ?? '')}<Icon icon={ChevronRight} size={14} />
    </DropdownMenu.SubTrigger>
    <DropdownMenu.Portal>
      <DropdownMenu.SubContent class="menu" sideOffset={4} collisionPadding={8} aria-label={words.node}>
        <DropdownMenu.RadioGroup value={breaks.chosenNode ?? ''} onValueChange={(node) => breaks.chooseNode(node)}>
          {#each breaks.nodes as node (node)}
            <DropdownMenu.RadioItem
              class="menu-item"
              value={node}
              closeOnSelect={false}
              onSelect={closeSubmenu}
              aria-label={getLabel(node)}
            >
              <span class:chosen={node === breaks.chosenNode}>{node}</span><span class="dim t12 note">
                {findLeaderNote(node) ?? ''}
              </span>
            </DropdownMenu.RadioItem>
          {/each}
        </DropdownMenu.RadioGroup>
      </DropdownMenu.SubContent>
    </DropdownMenu.Portal>
  </DropdownMenu.Sub>
{/if}

<style>
  .nodes {
    display: flex;
    padding: 1px;
    border-radius: 5px;
    background: var(--hover);
  }
  button {
    display: flex;
    align-items: center;
    gap: 4px;
    height: 26px;
    padding: 0 8px;
    border: 1px solid transparent;
    border-radius: var(--r-4);
    background: none;
    color: var(--ink-2);
    font-size: 12px;
    white-space: nowrap;
    cursor: pointer;
  }
  button[aria-checked='true'] {
    border-color: var(--edge);
    background: var(--surface);
    color: var(--ink);
  }
  .chosen {
    color: var(--accent);
    font-weight: var(--strong);
  }
  .note {
    margin-left: auto;
    padding-top: 2px;
  }
</style>
