<script lang="ts">
  import { onMount, untrack } from 'svelte';
  import { innerWidth } from 'svelte/reactivity/window';
  import type { Client, RecipeCard } from '../../shared/rpc/rpc.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Results from '../results/results.svelte';
  import ActionRun from '../run/action-run.svelte';
  import { snapshotItems } from '../snapshots/items.ts';
  import Highlight from '../walkthrough/highlight.svelte';
  import Pane from '../walkthrough/pane.svelte';
  import { WalkthroughTasks } from '../walkthrough/walkthrough-tasks.ts';
  import PointMenu from './breaking/point-menu.svelte';
  import CaptureDialog from './capture/capture-dialog.svelte';
  import { setCapture } from './capture/capture-state.svelte.ts';
  import Dock from './dock/dock.svelte';
  import DrillPanel from './drill/drill-panel.svelte';
  import Ended from './ended.svelte';
  import StartDialog from './experiment/start-dialog.svelte';
  import FirstSteps from './first/first-steps.svelte';
  import ActionDialog from './actions/action-dialog.svelte';
  import { labActions } from './lab-actions.ts';
  import LabBar from './lab-bar.svelte';
  import { labItems } from './lab-items.ts';
  import LabLayout, { type LeftPlace } from './lab-layout.svelte';
  import { LabParts } from './lab-parts.svelte.ts';
  import { LabState, setLab } from './lab-state.svelte.ts';
  import { setLinks } from './links/link-tasks.svelte.ts';
  import PartitionDialog from './links/partition-dialog.svelte';
  import { setLogs } from './dock/logs-state.svelte.ts';
  import { setNetwork } from './network/network-state.svelte.ts';
  import Recorder from './recorder/recorder.svelte';
  import Side from './side/side.svelte';
  import Stage from './stage.svelte';
  import Strip from './strip/strip.svelte';
  import NodeDrop from './upload/node-drop.svelte';
  import UploadDialog from './upload/upload-dialog.svelte';
  import { labWords } from './words.ts';
  import { setWriting } from './writing/writing-state.svelte.ts';

  interface Props {
    /** Name of the lab. Another lab needs a new instance of this component. */
    lab: string;
    client: Client;
    onScript: (lab: string) => void;
    /** Shows the files that the lab was made from, beginning with `file`. */
    onDocuments: (lab: string, recipe: RecipeCard, file?: string) => void;
    /** Id of the run whose steps are shown at the left, or null. */
    shownRun: string | null;
    /** Id of the drill's run that is shown instead of the side panel, or null. */
    drill: string | null;
  }
  let { lab: name, client, onScript, onDocuments, shownRun, drill }: Props = $props();

  const shell = getShell();
  const lab = untrack(() => new LabState(client, name, localStorage, (kind) => shell.stores.recipe(kind)));
  setLab(lab);
  let recorder = $state<ReturnType<typeof Recorder> | null>(null);
  const parts = new LabParts(shell, lab, (way) => recorder?.step(way));
  const { dock, actions, drills, experiments, tasks, breaks, made, menus, keys, first, walkthrough, recording } = parts;
  const walkthroughTasks = new WalkthroughTasks(shell);
  made.follow();
  setNetwork(parts.network);
  setLinks(parts.links);
  setLogs(parts.logs);
  setCapture(parts.captures);
  setWriting(parts.writing);

  const route = $derived(shell.router.route);
  const menu = $derived(menus.open);
  /** Steps that the user asked for take the place of the walkthrough while they run, and after a failure. */
  const hasSteps = $derived(shownRun !== null && walkthrough.yieldsTo(shownRun));
  const left = $derived.by((): LeftPlace | null => {
    if (hasSteps) return { content: steps, splitter: labWords.actions.width, width: { wide: 440, narrow: 372 } };
    if (walkthrough.view === null) return null;
    return { content: pane, splitter: words.walkthrough.width, width: { wide: 384, narrow: 328 } };
  });
  const snapshots = $derived(snapshotItems(shell, name, lab.live?.runId !== null));
  const items = $derived(
    labItems({
      lab,
      tasks,
      experiments,
      snapshots,
      onScript,
      onDocuments: showDocuments,
      labTasks: parts.labTasks,
      recording,
      walkthroughs: lab.live === null ? [] : walkthroughTasks.menu(lab.live),
      withAdd: (innerWidth.current ?? 1440) <= 1200,
      isSaving: shell.stores.savingOf(name) !== undefined,
    }),
  );

  onMount(() => {
    const stop = lab.watch();
    return () => {
      stop();
      dock.dispose();
      parts.network.close();
    };
  });
  $effect(actions.watch);
  $effect(parts.captures.watch);
  $effect(parts.writing.watch);
  $effect(parts.network.watch);
  $effect(parts.network.followRecorder);
  $effect(parts.repairs.watch);
  $effect(walkthrough.watch);
  $effect(recording.watch);
  $effect(first.openShell);
  $effect(() => (drill === null ? undefined : drills.follow(drill)));
  $effect(() => {
    // Read here, so that this runs when the theme changes.
    if (shell.theme.shown) dock.recolour();
  });
  $effect(() =>
    shell.actions.offer(
      () => [
        ...labActions(lab, dock, tasks, actions, parts),
        ...parts.links.actions(),
        ...parts.network.actions(),
        ...parts.captures.actions(),
        ...drills.actions(),
        ...experiments.actions(),
        ...parts.proofs.actions(),
        ...(lab.live === null ? [] : walkthroughTasks.labActions(lab.live)),
      ],
      name,
    ),
  );

  function showDocuments(file?: string): void {
    if (lab.recipe !== undefined) onDocuments(name, lab.recipe, file);
  }
