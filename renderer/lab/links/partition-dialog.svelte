<script lang="ts">
  import { untrack } from 'svelte';
  import { toWireError } from '../../../shared/errors.ts';
  import { planPartition, type PlannedPartition } from '../../../shared/links/partition.ts';
  import type { LabView } from '../../../shared/model/lab.ts';
  import type { Partition } from '../../../shared/model/link.ts';
  import { forecastLinkFaults } from '../../../shared/verdict/link-forecast.ts';
  import { InlineFailure } from '../../lib/inline-failure.svelte.ts';
  import { words as pageWords } from '../../lib/words.ts';
  import Button from '../../parts/button.svelte';
  import Choice from '../../parts/choice.svelte';
  import Dialog from '../../parts/dialog.svelte';
  import Failure from '../../parts/failure.svelte';
  import RichText from '../../parts/rich-text.svelte';
  import { describeLeadership, listDatabaseLeaders } from '../breaking/forecast.ts';
  import { labWords } from '../words.ts';
  import { buildPartitionCallInput, formatPartitionCommand } from './commands.ts';
  import Entry from './entry.svelte';
  import { parseScopeForm, findScopeError, type ScopeForm } from './link-form.ts';
  import { getLinks } from './link-tasks.svelte.ts';
  import Preview from './preview.svelte';
  import Progress from './progress.svelte';
  import ScopeFields from './scope-fields.svelte';
  import SidePicker from './side-picker.svelte';
  import { renumberSides } from './sides.ts';

  /**
   * The dialog that partitions a lab's network. The user chooses a shape, and sees a forecast and the commands before
   * applying the partition.
   * With the shape `groups`, the user assigns each node or zone to a side. The shapes `isolate`, `bridge` and
   * `one-way` are built around one chosen node, and `ring` needs no further input.
   */
  interface Props {
    view: LabView;
    /**
     * The partition with which the dialog opens. With the shape `groups`, only its first group counts: all other
     * members go on the other side.
     */
    initialPartition: Partition;
  }
  let { view, initialPartition }: Props = $props();

  const links = getLinks();
  const words = labWords.links.partition;
  const shapes = Object.keys(words.shapes) as Partition['shape'][];
  const failure = new InlineFailure();
  const members = $derived(view.nodes.filter(({ auxiliary }) => auxiliary === undefined).map(({ name }) => name));

  const initialForm = untrack(() => {
    // The default node is the current leader. It is fixed by name, so that the applied partition matches the forecast
    // even if another node leads by then.
    const presetNode = 'node' in initialPartition ? initialPartition.node : undefined;
    const node = presetNode ?? listDatabaseLeaders(view)[0]?.node ?? members[0] ?? '';
    const [presetGroup = []] = initialPartition.shape === 'groups' ? initialPartition.groups : [];
    const firstGroup = presetGroup.length > 0 ? presetGroup : [node];
    const names = view.nodes.map(({ name }) => name);
    const sides = [...members, ...firstGroup].map((name) => [name, firstGroup.includes(name) ? 0 : 1] as const);
    return { shape: initialPartition.shape, node, sides: renumberSides(names, Object.fromEntries(sides)) };
  });
  let shape = $state(initialForm.shape);
  let node = $state(initialForm.node);
  let sideByNode = $state(initialForm.sides);
  const scopeForm = $state<ScopeForm>({ network: '', seconds: '' });
  const scope = $derived(parseScopeForm(scopeForm));
  let cancelButton = $state<HTMLButtonElement | null>(null);

  /** Builds a partition of this shape from the node and the sides that are chosen in the form. */
  function buildPartition(partitionShape: Partition['shape']): Partition {
    if (partitionShape !== 'groups')
      return partitionShape === 'ring' ? { shape: partitionShape } : { shape: partitionShape, node };
    const nodeNames = view.nodes.map(({ name }) => name);
    // There are at most as many sides as nodes, so the indices of `nodeNames` serve as the numbers of the sides.
    const groups = nodeNames.map((_name, side) => nodeNames.filter((name) => sideByNode[name] === side));
    return { shape: partitionShape, groups: groups.filter((group) => group.length > 0) };
  }

  /** Plans a partition's cuts, or returns the reason why it is impossible. */
  function planOrExplain(partition: Partition): PlannedPartition | string {
    if (partition.shape === 'groups' && partition.groups.length < 2) return words.needsTwoSides;
    try {
      return planPartition(view, partition);
    } catch (thrown) {
      return toWireError(thrown).message;
    }
  }

  /** Returns the sentences that predict the effect of the planned cuts on the chosen network. */
  function getForecast({ links: cuts }: PlannedPartition): readonly string[] {
    const { network } = scope;
    const cutsAllNetworks = network === '';
    return forecastLinkFaults(view, cutsAllNetworks ? cuts : cuts.map((cut) => ({ ...cut, network })), 'partition');
  }

  const partition = $derived(buildPartition(shape));
  /** The planned cuts, or a string with the reason why the partition cannot be applied. */
  const planOrError = $derived(findScopeError(scopeForm) ?? planOrExplain(partition));
  const close = () => (links.dialogPartition = null);

  async function apply(): Promise<void> {
    if (links.isChanging) return;
    const hasSucceeded = await failure.attempt(links.createPartition(partition, scope));
    if (hasSucceeded) close();
  }
