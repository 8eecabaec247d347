<script lang="ts">
  import { canFormSecondCluster, listStaleServers } from '../../../shared/verdict/stale-membership.ts';
  import type { LabView } from '../../../shared/model/lab.ts';
  import { isChangedByOtherProcess } from '../../../shared/verdict/other-process.ts';
  import { isClusterUnformed } from '../../lib/members.ts';
  import Button from '../../parts/button.svelte';
  import Failure from '../../parts/failure.svelte';
  import type { NodeTasks } from '../breaking/node-tasks.svelte.ts';
  import { logicalWords } from '../canvas/logical/words.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import BadLinks from '../links/bad-links.svelte';
  import type { LabOrigin } from '../lab-origin.svelte.ts';
  import { labWords } from '../words.ts';
  import Connections from './connections.svelte';
  import Documents from './documents.svelte';
  import FollowUps from './follow-ups.svelte';
  import Facts, { type Fact } from './facts.svelte';
  import Entities from './entities.svelte';
  import Members from './members.svelte';
  import PanelHead from './panel-head.svelte';
  import RecipeVersion from './recipe-version.svelte';
  import ReplicationLinks from './replication-links.svelte';
  import Rows from './rows.svelte';
  import Section from './section.svelte';
  import Settings from './settings.svelte';
  import Tunnels from './tunnels.svelte';
  import Unformed from './unformed.svelte';

  /**
   * The side panel for the lab as a whole: its state, faulty links, members, replication, objects, networks, files and
   * settings. It also offers to finish an incomplete deploy.
   */
  interface Props {
    view: LabView;
    tasks: NodeTasks;
    /** Finishes an incomplete deploy. Follow-ups are numbered from 1. */
    onFinishDeploy: (firstFollowUpNumber?: number) => void;
    /** How the lab was created: its follow-ups, and the files that it was created from. */
    origin: LabOrigin;
    onOpenDocument: (name: string) => void;
  }
  let { view, tasks, origin, onFinishDeploy, onOpenDocument }: Props = $props();

  const lab = getLab();
  const words = labWords.lab;
  const isLive = $derived(lab.pastViews.shownTime === null);
  /** Whether the lab can be changed now: no run is in progress here or in another process, and the view is live. */
  const canChangeLab = $derived(view.runId === null && !isChangedByOtherProcess(view) && isLive);
  const canRemoveMembers = $derived(lab.recipe?.canResize === true && canChangeLab);
  /**
   * Whether the panel's head offers to finish the deploy. If a follow-up was interrupted, the user must choose where to
   * continue (`needsUserChoice`), which the list of follow-ups offers instead.
   */
  const offersFinish = $derived(
    view.state === 'incomplete' &&
      canChangeLab &&
      !origin.needsUserChoice &&
      !listStaleServers(view).some(canFormSecondCluster),
  );
  /** Shown if the product lists no members. A card's `condition` says what happened to its node, e.g. `killed`. */
  const nodeRows = $derived(
    [...lab.cards.values()].map(({ name, address, condition }) => ({
      key: name,
      title: name,
      code: address,
      note: condition?.label ?? words.running,
    })),
  );
  const networkFacts = $derived(
    view.networks.map((network): Fact => ({ name: network.title, value: network.subnet, dimmedNote: network.name })),
  );
  const chassisFacts = $derived(
    view.logical.chassis.map((chassis): Fact => ({
      name: chassis.hostname === '' ? chassis.name : chassis.hostname,
      value: chassis.encapIp,
      dimmedNote: chassis.encapType,
    })),
  );
</script>

<PanelHead
  title={view.name}
  note={isClusterUnformed(view) ? words.unformed : words.state[view.state]}
  onClose={() => lab.setLabSelected(false)}
>
  {#if offersFinish}
    <div class="actions"><Button kind="primary" small onclick={() => onFinishDeploy()}>{words.finish}</Button></div>
  {/if}
  {#if lab.recipeNotes.problem !== undefined}
    <div class="actions"><Failure error={{ message: lab.recipeNotes.problem }} /></div>
  {/if}
</PanelHead>

<BadLinks />
{#if isClusterUnformed(view)}<Unformed />{/if}
{#if isLive}<FollowUps {origin} onContinue={canChangeLab ? onFinishDeploy : null} />{/if}

{#if view.members.length > 0}
  <Section title={words.members} note={view.members[0]?.source ?? ''}>
    <Members
      members={view.members}
      nodes={view.nodes}
      onRemove={canRemoveMembers ? (member) => tasks.removeMember(member) : null}
    />
  </Section>
{:else}
  <Section title={words.nodes}>
    <Rows rows={nodeRows} onSelect={(name) => lab.selectNode(name)} />
  </Section>
{/if}

<ReplicationLinks />

{#if view.entities !== null && !isClusterUnformed(view)}<Entities inventory={view.entities} />{/if}

{#if lab.recipe?.version !== undefined}<RecipeVersion version={lab.recipe.version} />{/if}

<Connections connections={view.connections ?? []} />

<Section title={words.networks} note={String(view.networks.length)} startsCollapsed>
  <Facts facts={networkFacts} />
</Section>

{#if view.tunnels.length > 0}<Tunnels tunnels={view.tunnels} />{/if}

{#if chassisFacts.length > 0}
  <Section title={words.chassis} note={logicalWords.chassisSource} startsCollapsed>
    <Facts facts={chassisFacts} />
  </Section>
{/if}

{#if origin.documents.length > 0}
  <Documents title={lab.recipe?.documents?.title ?? ''} documents={origin.documents} onOpen={onOpenDocument} />
{/if}

<Settings {view} {origin} />

<style>
  .actions {
    margin-top: 8px;
  }
</style>
