<script lang="ts">
  import type { LinkOverviewLab } from '../../../shared/links/overview.ts';
  import { labWords } from '../words.ts';
  import Entry from './entry.svelte';
  import type { LinkForm } from './link-form.ts';
  import ScopeFields from './scope-fields.svelte';

  /** The inputs for a link fault between two nodes or zones, as the cells of a grid with two columns. */
  interface Props {
    from: string;
    to: string;
    networks: LinkOverviewLab['networks'];
    form: LinkForm;
    firstInput?: HTMLElement | null;
  }
  let { from, to, networks, form = $bindable(), firstInput = $bindable(null) }: Props = $props();

  const words = labWords.links.form;
</script>

<label class="whole">
  <input type="checkbox" bind:this={firstInput} bind:checked={form.isCut} />{words.cut}
</label>
{#if !form.isCut}
  <Entry title={words.delayMs}>
    <input autocomplete="off" spellcheck="false" placeholder={words.emptyPlaceholder} bind:value={form.delayMs} />
  </Entry>
  <Entry title={words.jitterMs}>
    <input autocomplete="off" spellcheck="false" placeholder={words.emptyPlaceholder} bind:value={form.jitterMs} />
  </Entry>
  <Entry title={words.loss}>
    <input autocomplete="off" spellcheck="false" placeholder={words.emptyPlaceholder} bind:value={form.loss} />
  </Entry>
  <Entry title={words.rateKbit}>
    <input autocomplete="off" spellcheck="false" placeholder={words.noLimit} bind:value={form.rateKbit} />
  </Entry>
{/if}
<Entry title={words.direction} wide>
  <select bind:value={form.sender}>
    <option value="">{words.bothDirections}</option>
    <option value={from}>{words.oneWay(from, to)}</option>
    <option value={to}>{words.oneWay(to, from)}</option>
  </select>
</Entry>
<Entry title={words.port}>
  <input inputmode="numeric" autocomplete="off" placeholder={words.allPorts} bind:value={form.port} />
</Entry>
<ScopeFields {networks} bind:network={form.network} bind:seconds={form.seconds} />

<style>
  .whole {
    grid-column: 1 / -1;
    display: flex;
    gap: 8px;
    align-items: center;
    cursor: pointer;
  }
  .whole input {
    width: 16px;
    height: 16px;
    margin: 0;
    accent-color: var(--accent);
  }
</style>
