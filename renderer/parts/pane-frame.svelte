<script lang="ts">
  import type { Snippet } from 'svelte';
  import Mark from './mark.svelte';

  interface Props {
    /** The accessible name of the pane. */
    name: string;
    /** The pane's `data-region`, by which F6 moves the focus to it. */
    region: string;
    /** The small line above the title, e.g. the current step. */
    overline: string;
    title: string;
    /** Describes the operation in progress, or is null. It is shown with a spinner above the footer. */
    busyText: string | null;
    /** Bound to the element that scrolls. */
    body?: HTMLElement | null;
    /** Buttons beside `overline`. */
    headerButtons?: Snippet;
    /** A progress indicator below the title. */
    progress?: Snippet;
    /** Buttons beside `busyText`. */
    busyButtons?: Snippet;
    /** An error above the footer. It is only shown while `busyText` is null. */
    failure: Snippet | null;
    footer: Snippet;
    children: Snippet;
  }
  let {
    name,
    region,
    overline,
    title,
    busyText,
    body = $bindable(null),
    headerButtons,
    progress,
    busyButtons,
    failure,
    footer,
    children,
  }: Props = $props();
</script>

<!-- The layout of the pane to the left of a lab, for a walkthrough or a challenge. -->
<section class="pane" aria-label={name} data-region={region} tabindex="-1">
  <header>
    <div class="row">
      <span class="grow dim t12 cut" title={overline}>{overline}</span>
      {@render headerButtons?.()}
    </div>
    <h2 {title}>{title}</h2>
    {@render progress?.()}
  </header>

  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="body" bind:this={body} tabindex="0" role="group" aria-label={title}>{@render children()}</div>

  {#if busyText !== null}
    <div class="work">
      <Mark kind="run" />
      <p class="grow" role="status">{busyText}</p>
      {@render busyButtons?.()}
    </div>
  {:else if failure !== null}
    <div class="error">{@render failure()}</div>
  {/if}
  <footer>{@render footer()}</footer>
</section>

<style>
  .pane {
    display: grid;
    grid-template: auto minmax(0, 1fr) auto auto / minmax(0, 1fr);
    min-width: 0;
    min-height: 0;
    background: var(--surface);
    outline: none;
  }
  header {
    padding: 12px 16px 12px 20px;
    border-bottom: 1px solid var(--line);
  }
  .row {
    display: flex;
    gap: 4px;
    align-items: center;
  }
  h2 {
    display: -webkit-box;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 3;
    line-clamp: 3;
    overflow: hidden;
    font: var(--strong) 20px/24px var(--sans);
    overflow-wrap: anywhere;
  }
  .body {
    display: grid;
    grid-auto-rows: max-content;
    grid-template-columns: minmax(0, 1fr);
    gap: 12px;
    align-content: start;
    overflow: auto;
    padding: 16px 20px;
  }
  .work {
    display: flex;
    gap: 8px;
    align-items: center;
    padding: 8px 20px;
    background: var(--accent-soft);
    overflow-wrap: anywhere;
  }
  .work > :global(:not(p)) {
    flex: none;
  }
  .error {
    overflow-y: auto;
    max-height: 35vh;
    padding: 8px 12px;
    border-top: 1px solid var(--line);
  }
  footer {
    display: flex;
    flex-wrap: wrap;
    gap: 8px;
    align-items: center;
    padding: 12px 20px;
    border-top: 1px solid var(--line);
  }
  @media (max-height: 699px) {
    header,
    footer {
      padding-block: 8px;
    }
    h2 {
      font-size: 17px;
      line-height: 22px;
    }
    .body {
      padding-block: 12px;
    }
    .error {
      max-height: 25vh;
    }
  }
</style>
