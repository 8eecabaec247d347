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

  /** The button keeps the label of a running repair, because `repair` changes as its nodes come back one by one. */
  let runningRepair = $state.raw<RepairOption | null>(null);
  const { remedy, title } = $derived(runningRepair ?? repair);
  /** A remedy of the kind `type` is a command to type in a node's terminal. */
  const label = $derived(remedy.do === 'type' ? labWords.incident.typeCommandOn(remedy.node) : title);

  async function run(): Promise<void> {
    runningRepair = repair;
    await repair.run();
    runningRepair = null;
  }
</script>

<Button kind={isPrimary ? 'primary' : 'plain'} {small} {title} busy={runningRepair !== null} onclick={() => void run()}>
  {label}
</Button>
