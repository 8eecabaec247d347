<script lang="ts">
  import type { Snippet } from 'svelte';
  import { secondsClock } from '../lib/clock.svelte.ts';
  import { formatTimeWithDay } from '../lib/format.ts';
  import Icon from '../parts/icon.svelte';
  import RichText from '../parts/rich-text.svelte';
  import Unbroken from '../parts/unbroken.svelte';
  import { resultKindIcons } from './icons.ts';
  import type { ResultFigure } from './kind.ts';
  import type { ResultRow } from './rows.ts';
  import { resultWords as words } from './words.ts';

  /**
   * The frame that the details of all results share on the Results page: a header with actions, the
   * outcome as the title, the key figures, and the report.
   */
  interface Props {
    row: ResultRow;
    /** A title that replaces the row's outcome. */
    title?: string | undefined;
    /** The sentences below the title. */
    summary: string;
    figures: readonly ResultFigure[];
    actions: Snippet;
    children: Snippet;
  }
  let { row, title, summary, figures, actions, children }: Props = $props();

  const titleId = $props.id();
  const time = $derived(formatTimeWithDay(row.at, secondsClock.now));
  const headerParts = $derived([row.subject, row.labText, time]);
  const singularKindName = $derived(words.kinds[row.kind][0]);
</script>

<!-- Focusable, so that it can be scrolled with the keyboard. -->
<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<article tabindex="0" aria-labelledby={titleId}>
  <div class="head">
    <span class="kind t12"><Icon icon={resultKindIcons[row.kind]} size={14} />{singularKindName}</span>
    <span class="sub grow"><Unbroken text={headerParts.filter((part) => part !== '').join(' · ')} /></span>
    <div class="row">{@render actions()}</div>
  </div>
  <div>
    <h1 id={titleId}><Unbroken text={title ?? row.title} /></h1>
    <p class="lead sub"><RichText text={summary} /></p>
  </div>
  {#if figures.length > 0}
    <dl>
      {#each figures as { name, value, isBad } (name)}
        <div>
          <dt class="dim t12">{name}</dt>
          <dd class:c-danger={isBad}>{value}</dd>
        </div>
      {/each}
    </dl>
  {/if}
  {@render children()}
</article>

<style>
  article {
    position: relative;
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    grid-auto-rows: max-content;
    gap: 20px;
    padding: 20px 32px 32px;
    overflow-y: auto;
    scrollbar-width: thin;
    outline-offset: -2px;
  }
  .head {
    display: flex;
    gap: 8px;
    align-items: center;
    min-height: 28px;
    margin-bottom: -6px;
  }
  .kind {
    display: flex;
    gap: 4px;
    align-items: center;
    padding: 2px 7px;
    border-radius: var(--r-4);
    background: var(--hover);
    color: var(--ink-2);
  }
  .lead {
    min-height: 20px;
    margin-top: 4px;
  }
  dl {
    display: grid;
    grid-auto-flow: column;
    grid-auto-columns: minmax(0, 1fr);
    border: 1px solid var(--line);
    border-radius: var(--r-8);
  }
  dl > div {
    display: grid;
    gap: 4px;
    align-content: space-between;
    padding: 12px 16px;
  }
  dl > div + div {
    border-left: 1px solid var(--line);
  }
  dd {
    font: var(--strong) 20px/24px var(--sans);
    letter-spacing: -0.01em;
  }
  @media (max-width: 1200px) {
    article {
      padding-inline: 24px;
    }
  }
</style>
