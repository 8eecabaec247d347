<script lang="ts">
  import Ellipsis from '@lucide/svelte/icons/ellipsis';
  import type { LabSummary } from '../../shared/model/lab.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Icon from '../parts/icon.svelte';
  import Mark from '../parts/mark.svelte';
  import Menu from '../parts/menu.svelte';
  import RichText from '../parts/rich-text.svelte';
  import { LabRowActions } from './lab-row-actions.svelte.ts';
  import { LabRowStatus } from './lab-row-status.svelte.ts';
  import SmallDrawing from './small-drawing.svelte';

  /** One lab on the home page, as a card or a row: its name, its headline, the suggested action and a menu. */
  interface Props {
    lab: LabSummary;
    /** Whether to show a card with a drawing instead of one line. */
    isCard: boolean;
    /** Whether this row watches its lab, so that its headline is current. */
    isLive: boolean;
    /** The name of the snapshot to which the lab is only partly restored, if any. */
    partlyRestoredSnapshot: string | undefined;
    onShowScript: () => void;
  }
  let { lab, isCard, isLive, partlyRestoredSnapshot, onShowScript }: Props = $props();
  const shell = getShell();
  const status = new LabRowStatus(shell, {
    get lab() {
      return lab;
    },
    get mayWatch() {
      return isLive;
    },
    get partlyRestoredSnapshot() {
      return partlyRestoredSnapshot;
    },
  });
  const actions = new LabRowActions(shell, () => lab);
  const name = $derived(lab.name);
  const content = $derived(status.content);
  const menuItems = $derived(actions.buildMenuItems(onShowScript));
</script>

<li class={[isCard ? 'card' : 'line', content.tone]}>
  {#if isCard}<div class="picture"><SmallDrawing glyphsByNode={status.glyphs} hasBoxes /></div>{/if}
  <div class="name">
    <a class="cut" href="#/lab/{encodeURIComponent(name)}" title={name}>{name}</a>
    <span class="dim t12 cut" title={status.description}>{status.description}</span>
  </div>
  <div class="state">
    <div class="headline">
      <Mark kind={content.mark} /><b class="cut" title={content.headline}>{content.headline}</b>
    </div>
    <span class="note sub t12" title={status.note.replaceAll('`', '')}><RichText isAdvice text={status.note} /></span>
  </div>
  <div class="buttons row">
    {#if isCard && content.suggestedAction.do !== 'open'}
      <Button aria-label="{words.row.open} {name}" onclick={() => actions.open()}>{words.row.open}</Button>
    {/if}
    <Button
      busy={actions.isBusy}
      small={!isCard}
      class="help"
      title={content.suggestedAction.title}
      aria-label="{content.suggestedAction.title} {content.suggestedAction.title.includes(name) ? '' : name}"
      onclick={() => void actions.runSuggestion(content.suggestedAction)}
    >
      {content.suggestedAction.title}
    </Button>
    <Menu items={menuItems} label={words.common.moreAbout(name)}>
      {#snippet trigger()}<Icon icon={Ellipsis} />{/snippet}
    </Menu>
  </div>
</li>

<style>
  li {
    display: grid;
  }
  .name,
  .headline {
    display: flex;
    gap: 8px;
    min-width: 0;
  }
  .name {
    align-items: baseline;
  }
  .name a {
    flex: none;
    max-width: 70%;
    border-radius: 2px;
    color: var(--ink);
    font-weight: var(--strong);
    text-decoration: none;
  }
  .name a:hover {
    text-decoration: underline;
  }
  .headline {
    align-items: center;
  }
  .danger b {
    color: var(--danger);
  }
  .state,
  .buttons,
  .buttons > :global(.help) {
    min-width: 0;
  }
  .note {
    display: -webkit-box;
    overflow: hidden;
    overflow-wrap: anywhere;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 1;
    line-clamp: 1;
  }

  .line {
    grid-template-columns: minmax(0, 3fr) minmax(0, 5fr) 200px;
    gap: 16px;
    align-items: center;
    height: 36px;
    padding: 0 8px 0 var(--inside);
    border-top: 1px solid var(--line);
  }
  .line:first-child {
    border: 0;
  }
  .line .state {
    display: flex;
    align-items: center;
    gap: 12px;
  }
  .line .headline {
    flex: none;
    max-width: 70%;
  }
  .line .buttons {
    justify-content: end;
    gap: 4px;
  }

  .card {
    grid-template: auto minmax(0, 1fr) auto / auto minmax(0, 1fr);
    column-gap: var(--inside);
    overflow: hidden;
    padding-right: 8px;
    border: 1px solid var(--line);
    border-radius: var(--r-8);
    background: var(--surface);
    box-shadow: var(--e-1);
  }
  .picture {
    display: grid;
    grid-row: span 3;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    place-items: center;
    width: 116px;
    padding: 10px;
    border-right: 1px solid var(--line);
    background: var(--sunken) radial-gradient(var(--grid) 1px, transparent 1.4px) 0 0/12px 12px;
  }
  .card .name {
    padding-top: calc(var(--inside) - 6px);
  }
  .card .state {
    align-self: center;
  }
  .card b {
    font-size: 14px;
  }
  .card .buttons > :global(.btn) {
    padding: 0 8px;
  }
  .card .buttons {
    gap: 6px;
  }
  .card .buttons {
    padding-bottom: calc(var(--inside) - 4px);
  }
  .card .buttons > :global(.menu-button) {
    margin-left: auto;
  }
  /* In a shorter window, the card has no room for a second line of the name or the note. */
  @media (min-height: 761px) {
    .card .name {
      flex-wrap: wrap;
      row-gap: 0;
    }
    .card .note {
      margin-top: 2px;
      -webkit-line-clamp: 2;
      line-clamp: 2;
    }
  }
  @media (max-width: 1200px) {
    .card {
      grid-template-columns: minmax(0, 1fr);
      padding-left: var(--inside);
    }
    .picture {
      display: none;
    }
  }
</style>
