<script lang="ts">
  import type { NodeView } from '../../../shared/model/node.ts';
  import type { BreakState } from '../breaking/break-state.svelte.ts';
  import type { NodeTasks } from '../breaking/node-tasks.svelte.ts';
  import type { ActionTasks } from '../actions/action-tasks.svelte.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import BadLinks from '../links/bad-links.svelte';
  import type { LabOrigin } from '../lab-origin.svelte.ts';
  import { labWords } from '../words.ts';
  import Age from './age.svelte';
  import Documents from './documents.svelte';
  import Entities from './entities.svelte';
  import Facts from './facts.svelte';
  import {
    findIncidentParticiple,
    listContainerFacts,
    listMemberFacts,
    listReplicaRows,
    listServiceFacts,
  } from './node-facts.ts';
  import NodeEvidence from './node-evidence.svelte';
  import NodeHead from './node-head.svelte';
  import { listReplicaFacts } from './replica-facts.ts';
  import Replicas from './replicas.svelte';
  import ReplicationLinks from './replication-links.svelte';
  import Section from './section.svelte';
  import TryCommands from './try-commands.svelte';
  import NodeForecast from './node-forecast.svelte';
  import { isUplinkHost } from '../../../shared/model/workloads.ts';

  /**
   * The side panel for a selected node: its actions, links, replicas, evidence, services, membership, objects and
   * container, and commands to try in its shell.
   */
  interface Props {
    node: NodeView;
    tasks: NodeTasks;
    actions: ActionTasks;
    breakMenu: BreakState;
    onOpenShell: (node: string) => void;
    onRunCommand: (node: string, command: string) => void;
    /** How the lab was created, including the files that it was created from. */
    origin: LabOrigin;
    onOpenDocument: (name: string) => void;
  }
  let { node, tasks, actions, origin, breakMenu, onOpenShell, onRunCommand, onOpenDocument }: Props = $props();

  const lab = getLab();
  const words = labWords.node;
  const replicaRows = $derived(lab.view === null ? [] : listReplicaRows(lab.view, node.name));
  /**
   * The replica whose details are shown: that of the selected database, or else the first that exists. A row has the
   * kind `none` if the node has no replica of its database.
   */
  const selectedRow = $derived(
    replicaRows.find((row) => row.database.id === lab.selectedDatabaseId) ??
      replicaRows.find((row) => row.replica.kind !== 'none'),
  );
  /** The product's record of this node as a member, but only if it has facts or a message to show. */
  const member = $derived(
    lab.view?.members.find(
      ({ name, facts, message }) => name === node.name && (facts !== undefined || message !== undefined),
    ),
  );
  const services = $derived(lab.view === null ? [] : listServiceFacts(lab.view, node, replicaRows));
  const recipeCommands = $derived(
    node.auxiliary === undefined ? lab.recipe?.console : lab.recipe?.auxiliaryConsole?.[node.auxiliary],
  );
  const containerFacts = $derived(listContainerFacts(lab.name, node));
  const canRunCommands = $derived(node.state === 'running' && lab.pastViews.shownTime === null);
  // A node with an older image lacks these two programs.
  const isAvailable = (command: string) => node.hasOlderImage !== true || !/\b(?:systemctl|journalctl)\b/.test(command);
  const suggestedCommands = $derived(canRunCommands ? (recipeCommands ?? []).filter(isAvailable) : []);
  const nodeDocuments = $derived(origin.documents.filter((one) => one.node === node.name));
  // Set if the replica has become unresponsive. Its facts then come from its last response, and this note says when
  // that was.
  const lastResponseNote = $derived(
    selectedRow === undefined || selectedRow.replica.answers || selectedRow.replica.observedAt === null
      ? null
      : labWords.past.asOfTime(selectedRow.replica.observedAt, findIncidentParticiple(lab.cards.get(node.name))),
  );
</script>

<NodeHead {node} {tasks} {actions} breakState={breakMenu} {onOpenShell} />

<BadLinks node={node.name} />

{#if lab.view?.workloads !== undefined && node.state === 'running' && node.outside !== true}
  <NodeForecast view={lab.view} node={node.name} />
{/if}

{#if replicaRows.length > 0}
  <Section title={words.replicas}>
    <Replicas node={node.name} rows={replicaRows} selectedDatabaseId={selectedRow?.database.id} />
  </Section>
{/if}

<NodeEvidence node={node.name} />

<ReplicationLinks node={node.name} />

{#if selectedRow !== undefined}
  <Section title={words.databaseOnNode(selectedRow.database.short, node.name)} isStale={lastResponseNote !== null}>
    {#snippet note()}{#if lastResponseNote !== null}{lastResponseNote}{:else}<Age
          observedAt={selectedRow.replica.observedAt}
        />{/if}{/snippet}
    {#if selectedRow.replica.kind === 'none'}
      <p class="sub">{words.noReplica(node.name)}</p>
    {:else if selectedRow.replica.observedAt === null && !selectedRow.replica.answers}
      <p class="sub">{(selectedRow.replica.asking ? words.awaitingResponse : words.noResponseYet)(node.name)}</p>
    {:else}
      {#if lastResponseNote !== null}<p class="sub after">{labWords.past.lastKnownValues}</p>{/if}
      {@const facts = listReplicaFacts(selectedRow.replica, selectedRow.database)}
      <Facts facts={facts.main} collapsedFacts={facts.collapsed} />
    {/if}
  </Section>
{/if}

{#if services.length > 0}
  <Section title={words.services}><Facts facts={services} /></Section>
{/if}

{#if member !== undefined}
  {@const isMemberStale = !member.answers && member.observedAt !== null}
  <Section
    title={words.memberTitle}
    note={isMemberStale ? labWords.past.asOfTime(member.observedAt ?? 0, null) : member.source}
    isStale={isMemberStale}
  >
    <Facts facts={listMemberFacts(member)} />
  </Section>
{/if}

<!--
  Entities are the product's objects. An auxiliary node, such as a load balancer, lists its backends instead of its own
  objects. The uplink's host has neither.
-->
{#if lab.view?.entities && node.auxiliary !== undefined && !isUplinkHost(node)}<Entities
    inventory={lab.view.entities}
    kind="backend"
  />
{:else if lab.view?.entities}<Entities inventory={lab.view.entities} node={node.name} />{/if}

{#if nodeDocuments.length > 0}<Documents
    title={labWords.creation.nodeFilesTitle}
    documents={nodeDocuments}
    onOpen={onOpenDocument}
  />{/if}

<Section title={words.container}>
  <Facts facts={containerFacts.main} collapsedFacts={containerFacts.collapsed} />
</Section>

{#if suggestedCommands.length > 0}
  <TryCommands node={node.name} commands={suggestedCommands} onTry={onRunCommand} />{/if}

<style>
  .after {
    margin-bottom: 6px;
    font: var(--regular) var(--t-12) var(--sans);
  }
</style>
