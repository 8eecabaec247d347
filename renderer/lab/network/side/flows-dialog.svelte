<script lang="ts">
  import { onMount } from 'svelte';
  import { toWireError, type WireError } from '../../../../shared/errors.ts';
  import type { LogicalFlows } from '../../../../shared/network/network.ts';
  import { words as pageWords } from '../../../lib/words.ts';
  import Button from '../../../parts/button.svelte';
  import CommandLine from '../../../parts/command-line.svelte';
  import Dialog from '../../../parts/dialog.svelte';
  import Notice from '../../../parts/notice.svelte';
  import { getLab } from '../../lab-state.svelte.ts';
  import { networkWords } from '../words.ts';

  /**
   * The dialog that lists the logical flows of an OVN switch or router, with a filter. It opens from the side panel.
   */
  interface Props {
    /** The id of the switch or router. */
    id: string;
    name: string;
    onClose: () => void;
  }
  let { id, name, onClose }: Props = $props();

  const maxRows = 400;
  const lab = getLab();
  const words = networkWords.flows;
  let response = $state.raw<(LogicalFlows & { readonly at: number }) | null>(null);
  let error = $state.raw<WireError | null>(null);
  let filter = $state('');
  let filterInput = $state<HTMLElement | null>(null);
  const matchingFlows = $derived.by(() => {
    const searchText = filter.trim().toLowerCase();
    const allFlows = response?.flows ?? [];
    return allFlows.filter(({ stage, match, actions }) =>
      `${stage} ${match} ${actions}`.toLowerCase().includes(searchText),
    );
  });
  const shownFlows = $derived(matchingFlows.slice(0, maxRows));

  onMount(() => {
    const requestAborter = new AbortController();
    lab.client.call('network.flows', { lab: lab.name, id }, requestAborter.signal).then(
      (flows) => (response = { ...flows, at: lab.presentTime }),
      (failure: unknown) => (error = toWireError(failure)),
    );
    return () => requestAborter.abort();
  });
</script>

<Dialog open title={words.title(name)} width={1000} focus={() => filterInput} {onClose}>
  <div class="row">
    <input bind:this={filterInput} bind:value={filter} aria-label={words.filter} placeholder={words.filter} />
    <span class="sub t12" role="status">
      {#if response !== null}{words.count(shownFlows.length, matchingFlows.length, response.flows.length)}
      {:else if error === null}{words.loading}{/if}
    </span>
  </div>
  {#if error !== null}<Notice kind="danger" title={error.message} text={error.fix ?? ''} urgent />{/if}
  {#if response !== null}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <div class="flows" role="region" aria-label={words.title(name)} tabindex="0">
      <table>
        <thead>
          <tr>
            {#each words.columns as column (column)}<th>{column}</th>{/each}
          </tr>
        </thead>
        <tbody>
          {#each shownFlows as flow, index (index)}
            {@const isFirstOfStage = flow.stage !== shownFlows[index - 1]?.stage}
            <tr class:first={isFirstOfStage}>
              <td>
                {#if isFirstOfStage}{flow.table} <b>{flow.stage}</b>{/if}
              </td>
              <td>{flow.priority}</td>
              <td>{flow.match}</td>
              <td>{flow.actions}</td>
            </tr>
          {/each}
        </tbody>
      </table>
    </div>
    <p class="sub t12">{words.readOnNodeAt(response.node, response.at)}</p>
    <CommandLine command={response.command} />
  {/if}
  {#snippet actions()}<Button onclick={onClose}>{pageWords.common.close}</Button>{/snippet}
</Dialog>

<style>
  .row {
    margin-bottom: 8px;
  }
  input {
    width: 280px;
    height: 28px;
    padding: 0 8px;
    border: 1px solid var(--edge);
    border-radius: var(--r-4);
    background: var(--surface);
  }
  .flows {
    height: calc(100vh - 320px);
    overflow-y: auto;
  }
  table {
    width: 100%;
    border-collapse: collapse;
    table-layout: fixed;
  }
  th {
    color: var(--ink-3);
    font: var(--t-11) var(--sans);
    text-align: left;
  }
  th:nth-child(1) {
    width: 220px;
  }
  th:nth-child(2) {
    width: 60px;
  }
  td {
    padding: 2px 12px 2px 0;
    font: 11px/16px var(--mono);
    vertical-align: top;
    overflow-wrap: anywhere;
  }
  .first {
    border-top: 1px solid var(--line);
  }
  p {
    margin: 8px 0 4px;
  }
</style>
