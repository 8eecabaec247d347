<script lang="ts">
  import { buildEngineStatus } from '../lib/engine-text.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Dialog from '../parts/dialog.svelte';
  import { license, version } from '../../package.json';

  /** The About dialog: Quorate's version and licence, the container engine, and third-party credits. */
  interface Props {
    onClose: () => void;
  }
  let { onClose }: Props = $props();
  const shell = getShell();
  const engineStatus = $derived(buildEngineStatus(shell.stores.engine));
</script>

<Dialog open title={words.about.title} lead={words.about.lead} {onClose}>
  <p class="sub">{words.about.observationNote}</p>
  <p class="sub">{words.about.privacyNote}</p>
  <dl>
    <dt>{words.about.version}</dt>
    <dd>{version}</dd>
    <dt>{words.about.licence}</dt>
    <dd>{license}</dd>
    <dt>{words.about.engine}</dt>
    <dd>{engineStatus.title}{engineStatus.capacity ? ` · ${engineStatus.capacity}` : ''}</dd>
    <dt>{words.about.canvas}</dt>
    <dd>{words.about.canvasLibrary}</dd>
    <dt>{words.about.layout}</dt>
    <dd>{words.about.layoutLibrary}</dd>
    <dt>{words.about.fonts}</dt>
    <dd>{words.about.fontNames}</dd>
  </dl>
  {#snippet actions()}<Button onclick={onClose}>{words.common.close}</Button>{/snippet}
</Dialog>

<style>
  p + p {
    margin-top: 4px;
  }
  dl {
    display: grid;
    grid-template-columns: 132px minmax(0, 1fr);
    gap: 4px 12px;
    margin-top: 12px;
    font: var(--regular) var(--t-12) var(--sans);
  }
  dt {
    color: var(--ink-3);
  }
</style>
