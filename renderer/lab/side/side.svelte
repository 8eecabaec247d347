<script lang="ts">
  import type { BreakState } from '../breaking/break-state.svelte.ts';
  import type { NodeTasks } from '../breaking/node-tasks.svelte.ts';
  import { indexEntitiesByKey } from '../canvas/entities.ts';
  import { getTunnelKey } from '../canvas/wires.ts';
  import type { ActionTasks } from '../actions/action-tasks.svelte.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import type { LabOrigin } from '../lab-origin.svelte.ts';
  import ObjectPanel from '../network/side/object-panel.svelte';
  import { labWords } from '../words.ts';
  import SideDatabase from './side-database.svelte';
  import SideEntity from './side-entity.svelte';
  import SideLab from './side-lab.svelte';
  import SideLink from './side-link.svelte';
  import SideNode from './side-node.svelte';
  import SideNodes from './side-nodes.svelte';
  import SideReplication from './side-replication.svelte';

  /**
   * The side panel at the right of the canvas. It shows the details of whatever is selected, or else of the lab as a
   * whole.
   */
  interface Props {
    tasks: NodeTasks;
    actions: ActionTasks;
    breaks: BreakState;
    onOpenShell: (node: string) => void;
    onTry: (node: string, command: string) => void;
    onFinish: (from?: number) => void;
    /** How the lab was created: its follow-up actions, and the files that it was created from. */
    made: LabOrigin;
    onDocument: (name: string) => void;
  }
  let { tasks, actions, made, breaks, onOpenShell, onTry, onFinish, onDocument }: Props = $props();

  const lab = getLab();
  const words = labWords.side;
  const view = $derived(lab.view);
  const pastAt = $derived(lab.past.shownTime);
  // The selected things. `lab.link` is the key of either a tunnel or a replication link. `lab.object` is part of OVN's
  // logical network, and `lab.entity` is an object of the product, such as an instance.
  const node = $derived(view?.nodes.find((one) => one.name === lab.node));
  const database = $derived(view?.databases.find((one) => one.id === lab.database));
  const tunnel = $derived(view?.tunnels.find((one) => getTunnelKey(one) === lab.link));
  const replication = $derived(lab.links.find(({ key }) => key === lab.link));
  const entity = $derived(
    lab.selectedEntityKey === null
      ? undefined
      : indexEntitiesByKey(view?.entities?.entities ?? []).get(lab.selectedEntityKey),
  );
</script>

<aside class="side" data-region="side" aria-label={node?.name ?? database?.title ?? words.lab}>
  {#if pastAt !== null}<p class="then">
      {(lab.past.noViewReason === '' ? labWords.past.asItWas : labWords.past.unseen)(pastAt)}
    </p>{/if}
  {#if view === null}
    <p class="wait">{pastAt === null ? words.waiting : lab.past.noViewReason}</p>
  {:else if lab.selectedObjectId !== null}
    {#key lab.selectedObjectId}<ObjectPanel id={lab.selectedObjectId} {actions} {onTry} onBreak={breaks.open} />{/key}
  {:else if node !== undefined}
    <SideNode {node} {tasks} {actions} {made} {breaks} {onOpenShell} {onTry} {onDocument} />
  {:else if pastAt !== null && lab.node !== null}
    <p class="wait">{labWords.past.notThere(lab.node, pastAt)}</p>
  {:else if lab.nodes.length > 1}
    <SideNodes {view} />
  {:else if database !== undefined}
    <SideDatabase {view} {database} />
  {:else if tunnel !== undefined}
    <SideLink {view} link={tunnel} />
  {:else if replication !== undefined}
    <SideReplication link={replication} {onTry} />
  {:else if entity !== undefined && view.entities !== null}
    <SideEntity entities={view.entities} {entity} {onTry} />
  {:else}
    <SideLab {view} {tasks} {made} {onFinish} {onDocument} />
  {/if}
</aside>

<style>
  .side {
    display: flex;
    flex-direction: column;
    min-height: 0;
    min-width: 0;
    overflow-y: auto;
    scrollbar-width: thin;
    background: var(--surface);
  }
  .side > :global(*) {
    flex: none;
  }
  .then {
    position: sticky;
    top: 0;
    z-index: 1;
    padding: 6px 16px;
    border-bottom: 1px solid var(--accent);
    background: var(--accent-soft);
    font-weight: var(--strong);
  }
  .wait {
    padding: 16px;
    color: var(--ink-2);
  }
  @media (max-width: 1200px) {
    .then {
      padding: 6px 12px;
    }
  }
</style>
