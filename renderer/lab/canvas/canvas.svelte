<script lang="ts">
  import { SvelteFlowProvider } from '@xyflow/svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { CanvasState, setCanvas } from './canvas-state.svelte.ts';
  import Flow from './flow.svelte';

  /** The Cluster view of the lab screen. It provides the canvas state and xyflow's context to flow.svelte. */
  interface Props {
    /** The height to which the canvas can shrink without moving a node. If omitted, the nodes use all of it. */
    minHeight?: number;
    onOpenShell: (node: string) => void;
    onMenu: (node: string, at: { x: number; y: number }) => void;
    /** The handler of the Add node button in the canvas's corner. If omitted, there is no such button. */
    onAddNode?: () => void;
  }
  let { minHeight = Infinity, onOpenShell, onMenu, onAddNode }: Props = $props();

  setCanvas(new CanvasState(getLab(), localStorage, () => minHeight));
</script>

<SvelteFlowProvider>
  <Flow {onOpenShell} onOpenMenu={onMenu} {onAddNode} />
</SvelteFlowProvider>
