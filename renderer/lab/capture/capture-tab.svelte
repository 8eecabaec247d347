<script lang="ts">
  import Download from '@lucide/svelte/icons/download';
  import X from '@lucide/svelte/icons/x';
  import { formatCaptureNotes, describeCaptureRequest } from '../../../shared/text/capture-text.ts';
  import Button from '../../parts/button.svelte';
  import Mark from '../../parts/mark.svelte';
  import TrafficTable from '../../parts/traffic-table.svelte';
  import { captureViews, getCapture } from './capture-state.svelte.ts';
  import PacketList from './packet-list.svelte';
  import SequenceView from './sequence-view.svelte';
  import { captureWords as words } from './words.ts';

  // The dock's Capture tab: the status and buttons of the packet capture, and its packet list, sequence diagram or
  // traffic table.
  const captureState = getCapture();
  const capture = $derived(captureState.capture);
</script>

{#if capture !== null}
  {@const { request, end } = capture}
  {@const notes = formatCaptureNotes(capture)}
  {@const scopeText = describeCaptureRequest(request)}
  {@const isRunning = end === null}
  {@const hasFailed = end?.reason === 'failed'}
  {@const endMark = hasFailed ? 'danger' : 'stopped'}
  <div class="capture">
    <header>
      <div class="row views" role="group" aria-label={words.views.name}>
        {#each captureViews as view (view)}
          <Button
            small
            kind="quiet"
            aria-pressed={captureState.view === view}
            onclick={() => (captureState.view = view)}
          >
            {words.views[view]}
          </Button>
        {/each}
      </div>
      <p class="row state" title={scopeText}>
        <Mark kind={isRunning ? 'run' : endMark} size={14} />
        <span class="unseen" role="status">{isRunning ? words.running : words.ended}</span>
        <span class="cut">{words.totals(capture.packets, capture.bytes)} <span class="dim">{scopeText}</span></span>
      </p>
      <div class="row tools">
        <Button small onclick={() => (isRunning ? void captureState.stop() : captureState.openDialog(request))}>
          {isRunning ? words.stop : words.newCapture}
        </Button>
        <Button
          small
          icon={Download}
          title={words.saveHelp}
          busy={captureState.isSaving}
          onclick={() => void captureState.save()}
        >
          {words.save}
        </Button>
        <Button small kind="quiet" icon={X} name={words.close} onclick={() => void captureState.discard()} />
      </div>
    </header>
    <div role="status">
      {#if notes !== ''}<p class="notes cut {hasFailed ? 'c-danger' : 'c-warn'}" title={notes}>
          {notes}
        </p>{/if}
    </div>
    {#key capture.id}
      {#if capture.packets === 0}<p class="none sub">{words.noPackets(isRunning)}</p>
      {:else if captureState.view === 'packets'}<PacketList {capture} />
      {:else if captureState.view === 'sequence'}<SequenceView {capture} />
      {:else}<TrafficTable conversations={capture.conversations} />{/if}
    {/key}
  </div>
{/if}

<style>
  .capture {
    position: relative;
    display: flex;
    flex-direction: column;
    height: 100%;
    min-height: 0;
    font: var(--t-12) var(--sans);
  }
  header {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 4px 12px;
    padding: 4px 8px 4px 16px;
    border-bottom: 1px solid var(--line);
  }
  .views,
  .tools {
    gap: 4px;
  }
  .state {
    flex: 1 1 96px;
    gap: 6px;
    min-width: 0;
  }
  .notes {
    padding: 4px 16px;
    border-bottom: 1px solid var(--line);
  }
  .none {
    padding: 8px 16px;
  }
</style>
