<script lang="ts">
  import { onMount, untrack } from 'svelte';
  import type { RecipeCard } from '../../shared/model/recipe-card.ts';
  import type { BackendClient } from '../../shared/rpc/client.ts';
  import { isChangedByOtherProcess } from '../../shared/verdict/other-process.ts';
  import ChallengePane from '../challenge/pane.svelte';
  import { setDialogLab } from '../lib/dialog-lab.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import Results from '../results/results.svelte';
  import ActionRun from '../run/action-run.svelte';
  import { buildLabDialogMenuItems } from '../shell/lab-dialog-items.ts';
  import { buildSnapshotMenuItems } from '../snapshots/items.ts';
  import Highlight from '../walkthrough/highlight.svelte';
  import Pane from '../walkthrough/pane.svelte';
  import { WalkthroughTasks } from '../walkthrough/walkthrough-tasks.ts';
  import ActionDialog from './actions/action-dialog.svelte';
  import CaptureDialog from './capture/capture-dialog.svelte';
  import { setCapture } from './capture/capture-state.svelte.ts';
  import Dock from './dock/dock.svelte';
  import { setLogs } from './dock/logs-state.svelte.ts';
  import DrillPanel from './drill/drill-panel.svelte';
  import Ended from './ended.svelte';
  import FirstSteps from './first/first-steps.svelte';
  import FormingCard from './forming/forming-card.svelte';
  import { FormingTasks } from './forming/forming-tasks.ts';
  import IncidentCard from './incident/incident-card.svelte';
  import IncidentLine from './incident/incident-line.svelte';
  import { setIncident } from './incident/incident-state.svelte.ts';
  import { buildLabPaletteActions } from './lab-actions.ts';
  import LabBar from './lab-bar.svelte';
  import { buildLabMenuItems } from './lab-items.ts';
  import LabLayout from './lab-layout.svelte';
  import { LabScreenServices } from './lab-screen-services.svelte.ts';
  import { LabState, setLab } from './lab-state.svelte.ts';
  import { setLinks } from './links/link-tasks.svelte.ts';
  import PartitionDialog from './links/partition-dialog.svelte';
  import ZoneLinksDialog from './links/zone-links-dialog.svelte';
  import { setNetwork } from './network/network-state.svelte.ts';
  import PointMenu from './point-menu.svelte';
  import Recorder from './recorder/recorder.svelte';
  import Side from './side/side.svelte';
  import Stage from './stage.svelte';
  import Strip from './strip/strip.svelte';
  import { getPresetForResult } from './test/test-state.svelte.ts';
  import TestSheet from './test/test-sheet.svelte';
  import NodeDrop from './upload/node-drop.svelte';
  import UploadDialog from './upload/upload-dialog.svelte';
  import { setWriting } from './writing/writing-state.svelte.ts';
  import WritingSwitch from './writing/writing-switch.svelte';
  import { RemedyRunner } from '../lib/remedies.ts';

  /**
   * The lab screen. It creates the lab's state, provides it as context, and assembles the headline strip, the canvas,
   * the dock and the lab's dialogs. If the route asks for the lab's results, it shows those instead.
   *
   * The *pane* at the left of the canvas has a walkthrough or a challenge. The *right column* has the incident, a run
   * or drill, and the side panel.
   */
  interface Props {
    /** The name of the lab. It is read once, so another lab needs a new instance of this component. */
    lab: string;
    client: BackendClient;
    onShowScript: (lab: string) => void;
    /** Opens the dialog with the files that the lab was created from, starting at `file`. */
    onShowDocuments: (lab: string, recipe: RecipeCard, file?: string) => void;
    /** The id of the run whose progress is shown beside the canvas, or null. */
    shownRunId: string | null;
    /** The id of the drill that is shown beside the canvas, or null. */
    shownDrillId: string | null;
  }
  let { lab: labName, client, onShowScript, onShowDocuments, shownRunId, shownDrillId }: Props = $props();

  const shell = getShell();
  const lab = untrack(() => new LabState(client, labName, localStorage, (kind) => shell.stores.recipe(kind)));
  setLab(lab);
  setDialogLab(shell, () => lab.name);
  const services = new LabScreenServices(shell, lab);
  const { dock, actions, drills, tests, nodeTasks, menus, keys, walkthrough, recording, challenge } = services;
  const walkthroughTasks = new WalkthroughTasks(shell);
  const formingTasks = new FormingTasks(shell, lab.name, {
    typeAndWait: (node, keys) => services.typeAndWait(node, keys),
    listBusyShells: (node) => dock.listBusyShells(node),
    applyRemedy: (remedy) => new RemedyRunner(shell).apply(lab.name, remedy),
  });
  services.origin.createEffects();
  setNetwork(services.network);
  setLinks(services.links);
  setLogs(services.logs);
  setCapture(services.captures);
  setWriting(services.writing);
  setIncident(services.incident);

  const route = $derived(shell.router.route);
  const contextMenu = $derived(menus.currentMenu);
  /** Whether the route asks for the lab's results. That is the only `view` that a route can name. */
  const isResultsRoute = $derived('view' in route);
  /** The run in the right column. A run that the walkthrough started is not shown there. */
  const runId = $derived(shownRunId === null || walkthrough.ownsRun(shownRunId) ? null : shownRunId);
  const { hasPane, reservesRightColumn } = $derived(services);
  const showsRunOrDrill = $derived(runId !== null || drills.drill !== null);
  /** Whether the lab has a view, and no run is changing it. */
  const isLabIdle = $derived(lab.liveView?.runId === null);
  /**
   * Whether the lab was destroyed, or does not exist. A lab that is destroyed while it is shown keeps its last view.
   */
  const isLabGone = $derived(lab.subscriptionEnd !== null);
  /** A walkthrough can replace its lab with a new one. Its pane reports that, so no notice is needed meanwhile. */
  const mayWalkthroughReplaceLab = $derived(walkthrough.isChangingLab && lab.liveView !== null);
  const showsLabGoneNotice = $derived(isLabGone && !isResultsRoute && !mayWalkthroughReplaceLab);
  /** Whether a challenge hides everything that the product reports. Keep writing is not offered then. */
  const isConcealedByChallenge = $derived(lab.liveView?.concealed === true);
  const forming = $derived(lab.liveView?.forming);
  /** The incident to show. A shown run explains the faults that it causes itself. */
  const incident = $derived.by(() => {
    const current = services.incident.incident;
    if (current === null || (showsRunOrDrill && !isLabIdle && current.story === null)) return null;
    // It would wait for a healthy lab, and only the next step of forming leads there.
    const isOver = ['recovering', 'recovered'].includes(current.story?.phase ?? '');
    return forming !== undefined && isOver ? null : current;
  });
  const hasRightColumn = $derived(
    showsRunOrDrill ||
      forming !== undefined ||
      services.isSidePanelOpen ||
      (incident !== null && (reservesRightColumn || !services.incident.isFolded)),
  );
  /**
   * Whether the lab's setup is unfinished or its recipe is unreadable. This is false while the lab is being changed,
   * and during a walkthrough or challenge.
   */
  const isUnfinished = $derived(
    lab.liveView?.runId === null &&
      !isChangedByOtherProcess(lab.liveView) &&
      !hasPane &&
      (lab.liveView.state === 'incomplete' ||
        services.origin.hasPendingFollowUps ||
        lab.recipeNotes.problem !== undefined),
  );
  /** The entries of the menu under the lab's name. */
  const labMenuItems = $derived(
    buildLabMenuItems({
      lab,
      actions,
      dialogItems: buildLabDialogMenuItems(shell, labName, lab.recipe),
      snapshotItems: buildSnapshotMenuItems(shell, labName, !isLabIdle),
      onShowScript,
      onShowDocuments: showDocuments,
      labTasks: services.labTasks,
      recording,
      walkthroughEntries: lab.liveView === null ? [] : walkthroughTasks.listLabSubmenus(lab.liveView),
      isTakingSnapshot: shell.stores.findSnapshotRun(labName) !== undefined,
    }),
  );

  onMount(() => {
    const stopWatching = lab.watch();
    return () => {
      stopWatching();
      dock.dispose();
      services.network.close();
    };
  });
  // Each of these effects belongs to one service, and runs for as long as the screen is shown.
  $effect(actions.watch);
  $effect(services.captures.watch);
  $effect(services.writing.watch);
  $effect(services.network.watch);
  $effect(services.network.followRecorder);
  $effect(services.repairs.startPendingRemedy);
  $effect(services.incident.watch);
  $effect(services.incident.resetFoldChoiceAfterIncident);
  $effect(walkthrough.watch);
  $effect(recording.watch);
  $effect(challenge.watch);
  $effect(challenge.openTerminalOnce);
  $effect(services.firstSteps.openShell);
  $effect(() => (shownDrillId === null ? undefined : drills.follow(shownDrillId)));
  // While the setup is unfinished, the lab's side panel is open, because only that panel says how to continue.
  $effect(() => {
    if (!isUnfinished) return;
    untrack(() => {
      if (!lab.hasSelection) lab.setLabSelected(true);
    });
    return () => {
      if (lab.isLabSelected) lab.setLabSelected(false);
    };
  });
  $effect(() => {
    // Read the theme here, so that the effect reruns when it changes.
    if (shell.theme.shown) dock.applyTheme();
  });
  // Offers this lab's actions in the command palette.
  $effect(() =>
    shell.actions.register(
      () => [
        ...buildLabPaletteActions(lab, dock, nodeTasks, actions, services),
        ...services.links.listPaletteActions(),
        ...services.network.listPaletteActions(),
        ...services.captures.listPaletteActions(),
        ...services.writing.listPaletteActions(shell),
        ...tests.listPaletteActions(),
        ...(lab.liveView === null ? [] : walkthroughTasks.listLabPaletteActions(lab.liveView)),
      ],
      labName,
    ),
  );

  function showDocuments(file?: string): void {
    if (lab.recipe !== undefined) onShowDocuments(labName, lab.recipe, file);
  }
