<script lang="ts">
  import RefreshCw from '@lucide/svelte/icons/refresh-cw';
  import type { EngineHealth } from '../../shared/model/engine.ts';
  import { getEngineDisplayName, describeEngineProblem } from '../lib/engine-text.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import CommandLine from '../parts/command-line.svelte';
  import Notice from '../parts/notice.svelte';

  /**
   * The error on the home page when no container engine is usable: the reason, what was tried, the command that fixes
   * it, and a button to check again.
   */
  interface Props {
    /** The health of the engine, which is not ready. */
    health: EngineHealth;
  }
  let { health }: Props = $props();
  const shell = getShell();
  let isChecking = $state(false);

  const title = $derived.by(() => {
    switch (health.state) {
      case 'denied':
        return words.home.engineTitle.denied(getEngineDisplayName(health));
      case 'stopped':
        return words.home.engineTitle.stopped(getEngineDisplayName(health));
      default:
        return words.home.engineTitle.missing;
    }
  });

  const problem = $derived(describeEngineProblem(health, title));

  async function checkAgain(): Promise<void> {
    isChecking = true;
    await shell.awaitOrShowError(shell.stores.recheckEngine());
    isChecking = false;
  }
</script>

<Notice kind="danger" {title} text={problem.text}>
  {#if problem.tried.length > 0}
    <p class="t12 sub">{words.engine.alsoTried}</p>
    <ul>
      {#each problem.tried as attempt (attempt)}<li><code>{attempt}</code></li>{/each}
    </ul>
  {/if}
  {#if health.fix}<div class="fix"><CommandLine command={health.fix} /></div>{/if}
  {#snippet actions()}
    <Button kind="primary" icon={RefreshCw} busy={isChecking} onclick={() => void checkAgain()}>
      {words.common.checkAgain}
    </Button>
    <span class="sub t12">{words.engine.checksAutomatically}</span>
  {/snippet}
</Notice>

<style>
  ul {
    margin: 2px 0 0;
  }
  li code {
    color: var(--ink-2);
    overflow-wrap: anywhere;
  }
  p {
    margin-top: 6px;
  }
  .fix {
    max-width: 560px;
    margin-top: 8px;
  }
</style>
