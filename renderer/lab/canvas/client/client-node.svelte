<script lang="ts">
  import CodeXml from '@lucide/svelte/icons/code-xml';
  import { listNodesCutFromClient, type ClientNodeView } from '../../../../shared/model/client-node.ts';
  import Icon from '../../../parts/icon.svelte';
  import type { MenuEntry } from '../../../parts/kinds.ts';
  import Mark from '../../../parts/mark.svelte';
  import Menu from '../../../parts/menu.svelte';
  import { getCapture } from '../../capture/capture-state.svelte.ts';
  import { getLogs } from '../../dock/logs-state.svelte.ts';
  import { getLab } from '../../lab-state.svelte.ts';
  import { getLinks } from '../../links/link-tasks.svelte.ts';
  import { labWords } from '../../words.ts';
  import { canvasWords } from '../words.ts';
  import { describeClientNode } from './client-status.ts';

  /** A client node of `quorate run`, as a button that opens its menu. It fills its parent. */
  interface Props {
    client: ClientNodeView;
    /** Whether there is only room for its name. */
    isCompact: boolean;
  }
  let { client, isCompact }: Props = $props();
  const [lab, links, logs, capture] = [getLab(), getLinks(), getLogs(), getCapture()];
  const words = canvasWords.clientNode;

  const nodeNames = $derived(lab.view?.nodes.map(({ name }) => name) ?? []);
  const { status, sentences, isCutOff } = $derived(describeClientNode(client, nodeNames));
  const items = $derived.by((): readonly MenuEntry[] => {
    const reachableNodes = nodeNames.filter((node) => !listNodesCutFromClient(client).includes(node));
    const cutItems = [
      { id: 'all', title: words.allNodes, run: () => void links.cutClient(client.name, reachableNodes) },
      ...reachableNodes.map((node) => ({
        id: node,
        title: node,
        run: () => void links.cutClient(client.name, [node]),
      })),
    ];
    return [
      { id: 'logs', title: words.showOutput, run: () => logs.open(client.name) },
      { id: 'capture', title: words.capture, run: () => capture.openDialog({ nodes: [client.name] }) },
      ...(isCutOff ? [] : [{ id: 'cut', title: words.cutFrom, items: cutItems }]),
      ...(links.canHeal ? [{ id: 'heal', title: labWords.links.healAll, run: () => void links.heal() }] : []),
    ];
  });
</script>

<div class="client t12 nopan" class:compact={isCompact} class:failed={isCutOff}>
  <Menu {items} label={words.label(client.name, status)} header={{ title: client.name, sentences }} align="start">
    {#snippet trigger()}
      {#if isCutOff}<Mark kind="danger" size={14} />{:else}<Icon icon={CodeXml} size={14} />{/if}
      <span class="grow">
        <b class="cut">{client.name}</b>
        {#if !isCompact}<span class="cut sub">{status}</span>{/if}
      </span>
    {/snippet}
  </Menu>
</div>

<style>
  .client {
    height: 100%;
    pointer-events: auto;
  }
  .client.client > :global(.menu-button) {
    display: flex;
    gap: 8px;
    align-items: center;
    width: 100%;
    height: 100%;
    padding: 0 10px 0 14px;
    border: 1px solid var(--edge);
    border-radius: 22px;
    background: var(--surface);
    box-shadow: var(--e-1);
    color: var(--ink);
    font: inherit;
    text-align: left;
  }
  .client.compact > :global(.menu-button) {
    gap: 4px;
    padding: 0 8px;
  }
  .client.failed > :global(.menu-button) {
    border-color: var(--danger-line);
    background: var(--danger-soft);
  }
  .cut {
    display: block;
  }
</style>