</script>

<svelte:window
  onkeydown={(event) => keys.onkeydown(event)}
  onclickcapture={services.doubleClick.onclick}
  ondblclickcapture={services.doubleClick.ondblclick}
/>

{#snippet pane()}
  {#if walkthrough.view !== null}<Pane view={walkthrough.view} {walkthrough} />
  {:else if challenge.view !== null}<ChallengePane view={challenge.view} {challenge} />{/if}
{/snippet}
<!-- The three steps that the user's first lab suggests: inspect the cluster, break a node, and repair it. -->
{#snippet firstSteps()}<FirstSteps steps={services.firstSteps} tasks={nodeTasks} />{/snippet}
{#snippet canvas(minHeight: number)}
  <Stage
    {minHeight}
    onAddNode={() => nodeTasks.addMember()}
    onOpenShell={services.openShell}
    onOpenNodeMenu={(node, at) => menus.openNodeMenu(node, at)}
  >
    {#if incident !== null && !hasRightColumn}<IncidentLine {incident} />{/if}
  </Stage>
{/snippet}
{#snippet dockArea(height: number)}
  <Dock {dock}>
    {#snippet recorder()}<Recorder drill={drills.drill} dockHeight={lab.isDockMaximised ? null : height} />{/snippet}
  </Dock>
{/snippet}
{#snippet rightColumn()}
  {#if incident !== null}<IncidentCard {incident} />{/if}
  {#if forming !== undefined}<FormingCard {forming} tasks={formingTasks} />{/if}
  {#if drills.drill !== null}<DrillPanel drill={drills.drill} drillTasks={drills} {nodeTasks} />
  {:else if runId !== null}
    <ActionRun {runId} {lab} onOpenTerminal={services.openShell} isInWalkthrough={walkthrough.view !== null} />
  {/if}
  {#if services.isSidePanelOpen}
    <Side
      tasks={nodeTasks}
      {actions}
      origin={services.origin}
      breakMenu={services.breaks}
      onOpenShell={services.openShell}
      onRunCommand={services.typeInto}
      onFinishDeploy={(from) => void services.labTasks.finish(labName, from)}
      onOpenDocument={showDocuments}
    />
  {/if}
{/snippet}

<div class="lab">
  {#if showsLabGoneNotice}<Ended />{/if}
  {#if route.page === 'lab' && route.view === 'results'}
    <Results
      lab={labName}
      id={route.result}
      {...tests.isOffered && !isLabGone ? { onRunAgain: (result) => tests.open(getPresetForResult(result)) } : {}}
    />
  {:else if !isLabGone || lab.liveView !== null}
    <Strip>
      {#if !isConcealedByChallenge}<WritingSwitch />{/if}
    </Strip>
    <LabLayout
      pane={hasPane ? pane : null}
      topRow={services.firstSteps.isShown && !hasPane ? firstSteps : null}
      {canvas}
      rightColumn={hasRightColumn ? rightColumn : null}
      {reservesRightColumn}
      dock={dockArea}
      dockFitsContent={dock.isCompact}
    />
  {/if}
  <Highlight {walkthrough} />
  <LabBar {services} {labMenuItems} />
  {#if actions.requestedAction !== null}
    {#key actions.requestedAction}<ActionDialog requested={actions.requestedAction} tasks={actions} />{/key}
  {/if}
  {#if services.captures.dialogPreset !== null}<CaptureDialog preset={services.captures.dialogPreset} />{/if}
  <NodeDrop onDrop={services.openUpload} />
  {#if services.upload !== null}
    {#key services.upload}<UploadDialog upload={services.upload} onClose={() => (services.upload = null)} />{/key}
  {/if}
  {#if services.links.dialogPartition !== null && lab.liveView !== null}
    <PartitionDialog view={lab.liveView} initialPartition={services.links.dialogPartition} />
  {/if}
  {#if services.links.dialogZones !== null && lab.liveView !== null}
    <ZoneLinksDialog view={lab.liveView} zones={services.links.dialogZones} />
  {/if}
  {#if tests.sheetPreset !== null && lab.liveView !== null}<TestSheet
      view={lab.liveView}
      preset={tests.sheetPreset}
      {tests}
      {drills}
    />{/if}
  <PointMenu
    position={contextMenu?.position ?? null}
    name={contextMenu?.name ?? ''}
    items={contextMenu?.items ?? []}
    head={contextMenu?.head}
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
