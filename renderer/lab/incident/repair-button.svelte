<script lang="ts">
  import Button from '../../parts/button.svelte';
  import type { Repair } from '../actions/repair.ts';
  import { labWords } from '../words.ts';

  interface Props {
    repair: Repair;
    isPrimary?: boolean;
    small?: boolean;
  }
  let { repair, isPrimary = false, small = false }: Props = $props();

  /** Id of the repair that is running. The button can get another one meanwhile. */
  let busy = $state<string | null>(null);
  const { remedy } = $derived(repair);

  async function run(): Promise<void> {
    busy = repair.id;
    await repair.run();
    busy = null;
  }
</script>

<Button
  kind={isPrimary ? 'primary' : 'plain'}
  {small}
  title={repair.title}
  busy={busy === repair.id}
  onclick={() => void run()}
>
  {remedy.do === 'type' ? labWords.incident.typeOn(remedy.node) : repair.title}
</Button>
