<script lang="ts">
  import X from '@lucide/svelte/icons/x';
  import { onMount } from 'svelte';
  import { findStoppingHop, listTraceWarnings } from '../../../../shared/network/trace.ts';
  import Button from '../../../parts/button.svelte';
  import Mark from '../../../parts/mark.svelte';
  import RichText from '../../../parts/rich-text.svelte';
  import Unbroken from '../../../parts/unbroken.svelte';
  import { getLab } from '../../lab-state.svelte.ts';
  import { getNetwork } from '../network-state.svelte.ts';
  import { networkWords } from '../words.ts';
  import AclList from './acl-list.svelte';
  import { listHopAcls, findDecidingHopIndex } from './acl-results.ts';
  import HopList from './hop-list.svelte';
  import OutputDialog from './output-dialog.svelte';
  import PacketForm from './packet-form.svelte';

  // The dock's Trace tab for OVN labs. A trace simulates the path of one packet and of its reply. The tab shows the
  // form for the packet, the verdict, the hops (the ports, switches and routers on the path), and the ACLs of one hop.
  // `tracer` holds the form's values, runs the trace and keeps its result.
  const lab = getLab();
  const network = getNetwork();
  const { trace: tracer } = network;
  const words = networkWords.trace;
  onMount(network.requestNetwork);

  let isOutputDialogOpen = $state(false);
  const lastResult = $derived(tracer.lastResult);
  const markByVerdict = { works: 'ok', fails: 'danger', unknown: 'warn' } as const;
  /**
   * The hops to list. Those of the reply are included only if the reply stops: it is dropped, or cannot be followed.
   */
  const hops = $derived.by(() => {
    const { hops: outbound = [], answer: reply = [] } = lastResult?.trace ?? {};
    return findStoppingHop(reply) === undefined ? outbound : [...outbound, ...reply];
  });
  /**
   * The index of the hop whose ACLs are shown, or -1. It defaults to the hop that decided the result, and the user can
   * choose another until the next trace.
   */
  let aclHopIndex = $derived.by(() => {
    if (lastResult === null) return -1;
    const replyStop = findStoppingHop(lastResult.trace.answer);
    return replyStop === undefined ? findDecidingHopIndex(lastResult.network, hops) : hops.indexOf(replyStop);
  });
  /** The hop whose ACLs are shown, or undefined if that hop has none. */
  const aclHop = $derived.by(() => {
    const hop = hops[aclHopIndex];
    return lastResult !== null && hop !== undefined && listHopAcls(lastResult.network, hop).length > 0
      ? hop
      : undefined;
  });
  /** Whether any port can send a packet. The source port `from` has a default, so it is only empty if none can. */
  const hasSourcePort = $derived(tracer.from !== '');
  const formHint = $derived(hasSourcePort ? words.hint : words.noPorts);
  const doesNorthboundRespond = $derived(lab.liveView?.logical.nb.answers === true);
  /** Why the logical network, which is read from the Northbound, has not been loaded. */
  const noNetworkText = $derived(
    network.error?.message ?? networkWords.view[doesNorthboundRespond ? 'loading' : 'noResponseYet'],
  );
</script>

