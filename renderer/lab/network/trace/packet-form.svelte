<script lang="ts">
  import { getRowTitle } from '../../../../shared/network/network.ts';
  import Button from '../../../parts/button.svelte';
  import { networkWords } from '../words.ts';
  import type { TraceEndpointGroup } from './endpoints.ts';
  import type { TraceState } from './trace-state.svelte.ts';

  /**
   * The form in the dock's Trace tab that describes a packet (source, destination and protocol), and traces it or also
   * sends it for real.
   */
  interface Props {
    trace: TraceState;
  }
  let { trace }: Props = $props();

  const words = networkWords.trace;
  const hasCustomDestination = $derived(trace.to === '');

  function onsubmit(event: SubmitEvent): void {
    event.preventDefault();
    // Ignore a submit while a trace is running. The buttons are not disabled, because a disabled button loses the
    // focus.
    if (trace.runningTrace !== null) return;
    const isSendButton = event.submitter?.getAttribute('value') === 'send';
    void trace.run(isSendButton ? 'send' : undefined);
  }
</script>

{#snippet options(groups: readonly TraceEndpointGroup[])}
  {#each groups as { id, title, ports } (id)}
    <optgroup label={title}>
      {#each ports as port (port.id)}<option value={port.name}>{getRowTitle(port)}</option>{/each}
    </optgroup>
  {/each}
{/snippet}

<form aria-label={words.name} {onsubmit}>
  <label>
    <span>{words.from}</span>
    <select aria-label={words.from} bind:value={trace.from}>{@render options(trace.endpoints.from)}</select>
  </label>
  <label>
    <span>{words.to}</span>
    <select aria-label={words.to} bind:value={trace.to}>
      <option value="">{words.customAddress}</option>
      {@render options(trace.endpoints.to)}
    </select>
  </label>
  {#if hasCustomDestination}
    <label>
      <input
        class="address"
        aria-label={words.address}
        placeholder={words.address}
        required
        pattern=".*\S.*"
        maxlength="64"
        spellcheck="false"
        bind:value={trace.typedAddress}
      />
    </label>
  {/if}
  <label>
    <select aria-label={words.protocol} bind:value={trace.protocol}>
      {#each Object.entries(words.protocols) as [value, title] (value)}<option {value}>{title}</option>{/each}
    </select>
  </label>
  {#if trace.protocol !== 'icmp'}
    <label>
      <span>{words.port}</span>
      <input type="number" required min="1" max="65535" bind:value={trace.port} />
    </label>
  {/if}
  <Button kind="primary" type="submit">{words.trace}</Button>
  <Button type="submit" value="send">{words.sendRealPacket}</Button>
</form>

<style>
  form {
    display: flex;
    flex-wrap: wrap;
    gap: 6px;
  }
  label {
    display: flex;
    gap: 4px;
    align-items: center;
    height: 28px;
    padding: 0 4px 0 8px;
    border: 1px solid var(--edge);
    border-radius: var(--r-4);
    font-size: 12px;
  }
  label:focus-within {
    outline: 2px solid var(--accent);
    outline-offset: 1px;
  }
  span {
    color: var(--ink-3);
  }
  select,
  input {
    height: 24px;
    padding: 0;
    border: 0;
    outline: none;
    background: var(--surface);
    font-size: 12px;
  }
  select {
    field-sizing: content;
    max-width: 140px;
    font-weight: var(--strong);
    text-overflow: ellipsis;
  }
  input {
    width: 42px;
    font-family: var(--mono);
    appearance: textfield;
  }
  input::-webkit-inner-spin-button {
    display: none;
  }
  .address {
    width: 116px;
  }
</style>
