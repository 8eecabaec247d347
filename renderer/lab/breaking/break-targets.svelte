<script lang="ts">
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import { DropdownMenu } from 'bits-ui';
  import Glyph from '../../parts/glyph.svelte';
  import Icon from '../../parts/icon.svelte';

  /** Chooses a node or a zone at the top of the Break menu: a row of buttons, or a submenu if the names do not fit. */
  interface Props {
    /** `Node` or `Zone`. */
    title: string;
    targets: readonly Target[];
    /** Null while a target of the other kind is chosen. */
    chosenName: string | null;
    /** The total number of characters of the names that fit side by side. */
    maxInlineChars: number;
    onChoose: (name: string) => void;
    formatChosenLabel: (label: string) => string;
  }
  interface Target {
    readonly name: string;
    /** What a node leads, or which nodes a zone has. */
    readonly note: string | null;
    readonly leads: boolean;
  }
  let { title, targets, chosenName, maxInlineChars, onChoose, formatChosenLabel }: Props = $props();

  const maxInlineTargets = 5;
  const fitsInline = $derived(
    targets.length <= maxInlineTargets && targets.map(({ name }) => name).join('').length <= maxInlineChars,
  );
  const chosen = $derived(targets.find(({ name }) => name === chosenName));
  const getLabel = ({ name, note }: Target) => [name, note ?? []].flat().join(', ');
  let isSubmenuOpen = $state(false);
  let submenuTrigger = $state<HTMLElement | null>(null);

  /** Call this after a choice, because the submenu can cover the menu's faults. */
  function closeSubmenu(): void {
    isSubmenuOpen = false;
    submenuTrigger?.focus();
  }
</script>

{#snippet nameWithGlyph({ name, leads }: Target)}
  {#if leads}<Glyph kind="leader" size={14} />{/if}{name}
{/snippet}

{#if fitsInline}
  <div class="targets" role="group" aria-label={title}>
    {#each targets as target (target.name)}
      <button
        role="menuitemradio"
        tabindex="-1"
        aria-checked={target === chosen}
        aria-label={getLabel(target)}
        title={getLabel(target)}
        onclick={() => onChoose(target.name)}
      >
        {@render nameWithGlyph(target)}
      </button>
    {/each}
  </div>
{:else}
  <DropdownMenu.Sub bind:open={isSubmenuOpen}>
    <DropdownMenu.SubTrigger
      bind:ref={submenuTrigger}
      class="menu-button plain"
      aria-label={chosen === undefined ? title : formatChosenLabel(getLabel(chosen))}
    >
      {#if chosen === undefined}{title}{:else}{@render nameWithGlyph(chosen)}{/if}<Icon icon={ChevronRight} size={14} />
    </DropdownMenu.SubTrigger>
    <DropdownMenu.Portal>
      <DropdownMenu.SubContent class="menu" sideOffset={4} collisionPadding={8} aria-label={title}>
        <DropdownMenu.RadioGroup value={chosenName ?? ''} onValueChange={onChoose}>
          {#each targets as target (target.name)}
            <DropdownMenu.RadioItem
              class="menu-item"
              value={target.name}
              closeOnSelect={false}
              onSelect={closeSubmenu}
              aria-label={getLabel(target)}
            >
              <span class:chosen={target === chosen}>{target.name}</span><span class="dim t12 note">
                {target.note ?? ''}
              </span>
            </DropdownMenu.RadioItem>
          {/each}
        </DropdownMenu.RadioGroup>
      </DropdownMenu.SubContent>
    </DropdownMenu.Portal>
  </DropdownMenu.Sub>
{/if}

<style>
  .targets {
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
