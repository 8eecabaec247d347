<script lang="ts">
  import type { CaptureConversation } from '../../shared/model/capture.ts';
  import { formatByteSize } from '../../shared/text/capture-text.ts';
  import { compareNames } from '../../shared/text/name-order.ts';
  import { trafficWords as words } from '../lib/words/traffic.ts';

  /** The table of a packet capture that shows how much each node sent to each other node, by service. */
  interface Props {
    /** The conversations, sorted by bytes in descending order. */
    conversations: readonly CaptureConversation[];
    /** Whether the table is part of a page, rather than in the drawer, where space is scarce. */
    isOnPage?: boolean;
  }
  let { conversations, isOnPage = false }: Props = $props();

  const maxBytes = $derived(conversations[0]?.bytes ?? 1);
  /** The rows are sorted by name, so that they stay in place while their counts grow. */
  const rows = $derived(
    conversations.toSorted(
      (a, b) => compareNames(a.service, b.service) || compareNames(a.from, b.from) || compareNames(a.to, b.to),
    ),
  );
</script>

<!-- A region that scrolls must be reachable by keyboard. -->
<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<div class="box" class:page={isOnPage} role="region" aria-label={words.name} tabindex="0">
  <table>
    <thead>
      <tr>
        <th>{words.columns.service}</th>
        <th>{words.columns.from}</th>
        <th>{words.columns.to}</th>
        <th class="figure">{words.columns.packets}</th>
        <th class="figure">{words.columns.size}</th>
        <td></td>
      </tr>
    </thead>
    <tbody>
      {#each rows as { from, to, service, encrypted, packets, bytes } (`${from} ${to} ${service}`)}
        <tr>
          <td>{service} <span class="dim">{encrypted ? words.encrypted : ''}</span></td>
          <td>{from}</td>
          <td>{to}</td>
          <td class="figure">{packets.toLocaleString('en-US')}</td>
          <td class="figure">{formatByteSize(bytes)}</td>
          <td class="share"><i style:width="{(100 * bytes) / maxBytes}%"></i></td>
        </tr>
      {/each}
    </tbody>
  </table>
</div>

<style>
  .box {
    flex: 1;
    min-height: 0;
    overflow: auto;
    outline-offset: -2px;
    scrollbar-width: thin;
  }
  table {
    width: 100%;
    border-spacing: 0;
  }
  th,
  td {
    height: 20px;
    padding: 0 0 0 16px;
    font-weight: var(--regular);
    text-align: left;
    white-space: nowrap;
  }
  thead {
    position: sticky;
    top: 0;
    background: var(--term-bg);
    box-shadow: 0 1px 0 var(--line);
    color: var(--ink-3);
  }
  .figure {
    text-align: right;
  }
  .share {
    width: 100%;
    min-width: 64px;
    padding-right: 16px;
  }
  .page thead {
    background: var(--surface);
  }
  .page tr > * {
    height: 28px;
  }
  .page tr > :first-child {
    padding-left: 0;
  }
  .page .share {
    padding-right: 0;
  }
  i {
    display: block;
    min-width: 2px;
    height: 8px;
    border-radius: 2px;
    background: var(--edge);
  }
</style>
