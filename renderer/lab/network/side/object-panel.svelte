<script lang="ts">
  import List from '@lucide/svelte/icons/list';
  import Zap from '@lucide/svelte/icons/zap';
  import { getRowTitle } from '../../../../shared/network/network.ts';
  import Button from '../../../parts/button.svelte';
  import type { ActionTasks } from '../../actions/action-tasks.svelte.ts';
  import { getLab } from '../../lab-state.svelte.ts';
  import Facts from '../../side/facts.svelte';
  import PanelHead from '../../side/panel-head.svelte';
  import Section from '../../side/section.svelte';
  import TryCommands from '../../side/try-commands.svelte';
  import { listInspectCommands, getNbctlReference } from '../commands.ts';
  import { getNetwork } from '../network-state.svelte.ts';
  import { getNorthboundRow } from '../objects.ts';
  import { networkWords } from '../words.ts';
  import { listNetworkObjectFacts, listRelatedObjects } from './facts.ts';
  import FlowsDialog from './flows-dialog.svelte';
  import Table from './table.svelte';
  import { buildNetworkTables } from './tables.ts';

  /**
   * The side panel for the switch, router or port that is selected in the Network view: its actions, its properties,
   * its tables (such as routes and ACLs), and the commands that print them.
   */
  interface Props {
    /** The id of the switch, router or port. Another object needs a new instance of this component. */
    id: string;
    actions: ActionTasks;
    onRunCommand: (node: string, command: string) => void;
    onBreakNode: (node: string) => void;
  }
  let { id, actions, onRunCommand, onBreakNode }: Props = $props();

  const lab = getLab();
  const network = getNetwork();
  const words = networkWords.sidePanel;
  let showsFlows = $state(false);

  const shownNetwork = $derived(network.shown);
  /** For a port, `owner` is the switch or router that has it. Otherwise `owner` is the object itself. */
  const object = $derived(shownNetwork?.objects.get(id));
  const isLive = $derived(lab.pastViews.shownTime === null);
  /** The path of the traced packet, by which the tables highlight the rows that it matched. */
  const traceHops = $derived(isLive ? (network.trace.upToDateTrace?.hops ?? []) : []);
  const addWorkloadAction = $derived(lab.recipe?.actions.find((action) => action.id === 'add-workload'));
  /** The nodes on which the object's gateways are active. Breaking one of them makes a gateway fail over. */
  const gatewayNodes = $derived.by(() => {
    if (object?.kind !== 'router') return [];
    const routerPorts = object.port === null ? object.owner.ports : [object.port];
    const activeChassis = routerPorts.map(({ activeOn }) => activeOn);
    const runningChassis = activeChassis.filter((chassis) => chassis?.runs === true);
    return [...new Set(runningChassis.flatMap((chassis) => chassis?.node ?? []))];
  });
  /** The node on which to run the commands. Any member that can reach OVN's databases will do. */
  const commandNode = $derived(
    lab.liveView?.nodes.find(({ state, auxiliary, cut }) => state === 'running' && auxiliary === undefined && !cut)
      ?.name,
  );
</script>

{#if shownNetwork === null || object === undefined}
  <PanelHead
    title={shownNetwork === null ? networkWords.view.unknownNetworkTitle : words.objectGoneTitle}
    onClose={() => lab.deselect()}
  >
    {#if shownNetwork !== null}<p class="sub">
        {lab.pastViews.shownTime === null ? words.objectGone : words.objectAbsentAt(lab.pastViews.shownTime)}
      </p>{/if}
  </PanelHead>
{:else}
  {@const { kind, port } = object}
  {@const isPort = port !== null}
  {@const name = getRowTitle(getNorthboundRow(object))}
  {@const kindLabel = networkWords.kinds[isPort ? (`${kind}Port` as const) : kind]}
  <PanelHead
    title={name}
    note={shownNetwork.northbound.answers ? kindLabel : `${kindLabel} · ${words.lastKnown}`}
    onClose={() => lab.deselect()}
  >
    {#if isLive}
      <div class="buttons">
        {#if !isPort}
          <Button small icon={List} onclick={() => (showsFlows = true)}>{words.flows}</Button>
          {#if kind === 'switch' && addWorkloadAction !== undefined}
            <Button
              small
              onclick={() =>
                actions.openDialog(addWorkloadAction, null, { switch: getNbctlReference(shownNetwork, object) })}
            >
              {words.addWorkload}
            </Button>
          {/if}
        {/if}
        {#each [['from', words.traceFrom], ['to', words.traceTo]] as const as [end, title] (end)}
          <!-- Offer the button only if this object can be that end of a trace. -->
          {#if network.trace.endpoints[end].some((group) => group.ports.some((endpoint) => endpoint.id === id))}
            <Button
              small
              onclick={() => {
                network.trace[end] = getNorthboundRow(object).name;
                network.openTrace();
              }}
            >
              {title}
            </Button>
          {/if}
        {/each}
        {#each gatewayNodes as gatewayNode (gatewayNode)}
          <Button small icon={Zap} onclick={() => onBreakNode(gatewayNode)}>{words.breakNode(gatewayNode)}</Button>
        {/each}
      </div>
    {/if}
  </PanelHead>
  {#snippet details()}
    <Section title={words.details}>
      {#each listRelatedObjects(shownNetwork, object) as relatedObject (relatedObject.id)}
        <p class="link">
          <span class="dim">{relatedObject.role}</span><button onclick={() => network.select(relatedObject.id)}>
            {relatedObject.name}
          </button>
        </p>
      {/each}
      <Facts facts={listNetworkObjectFacts(shownNetwork, object)} />
    </Section>
  {/snippet}
  <!-- A port has its details first. A switch or router has them last, after its tables. -->
  {#if isPort}{@render details()}{/if}
  {#each buildNetworkTables(shownNetwork, object) as table, index (`${index} ${table.title} ${table.note}`)}<Table
      {table}
      {traceHops}
    />{/each}
  {#if isLive && commandNode !== undefined}
    <TryCommands
      node={commandNode}
      commands={listInspectCommands(shownNetwork, object, lab.recipe)}
      onTry={onRunCommand}
    />
  {/if}
  {#if !isPort}{@render details()}{/if}
  {#if showsFlows}<FlowsDialog {id} {name} onClose={() => (showsFlows = false)} />{/if}
{/if}

<style>
  .buttons {
    display: flex;
    flex-wrap: wrap;
    gap: 6px;
    margin-top: 8px;
  }
  .buttons:not(:has(:global(button))) {
    display: none;
  }
  .link {
    display: grid;
    grid-template-columns: 96px minmax(0, 1fr);
    gap: 8px;
    align-items: baseline;
    font-size: 12px;
  }
  .link button {
    min-height: 24px;
    padding: 0;
    border: 0;
    background: none;
    color: var(--accent);
    font-size: 12px;
    text-align: left;
    text-decoration: underline;
    overflow-wrap: anywhere;
    cursor: pointer;
  }
</style>
