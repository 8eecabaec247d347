<script lang="ts">
  import type { LinkOverviewLab } from '../../../shared/links/overview.ts';
  import { labWords } from '../words.ts';
  import Entry from './entry.svelte';
  import type { ScopeForm } from './link-form.ts';

  /** The fields for a fault's duration and network, shared by the link form and the partition dialog. */
  interface Props extends ScopeForm {
    networks: LinkOverviewLab['networks'];
  }
  let { networks, network = $bindable(), seconds = $bindable() }: Props = $props();

  const words = labWords.links.scope;
</script>

<Entry title={words.seconds}>
  <input autocomplete="off" spellcheck="false" placeholder={words.untilHealed} bind:value={seconds} />
</Entry>
{#if networks.length > 1}
  <Entry title={words.network}>
    <select bind:value={network}>
      <option value="">{words.allNetworks}</option>
      {#each networks as { role, title } (role)}<option value={role}>{title}</option>{/each}
    </select>
  </Entry>
{/if}
