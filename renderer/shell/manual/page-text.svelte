<script lang="ts">
  import { openLink } from '../../lib/open-link.ts';
  import { getShell } from '../../lib/shell.svelte.ts';
  import Unbroken from '../../parts/unbroken.svelte';
  import { findManualLinkTarget } from './find-link-target.ts';
  import { findManualPage, findManualPictureUrl, type ManualPage } from './pages.ts';
  import { resolveManualLink, type ManualPiece } from './tree.ts';

  /**
   * Renders one page of the manual from its prebuilt element tree. Links go to other pages, or open on the web after a
   * confirmation.
   */
  interface Props {
    page: ManualPage;
    onNavigate: (path: string, anchor: string) => unknown;
  }
  let { page, onNavigate }: Props = $props();
  const shell = getShell();
  const pieces = $derived(JSON.parse(page.contentJson) as readonly ManualPiece[]);

  /**
   * Whether a link leads to the web or to a page of the manual. Other files of the project are not part of the app, so
   * links to them are shown as plain text.
   */
  function canFollow(url: string): boolean {
    const target = resolveManualLink(url, page.path);
    const isWebLink = target === null;
    return isWebLink || findManualLinkTarget(target, findManualPage) !== null;
  }

  function follow(event: MouseEvent, url: string): void {
    event.preventDefault();
    const target = resolveManualLink(url, page.path);
    const isWebLink = target === null;
    if (isWebLink) void openLink(shell, url);
    else {
      const { path, anchor } = findManualLinkTarget(target, findManualPage) ?? target;
      onNavigate(path, anchor);
    }
  }
</script>

<!--
  Renders each piece as one of: a text, a picture, an element that is not a link, a link that can be followed, or the
  bare content of any other link. The snippet is on one line, because white space between the pieces would be rendered.
-->
<!-- prettier-ignore -->
{#snippet renderPieces(siblings: readonly ManualPiece[])}{#each siblings as piece, index (index)}{#if typeof piece === 'string'}<Unbroken text={piece} />{:else if piece.picture !== undefined}<img src={findManualPictureUrl(piece.picture.url, page.path)} alt={piece.picture.alt} />{:else if piece.url === undefined}<svelte:element this={piece.tag} data-anchor={piece.anchor}>{@render renderPieces(piece.children)}</svelte:element>{:else if canFollow(piece.url)}{@const url = piece.url}<a href="#/" title={url} onclick={(event) => follow(event, url)}>{@render renderPieces(piece.children)}</a>{:else}{@render renderPieces(piece.children)}{/if}{/each}{/snippet}

<div class="text">{@render renderPieces(pieces)}</div>

<style>
  .text {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 10px;
    overflow-wrap: break-word;
  }
  img {
    display: block;
    width: 100%;
    /* All pictures have this aspect ratio. Reserving their space keeps a linked heading from moving when they load. */
    aspect-ratio: 1440 / 900;
    border: 1px solid var(--line);
    border-radius: var(--r-4);
  }
  .text :global {
    h3 {
      font-size: 20px;
      line-height: 24px;
    }
    h4 {
      margin-top: 12px;
      font-size: 15px;
    }
    h5,
    h6 {
      margin: 8px 0 0;
      font-size: 13px;
    }
    ul,
    ol {
      padding-left: 24px;
      list-style: revert;
    }
    li + li {
      margin-top: 4px;
    }
    pre {
      padding: 8px 12px;
      border: 1px solid var(--line);
      border-radius: var(--r-4);
      background: var(--term-bg);
      color: var(--term-ink);
      font: 12px/16px var(--mono);
      white-space: pre-wrap;
    }
    code {
      padding: 0 2px;
      border-radius: 3px;
      background: var(--hover);
      overflow-wrap: anywhere;
    }
    table {
      border-collapse: collapse;
    }
    th,
    td {
      min-width: 72px;
      padding: 4px 12px 4px 0;
      border-bottom: 1px solid var(--line);
      text-align: left;
      vertical-align: top;
    }
    td:first-child code,
    td:first-child code span {
      overflow-wrap: break-word;
      word-break: normal;
    }
    th {
      font-weight: var(--strong);
    }
  }
</style>
