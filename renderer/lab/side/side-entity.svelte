<script lang="ts">
  import type { EntitiesView, EntityView } from '../../../shared/model/entity.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import Age from './age.svelte';
  import Facts from './facts.svelte';
  import PanelHead from './panel-head.svelte';
  import Rows from './rows.svelte';
  import Section from './section.svelte';
  import TryCommands from './try-commands.svelte';

  /**
   * The side panel for a selected entity, i.e. an object of the product such as an instance: its details, its nodes,
   * and a command that inspects it.
   */
  interface Props {
    entities: EntitiesView;
    entity: EntityView;
    onRunCommand: (node: string, command: string) => void;
  }
  let { entities, entity, onRunCommand }: Props = $props();

  const lab = getLab();
  const words = labWords.entities;
  const isShowingPresent = $derived(lab.pastViews.shownTime === null);
  /** Says when the entities were last observed. Null while they are current. */
  const staleNote = $derived(
    entities.answers || entities.observedAt === null ? null : labWords.past.asOfTime(entities.observedAt, null),
  );
  const isStale = $derived(staleNote !== null);
  const facts = $derived([
    ...(entity.state === null ? [] : [{ name: labWords.side.state, value: entity.state, plain: true }]),
    ...entity.facts.map(({ label, value }) => ({ name: label, value, plain: true })),
  ]);
  /**
   * The entity's nodes. A node's fault is shown instead of the entity's state there, because the product may still list
   * an entity on a node that is down.
   */
  const nodeRows = $derived(
    entity.on.map(({ node, state }) => {
      const incident = lab.cards.get(node)?.condition;
      const unresponsiveNote = lab.cards.get(node)?.state === 'silent' ? labWords.side.unknown : undefined;
      return { key: node, title: node, note: unresponsiveNote ?? incident?.label ?? state ?? '' };
    }),
  );
  /** The node on which to type the command: a running one, preferably one that has the entity. */
  const commandNode = $derived(
    [...entity.on.map((location) => location.node), ...lab.cards.keys()].find(
      (name) => lab.cards.get(name)?.state === 'running',
    ),
  );
</script>

<PanelHead title={entity.name} note={entity.kind} onClose={() => lab.deselect()} />
<Section title={words.details} {isStale}>
  {#snippet note()}
    {#if isStale}{staleNote}{:else}{entities.source}<Age
        observedAt={entities.observedAt}
        hasLeadingSeparator
        overdueAfterMs={60_000}
      />{/if}
  {/snippet}
  <Facts {facts} />
</Section>
<Section title={labWords.side.nodes} {isStale}>
  <Rows rows={nodeRows} onSelect={(name) => lab.selectNode(name)} />
  {#if nodeRows.length === 0}<p class="sub">{words.onNoNode}</p>{/if}
</Section>
{#if entity.command !== undefined && commandNode !== undefined && isShowingPresent}
  <TryCommands node={commandNode} commands={[entity.command]} onTry={onRunCommand} />
{/if}
