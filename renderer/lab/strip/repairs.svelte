<script lang="ts">
  import type { Verdict } from '../../../shared/verdict/judged.ts';
  import Button from '../../parts/button.svelte';
  import type { Repair } from '../actions/repair.ts';
  import { labWords } from '../words.ts';

  interface Props {
    /** One or two, the best first. */
    repairs: readonly Pick<Repair, 'id' | 'title' | 'run' | 'isRisky'>[];
    ground: Verdict['ground'];
    /** Several databases leave no room for two buttons side by side. */
    stacked: boolean;
    /** In a small window, there is no room for a long title either. */
    narrow: boolean;
  }
  let { repairs, ground, stacked, narrow }: Props = $props();

  let busy = $state<string | null>(null);

  async function run(repair: Props['repairs'][number]): Promise<void> {
    busy = repair.id;
    await repair.run();
    busy = null;
  }
</script>

<div class="repairs {ground}" class:stacked class:narrow role="group" aria-label={labWords.strip.repairs}>
  {#each repairs as repair, index (repair.id)}
    <Button
      kind={index === 0 && repair.isRisky !== true ? 'primary' : 'plain'}
      small={stacked && repairs.length > 1}
      title={repair.title}
      busy={busy === repair.id}
      onclick={() => void run(repair)}><span>{repair.title}</span></Button
    >
  {/each}
</div>

<style>
  .repairs {
    display: flex;
    align-items: center;
    gap: 8px;
    padding: 4px 16px 4px 8px;
  }
  .stacked {
    flex-direction: column;
    align-items: stretch;
    justify-content: center;
    gap: 4px;
  }
  .warn {
    background: var(--warn-soft);
  }
  .danger {
    background: var(--danger-soft);
  }
  span {
    display: block;
    max-width: 260px;
    overflow: hidden;
    text-overflow: ellipsis;
  }
  @media (max-width: 1200px) {
    .repairs {
      padding: 4px 8px;
    }
    .stacked span {
      max-width: 220px;
    }
    .narrow span {
      max-width: 170px;
    }
  }
</style>
