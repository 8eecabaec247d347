<script lang="ts">
  import { tick } from 'svelte';
  import { words } from '../../lib/words.ts';
  import Button from '../../parts/button.svelte';
  import Dialog from '../../parts/dialog.svelte';
  import Unbroken from '../../parts/unbroken.svelte';
  import PageText from './page-text.svelte';
  import { allManualPages, manualGroups, findManualPage } from './pages.ts';
  import { listSearchableSections, searchManual } from './search.ts';

  /** The dialog with the built-in manual: a search field and the list of pages, beside the text of the current page. */
  interface Props {
    pagePath: string;
    /** The anchor of a heading to scroll to, or `''` for none. The component clears it when it starts to scroll. */
    anchor: string;
    onShowShortcuts: () => void;
    onShowAbout: () => void;
    onClose: () => void;
  }
  let { pagePath = $bindable(), anchor = $bindable(), onShowShortcuts, onShowAbout, onClose }: Props = $props();

  let fieldElement = $state<HTMLInputElement | null>(null);
  let navElement = $state<HTMLElement | null>(null);
  let articleElement = $state<HTMLElement | null>(null);
  const currentPage = $derived(findManualPage(pagePath));
  let query = $state('');
  const sections = $derived(listSearchableSections(allManualPages));
  const results = $derived(query.trim() === '' ? null : searchManual(sections, query));

  async function navigateTo(path: string, headingAnchor = ''): Promise<void> {
    pagePath = path;
    await tick();
    navElement?.querySelector('[aria-current]')?.scrollIntoView({ block: 'nearest' });
    articleElement?.scrollTo({ top: 0 });
    articleElement?.querySelector(`[data-anchor="${CSS.escape(headingAnchor)}"]`)?.scrollIntoView();
    articleElement?.focus();
  }

  /** `/` goes to the search field. The arrow keys move between that field and the entries below it. */
  function moveFocus(event: KeyboardEvent): void {
    if (fieldElement === null || event.metaKey || (event.ctrlKey && !event.altKey)) return;
    const stops = [fieldElement, ...(navElement?.querySelectorAll('button') ?? [])];
    const position = stops.findIndex((stop) => stop === event.target);
    if (event.key === '/' && position !== 0) {
      event.preventDefault();
      fieldElement.focus();
      fieldElement.select();
    } else if (position >= 0 && (event.key === 'ArrowDown' || event.key === 'ArrowUp')) {
      event.preventDefault();
      stops[position + (event.key === 'ArrowDown' ? 1 : -1)]?.focus();
    }
  }

  $effect(() => {
    if (anchor === '' || articleElement === null) return;
    void navigateTo(pagePath, anchor);
    anchor = '';
  });
</script>

<Dialog open title={words.manual.title} width={1120} {onClose} focus={() => articleElement}>
  <!-- The keys come from the focusable elements inside. -->
  <!-- svelte-ignore a11y_no_static_element_interactions -->
  <div class="manual" onkeydown={moveFocus}>
    <input
      bind:this={fieldElement}
      aria-keyshortcuts="/"
      oninput={() => navElement?.scrollTo({ top: 0 })}
      type="search"
      bind:value={query}
      aria-label={words.manual.search}
      placeholder={words.manual.search}
      onkeydown={({ key }) => {
        if (key === 'Enter' && results?.[0] !== undefined) void navigateTo(results[0].path, results[0].anchor);
      }}
    />
    <nav bind:this={navElement} aria-label={words.manual.pageListLabel}>
      {#if results !== null}
        {#each results as { path, anchor: headingAnchor, heading, pageTitle, excerpt }, index (index)}
          <button onclick={() => void navigateTo(path, headingAnchor)}>
            <span class="heading"><Unbroken text={heading} /></span>
            {#if pageTitle !== heading}<span class="t12">{pageTitle}</span>{/if}
            <span class="excerpt dim t12">
              <Unbroken text={excerpt.before} /><b><Unbroken text={excerpt.match} /></b><Unbroken
                text={excerpt.after}
              />
            </span>
          </button>
        {:else}<p class="caption" role="status">{words.manual.noResults}</p>{/each}
      {:else}
        {#each manualGroups as group (group.title)}
          <div role="group" aria-label={group.title}>
            <div class="caption" aria-hidden="true">{group.title}</div>
            {#each group.pages as { path, title } (path)}
              <button aria-current={path === pagePath ? 'page' : undefined} onclick={() => void navigateTo(path)}>
                {title}
              </button>
            {/each}
          </div>
        {/each}
      {/if}
    </nav>
    <!-- A region that scrolls must be reachable by keyboard. -->
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <article bind:this={articleElement} tabindex="0" aria-label={currentPage?.title}>
      {#if currentPage !== undefined}{#key pagePath}<PageText page={currentPage} onNavigate={navigateTo} />{/key}{/if}
    </article>
  </div>
  {#snippet actions()}
    <Button onclick={onShowAbout}>{words.topBar.about}</Button>
    <Button onclick={onShowShortcuts}>{words.manual.shortcutsTitle}</Button>
    <Button onclick={onClose}>{words.common.close}</Button>
  {/snippet}
</Dialog>

<style>
  .manual {
    display: grid;
    grid-template: auto minmax(0, 1fr) / 240px minmax(0, 1fr);
    gap: 8px 16px;
    height: calc(100vh - 176px);
  }
  nav,
  article {
    overflow: auto;
  }
  input {
    height: 28px;
    margin: 4px 0 0;
    padding: 0 8px;
    border: 1px solid var(--edge);
    border-radius: var(--r-4);
    background: var(--surface);
  }
  span {
    display: block;
  }
  .heading,
  b {
    color: var(--ink);
    font-weight: var(--strong);
  }
  .excerpt {
    display: -webkit-box;
    overflow: hidden;
    margin-bottom: 4px;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 2;
    line-clamp: 2;
  }
  article {
    grid-area: 1 / 2 / 3;
    padding: 8px 16px;
    border-left: 1px solid var(--line);
    outline-offset: -2px;
  }
  [role='group'] + [role='group'] {
    margin-top: 12px;
  }
  .caption {
    padding: 4px 8px;
    color: var(--ink-3);
    font-size: 12px;
    font-weight: var(--strong);
  }
  button {
    display: block;
    width: 100%;
    padding: 4px 8px;
    border: 0;
    border-radius: var(--r-4);
    outline-offset: -2px;
    background: none;
    text-align: left;
    overflow-wrap: anywhere;
    cursor: pointer;
  }
  button:hover {
    background: var(--hover);
  }
  button[aria-current] {
    background: var(--accent-soft);
    font-weight: var(--strong);
  }
</style>