<div class="trace">
  {#if hasSourcePort || lastResult !== null}
    <div class="bar">
      {#if hasSourcePort}<PacketForm trace={tracer} />{/if}
      <div class="result">
        <p role="status">
          {#if tracer.runningTrace !== null}<Mark kind="run" />{tracer.runningTrace.sendsRealPacket
              ? words.sending
              : words.tracing}
          {:else if lastResult !== null}
            {@const { verdict, headline } = lastResult.trace}
            <Mark kind={tracer.isOutdated ? 'todo' : markByVerdict[verdict]} />
            <b class="cut" title={headline} class:c-danger={verdict === 'fails' && !tracer.isOutdated}>{headline}</b>
          {/if}
        </p>
        {#if lastResult !== null}
          <span class="dim age">{words.age(lab.presentTime - lastResult.trace.at)}</span>
          <!-- Offer to trace as if all ports were bound and all nodes ran, if the packet might then get further. -->
          {#if lastResult.trace.rulesMayDiffer}<Button onclick={() => void tracer.run('rules')}>
              {words.traceRulesOnly}
            </Button>{/if}
          <!-- `simulation` has the command line and the raw output of ovn-trace. -->
          {#if lastResult.trace.simulation !== null}<Button onclick={() => (isOutputDialogOpen = true)}>
              {words.showOutput}
            </Button>{/if}
        {/if}
        {#if lastResult !== null || tracer.runningTrace !== null}
          <Button kind="quiet" small icon={X} name={words.clear} onclick={() => tracer.clear()} />
        {/if}
      </div>
    </div>
  {/if}
  <div role="status">
    {#if tracer.isOutdated}<p class="note warn"><Mark kind="warn" size={14} />{words.networkChanged}</p>{/if}
    <!-- The outcome of the real packet, if one was sent. -->
    {#if lastResult?.trace.sent}
      {@const { agrees, text } = lastResult.trace.sent}
      {@const matchesSimulation = agrees === true}
      <p class="note" class:warn={!matchesSimulation}>
        <Mark kind={matchesSimulation ? 'ok' : 'warn'} size={14} /><span><Unbroken {text} /></span>
      </p>
    {/if}
    {#each listTraceWarnings(hops) as text (text)}
      <p class="note warn"><Mark kind="warn" size={14} /><span>{text}</span></p>
    {/each}
  </div>
  {#if lastResult !== null}
    <div class="body" class:both={aclHop !== undefined}>
      <HopList
        {hops}
        firstReplyIndex={lastResult.trace.hops.length}
        selectedIndex={aclHopIndex}
        onChoose={(hop, index) => {
          if (listHopAcls(lastResult.network, hop).length > 0) aclHopIndex = index;
          network.select(hop.id);
        }}
      />
      {#if aclHop !== undefined}<AclList network={lastResult.network} hop={aclHop} />{/if}
    </div>
    {#if isOutputDialogOpen && lastResult.trace.simulation !== null}
      <OutputDialog simulation={lastResult.trace.simulation} onClose={() => (isOutputDialogOpen = false)} />
    {/if}
  {:else if tracer.error !== null}
    <p class="note danger" role="alert">
      <Mark kind="danger" size={14} /><span>
        <RichText text={`${tracer.error.message} ${tracer.error.fix ?? ''}`} />
      </span>
    </p>
  {:else if tracer.runningTrace === null}
    <p class="hint">{network.live === null ? noNetworkText : formHint}</p>
  {/if}
</div>

<style>
  .trace {
    container: trace / inline-size;
    display: flex;
    flex-direction: column;
    height: 100%;
    overflow-y: auto;
    background: var(--surface);
    font-size: 12px;
  }
  .bar {
    display: flex;
    flex-wrap: wrap;
    gap: 4px 8px;
    padding: 7px 8px 7px 16px;
    border-bottom: 1px solid var(--line);
  }
  .result,
  .result p {
    display: flex;
    gap: 6px;
    align-items: center;
    min-width: 0;
  }
  .result {
    margin-left: auto;
  }
  .result > :global(button),
  .age {
    flex: none;
  }
  .note {
    display: flex;
    gap: 8px;
    align-items: center;
    padding: 2px 16px;
    border-bottom: 1px solid var(--line);
    overflow-wrap: anywhere;
  }
  .warn {
    background: var(--warn-soft);
  }
  .danger {
    background: var(--danger-soft);
  }
  .hint {
    padding: 12px 16px;
    color: var(--ink-2);
  }
  .body {
    display: grid;
    flex: 1 1 0;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    min-height: 96px;
  }
  .both {
    grid-template-columns: minmax(0, 4fr) minmax(0, 3fr);
  }
  @container trace (max-width: 600px) {
    .body {
      display: block;
      flex: none;
    }
  }
</style>