</script>

<svelte:window onkeydown={(event) => keys.onkeydown(event)} />

{#snippet steps()}
  {#if shownRun !== null}<ActionRun
      runId={shownRun}
      {lab}
      onShell={parts.openShell}
      onReport={experiments.showReport}
      coversPane={walkthrough.view !== null}
    />{/if}
{/snippet}
{#snippet pane()}
  {#if walkthrough.view !== null}<Pane view={walkthrough.view} {walkthrough} />{/if}
{/snippet}
{#snippet firstSteps()}<FirstSteps steps={first} {tasks} />{/snippet}
{#snippet canvas()}
  <Stage onOpenShell={parts.openShell} onMenu={(node, at) => menus.openNode(node, at)} />
{/snippet}
{#snippet recorderPlace()}<Recorder bind:this={recorder} drill={drills.drill} />{/snippet}
{#snippet dockPlace()}<Dock {dock} />{/snippet}
{#snippet side()}
  {#if drills.drill !== null && !lab.hasSelection}
    <DrillPanel drill={drills.drill} {drills} {tasks} />
  {:else}
    <Side
      {tasks}
      {actions}
      {made}
      {breaks}
      onOpenShell={parts.openShell}
      onTry={parts.typeInto}
      onBreak={menus.breakNode}
      onFinish={(from) => void parts.labTasks.finish(name, from)}
      onDocument={showDocuments}
    />
  {/if}
{/snippet}

<div class="lab">
  <!-- A walkthrough can replace its lab by a new one. Its pane says so. -->
  {#if lab.end !== null && !('view' in route) && !(walkthrough.isWorking && lab.live !== null)}<Ended />{/if}
  {#if route.page === 'lab' && route.view === 'results'}
    <Results lab={name} id={route.result} />
  {:else if lab.end === null || lab.live !== null}
    <Strip repairs={parts.repairs} proofs={parts.proofs} />
    <LabLayout
      {left}
      above={first.isShown && walkthrough.view === null ? firstSteps : null}
      {canvas}
      recorder={recorderPlace}
      dock={dockPlace}
      {side}
      isSideWanted={lab.hasSelection}
    />
  {/if}
  <Highlight {walkthrough} />
  <LabBar
    {tasks}
    {actions}
    {breaks}
    {items}
    {walkthrough}
    {recording}
    covering={hasSteps ? shownRun : null}
    onBreakNode={menus.breakNode}
  />
  {#if actions.asked !== null}
    {#key actions.asked}<ActionDialog asked={actions.asked} tasks={actions} />{/key}
  {/if}
  {#if parts.captures.asked !== null}<CaptureDialog asked={parts.captures.asked} />{/if}
  <NodeDrop onDrop={parts.openUpload} />
  {#if parts.upload !== null}
    {#key parts.upload}<UploadDialog upload={parts.upload} onClose={() => (parts.upload = null)} />{/key}
  {/if}
  {#if parts.links.dialog !== null && lab.live !== null}<PartitionDialog
      view={lab.live}
      asked={parts.links.dialog}
    />{/if}
  {#if experiments.dialog?.of === 'start'}<StartDialog {experiments} />{/if}
  <PointMenu
    at={menu?.at ?? null}
    name={menu?.name ?? ''}
    items={menu?.items ?? []}
    head={menu?.head}
    onClose={() => menus.close()}
  />
</div>

<style>
  .lab {
    display: flex;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
    height: 100%;
    overflow: hidden;
  }
</style>
