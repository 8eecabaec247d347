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
    breakMenu: BreakState;
    onOpenShell: (node: string) => void;
    onRunCommand: (node: string, command: string) => void;
    onFinishDeploy: (from?: number) => void;
    /** How the lab was created: its follow-up actions, and the files that it was created from. */
    origin: LabOrigin;
    onOpenDocument: (name: string) => void;
  }
  let { tasks, actions, origin, breakMenu, onOpenShell, onRunCommand, onFinishDeploy, onOpenDocument }: Props =
    $props();

  const lab = getLab();
  const words = labWords.side;
  const view = $derived(lab.view);
  const pastTime = $derived(lab.pastViews.shownTime);
  const hasRecordedView = $derived(lab.pastViews.noViewReason === '');
  const node = $derived(view?.nodes.find((one) => one.name === lab.selectedNode));
  const database = $derived(view?.databases.find((one) => one.id === lab.selectedDatabaseId));
  const tunnel = $derived(view?.tunnels.find((one) => getTunnelKey(one) === lab.selectedLinkKey));
  const replicationLink = $derived(lab.replicationLinks.find(({ key }) => key === lab.selectedLinkKey));
  /** The selected object of the product, such as an instance. */
  const entity = $derived(
    lab.selectedEntityKey === null
      ? undefined
      : indexEntitiesByKey(view?.entities?.entities ?? []).get(lab.selectedEntityKey),
  );
</script>

<aside class="side" data-region="side" aria-label={node?.name ?? database?.title ?? words.lab}>
  {#if pastTime !== null}<p class="then">
      {hasRecordedView ? labWords.past.asItWasAt(pastTime) : labWords.past.notObservedAt(pastTime)}
    </p>{/if}
  {#if view === null}
    <p class="wait">{pastTime === null ? words.waiting : lab.pastViews.noViewReason}</p>
  {:else if lab.selectedObjectId !== null}
    <!-- An object of OVN's logical network, such as a switch. -->
    {#key lab.selectedObjectId}<ObjectPanel
        id={lab.selectedObjectId}
        {actions}
        {onRunCommand}
        onBreakNode={breakMenu.open}
      />{/key}
  {:else if node !== undefined}
    <SideNode {node} {tasks} {actions} {origin} {breakMenu} {onOpenShell} {onRunCommand} {onOpenDocument} />
  {:else if pastTime !== null && lab.selectedNode !== null}
    <p class="wait">{labWords.past.nodeDidNotExist(lab.selectedNode, pastTime)}</p>
  {:else if lab.selectedNodes.length > 1}
    <SideNodes {view} />
  {:else if database !== undefined}
    <SideDatabase {view} {database} />
  {:else if tunnel !== undefined}
    <SideLink {view} {tunnel} />
  {:else if replicationLink !== undefined}
    <SideReplication link={replicationLink} onTry={onRunCommand} />
  {:else if entity !== undefined && view.entities !== null}
    <SideEntity entities={view.entities} {entity} {onRunCommand} />
  {:else}
    <SideLab {view} {tasks} {origin} {onFinishDeploy} {onOpenDocument} />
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
