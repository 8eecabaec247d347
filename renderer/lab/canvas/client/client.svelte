<script lang="ts">
  import Pencil from '@lucide/svelte/icons/pencil';
  import type { WritingClient } from '../../../../shared/model/writing.ts';
  import Icon from '../../../parts/icon.svelte';
  import Mark from '../../../parts/mark.svelte';
  import { getCanvas } from '../canvas-state.svelte.ts';
  import { formatRectStyle } from '../rects.ts';
  import { canvasWords } from '../words.ts';
  import ClientLines from './client-lines.svelte';
  import { placeClient } from './place-client.ts';

  /** A client of Keep writing. While its writes are acknowledged, a line leads to the node that takes them. */
  interface Props {
    client: WritingClient;
  }
  let { client }: Props = $props();
  const canvas = getCanvas();
  const words = canvasWords.client;

  /** The server of the last acknowledged write, unless a partition has since separated it from the client. */
  const server = $derived(client.side?.includes(client.server ?? '') === false ? null : client.server);
  const anchorNode = $derived(server ?? client.node);
  const placed = $derived(placeClient(anchorNode, canvas, canvas.occupied, client.node));
  const isConnected = $derived(server !== null && client.writes === 'acknowledged');
  const hasFailed = $derived(client.writes === 'failed');
  const title = $derived(words.title(client.node));
  const status = $derived.by(() => {
    if (hasFailed) return words.failing;
    return client.writes === null || client.took === null ? words.waiting : words.latency(client.took);
  });
</script>

{#if placed !== null}
  <ClientLines lines={isConnected ? [placed.points] : []} />
  <div
    class="client t12"
    class:compact={placed.isCompact}
    class:failed={hasFailed}
    role="group"
    aria-label={isConnected ? words.writesTo(title, anchorNode) : title}
    title={[title, status, client.error].filter(Boolean).join('\n')}
    style={formatRectStyle(placed.label)}
  >
    {#if hasFailed}<Mark kind="danger" size={14} />{:else}<Icon icon={Pencil} size={14} />{/if}
    {#if placed.isCompact}<b>{words.shortTitle}</b>{:else}<p class="grow">
        <b class="cut">{title}</b><span class="cut sub">{status}</span>
      </p>{/if}
  </div>
{/if}

<style>
  .client {
    position: absolute;
    display: flex;
    gap: 10px;
    align-items: center;
    padding: 0 12px 0 16px;
    border: 1px solid var(--edge);
    border-radius: 22px;
    background: var(--surface);
    box-shadow: var(--e-1);
    pointer-events: auto;
  }
  .compact {
    gap: 4px;
    padding: 0 8px;
  }
  .failed {
    border-color: var(--danger-line);
    background: var(--danger-soft);
  }
  .cut {
    display: block;
  }
</style>
