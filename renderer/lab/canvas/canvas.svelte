<script lang="ts">
  import { SvelteFlowProvider } from '@xyflow/svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { CanvasState, setCanvas } from './canvas-state.svelte.ts';
  import Flow from './flow.svelte';

  interface Props {
    onOpenShell: (node: string) => void;
    onMenu: (node: string, at: { x: number; y: number }) => void;
    /** Without it, the corner has no button for that. */
    onAddNode?: () => void;
  }
  let { onOpenShell, onMenu, onAddNode }: Props = $props();

  setCanvas(new CanvasState(getLab(), localStorage));
</script>

<SvelteFlowProvider>
  <Flow {onOpenShell} {onMenu} {onAddNode} />
</SvelteFlowProvider>
