<script lang="ts">
  import Button from '../../parts/button.svelte';
  import type { RepairOption } from '../actions/repair.ts';
  import { labWords } from '../words.ts';

  /** A button in the incident card that runs a repair, and shows progress while it runs. */
  interface Props {
    repair: RepairOption;
    isPrimary?: boolean;
    small?: boolean;
  }
  let { repair, isPrimary = false, small = false }: Props = $props();

  /** The id of the running repair. The `repair` prop can change meanwhile, and the new one must not appear busy. */
  let runningId = $state<string | null>(null);
  const { remedy } = $derived(repair);
  /** A remedy of the kind `type` is a command to type in a node's terminal. */
  const label = $derived(remedy.do === 'type' ? labWords.incident.typeCommandOn(remedy.node) : repair.title);

  async function run(): Promise<void> {
    runningId = repair.id;
    await repair.run();
    runningId = null;
  }
</script>

<Button
  kind={isPrimary ? 'primary' : 'plain'}
  {small}
  title={repair.title}
  busy={runningId === repair.id}
  onclick={() => void run()}
>
  {label}
</Button>
