<script lang="ts">
  import { getShell } from '../lib/shell.svelte.ts';
  import Button from '../parts/button.svelte';
  import Empty from '../parts/empty.svelte';
  import Mark from '../parts/mark.svelte';
  import RichText from '../parts/rich-text.svelte';
  import { getLab } from './lab-state.svelte.ts';
  import { labWords } from './words.ts';

  const shell = getShell();
  const lab = getLab();
  const words = labWords.lab;
  const error = $derived(lab.subscriptionEnd?.error);
  /** Without an engine, the backend finds no lab, whether or not it exists. */
  const isExistenceUnknown = $derived(
    error?.code === 'input/unknown' && (shell.stores.engine?.state ?? 'ready') !== 'ready',
  );
  const title = $derived(
    isExistenceUnknown ? words.cannotLookFor(lab.name) : (error?.message ?? words.labIsGone(lab.name)),
  );
  const fix = $derived(isExistenceUnknown ? words.needsEngine : error?.fix);
  const goHome = (): void => shell.router.go({ page: 'home' });
</script>

<!--
  Reports that the open lab was destroyed or cannot be found. The notice appears above the lab's last view, or fills the
  page if no view was ever received.
-->
{#if lab.liveView !== null}
  <div class="end" role="alert">
    <Mark kind="danger" />
    <p class="grow"><b>{title}</b> <RichText text={fix ?? words.lastKnownValuesBelow} /></p>
    <Button small onclick={goHome}>{words.home}</Button>
  </div>
{:else}
  <main id="main" tabindex="-1" data-region="canvas">
    <div role="alert">
      <Empty {title} text={fix ?? words.hasNoResources}>
        {#snippet action()}<Button kind="primary" onclick={goHome}>{words.home}</Button>{/snippet}
      </Empty>
    </div>
  </main>
{/if}

<style>
  .end {
    display: flex;
    align-items: center;
    gap: 8px;
    padding: 8px 16px;
    background: var(--danger-soft);
    border-bottom: 1px solid var(--danger-line);
  }
  main {
    width: min(720px, 100% - 32px);
    margin: 48px auto;
    outline: none;
  }
</style>