</script>

<Dialog
  open
  title={words.title(view.name)}
  lead={words.introduction}
  width={760}
  onClose={close}
  focus={() => cancelButton}
>
  <div class="columns">
    <div role="radiogroup" aria-label={words.shape}>
      {#each shapes as shapeOption (shapeOption)}
        <!--
          An impossible shape is disabled, with the reason as its note. `groups` stays enabled, as its sides can be
          edited.
        -->
        {@const [title, note] = words.shapes[shapeOption]}
        {@const optionPlanOrError = shapeOption === 'groups' ? null : planOrExplain(buildPartition(shapeOption))}
        <Choice
          group="shape"
          {title}
          note={typeof optionPlanOrError === 'string' ? optionPlanOrError : note}
          checked={shape === shapeOption}
          disabled={typeof optionPlanOrError === 'string'}
          onChoose={() => (shape = shapeOption)}
        />
      {/each}
    </div>
    <div class="details">
      {#if shape === 'groups'}<SidePicker nodes={view.nodes} bind:sides={sideByNode} />{/if}
      <div class="fields">
        {#if shape !== 'groups' && shape !== 'ring'}
          <Entry title={words.node} wide>
            <select bind:value={node}>
              {#each view.nodes as { name } (name)}
                {@const note = describeLeadership(view, name)}
                <option value={name}>{note === null ? name : `${name} (${note})`}</option>
              {/each}
            </select>
          </Entry>
        {/if}
        <ScopeFields networks={view.networks} bind:network={scopeForm.network} bind:seconds={scopeForm.seconds} />
      </div>
      <section aria-label={words.forecast} aria-live="polite">
        {#if typeof planOrError === 'string'}
          <p class="c-warn">{planOrError}</p>
        {:else}
          <h3><RichText text={planOrError.title} /></h3>
          {#each getForecast(planOrError) as sentence (sentence)}
            <p><RichText text={labWords.side.withFullStop(sentence)} /></p>
          {/each}
        {/if}
      </section>
      {#if typeof planOrError !== 'string'}<Preview
          command={formatPartitionCommand(view.name, partition, scope)}
          input={buildPartitionCallInput(view.name, partition, scope)}
          submitErrorMessage={failure.error?.message}
        />{/if}
    </div>
  </div>
  {#snippet actions()}
    <div class="grow state">
      <Progress />
      {#if failure.error !== null}<Failure error={failure.error} />{/if}
    </div>
    <Button bind:element={cancelButton} onclick={close}>
      {pageWords.common[links.isChanging ? 'close' : 'cancel']}
    </Button>
    <Button
      kind="danger-primary"
      disabled={typeof planOrError === 'string'}
      busy={links.isChanging}
      onclick={() => void apply()}
    >
      {words.applyButton(view.name)}
    </Button>
  {/snippet}
</Dialog>

<style>
  /* A fixed height, so that the choices stay under the pointer when the forecast changes. */
  .columns {
    display: grid;
    grid-template: min(360px, 100vh - 260px) / 280px minmax(0, 1fr);
    gap: 16px;
  }
  .columns > * {
    overflow-y: auto;
    scrollbar-width: thin;
  }
  .details {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 12px;
    align-content: start;
    padding: 6px 4px 4px 16px;
    border-left: 1px solid var(--line);
  }
  .fields {
    display: grid;
    grid-template-columns: minmax(0, 1fr) minmax(0, 1fr);
    gap: 6px 8px;
  }
  section {
    overflow-wrap: anywhere;
  }
  section p {
    margin-top: 2px;
  }
  .state {
    align-self: center;
  }
</style>
