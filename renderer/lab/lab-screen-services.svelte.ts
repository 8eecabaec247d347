import { tick, untrack } from 'svelte';
import { ChallengeState } from '../challenge/challenge-state.svelte.ts';
import { LabTasks } from '../lib/lab-tasks.ts';
import type { PickedEntry } from '../lib/picked-files.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { BreakState } from './breaking/break-state.svelte.ts';
import { NodeTasks } from './breaking/node-tasks.svelte.ts';
import { CaptureState } from './capture/capture-state.svelte.ts';
import { DockState } from './dock/dock-state.svelte.ts';
import { dockWords } from './dock/words.ts';
import { LogsState } from './dock/logs-state.svelte.ts';
import { TerminalOptions } from './dock/terminal-options.svelte.ts';
import { DrillTasks } from './drill/drill-tasks.svelte.ts';
import { DoubleClick } from './double-click.svelte.ts';
import { IncidentState } from './incident/incident-state.svelte.ts';
import { FirstStepsState } from './first/first-steps-state.svelte.ts';
import { ActionTasks } from './actions/action-tasks.svelte.ts';
import { LabKeys } from './keys.ts';
import type { LabState } from './lab-state.svelte.ts';
import { LinkTasks } from './links/link-tasks.svelte.ts';
import { LabOrigin } from './lab-origin.svelte.ts';
import { NetworkState } from './network/network-state.svelte.ts';
import { RecordingState } from '../walkthrough/recording.svelte.ts';
import { WalkthroughState } from '../walkthrough/walkthrough-state.svelte.ts';
import { RepairTasks } from './actions/repair-tasks.svelte.ts';
import { TestState } from './test/test-state.svelte.ts';
import { PointMenus } from './point-menus.svelte.ts';
import { UploadState } from './upload/upload.svelte.ts';
import { WritingState } from './writing/writing-state.svelte.ts';
import { DiskTasks } from './breaking/disk-tasks.svelte.ts';

/**
 * Creates and wires together the state and task objects of one lab screen. It also has the operations that several of
 * them share: opening a terminal, an upload or the logs.
 */
export class LabScreenServices {
  readonly captures: CaptureState;
  readonly dock: DockState;
  readonly labTasks: LabTasks;
  readonly origin: LabOrigin;
  readonly network: NetworkState;
  readonly actions: ActionTasks;
  readonly repairs: RepairTasks;
  readonly drills: DrillTasks;
  readonly incident: IncidentState;
  readonly doubleClick: DoubleClick;
  readonly links: LinkTasks;
  readonly tests: TestState;
  readonly nodeTasks: NodeTasks;
  readonly breaks: BreakState;
  readonly menus: PointMenus;
  readonly firstSteps: FirstStepsState;
  readonly walkthrough: WalkthroughState;
  readonly recording: RecordingState;
  readonly challenge: ChallengeState;
  readonly keys: LabKeys;
  readonly writing: WritingState;
  /** The state of the upload dialog, or null while it is closed. */
  upload = $state.raw<UploadState | null>(null);
  readonly logs = new LogsState(() => {
    this.lab.updateLayout({ dockShown: true });
    this.dock.selectTab('logs');
  });

  constructor(
    private readonly shell: Shell,
    private readonly lab: LabState,
  ) {
    const terminalOptions = new TerminalOptions(localStorage, navigator.platform);
    this.captures = new CaptureState(shell, lab, () => {
      lab.updateLayout({ dockShown: true });
      this.dock.selectTab('capture');
    });
    this.dock = new DockState(shell, lab, this.captures, sessionStorage, terminalOptions, (event) =>
      this.keys.handleTerminalKey(event),
    );
    this.labTasks = new LabTasks(shell);
    this.origin = new LabOrigin(lab);
    this.writing = new WritingState(lab);
    this.network = new NetworkState(lab, this.dock);
    this.repairs = new RepairTasks(shell, lab, this);
    this.actions = new ActionTasks(shell, lab);
    this.drills = new DrillTasks(shell, lab);
    this.doubleClick = new DoubleClick(lab, this.openShell);
    this.incident = new IncidentState(lab, this.repairs, {
      isCrowded: () => !this.reservesRightColumn || this.isSidePanelOpen || this.#doesDrillTellIncident,
      isInWalkthrough: () => this.walkthrough.view?.end === null,
      getWriting: () => this.writing.status,
    });
    this.links = new LinkTasks(shell, lab);
    this.tests = new TestState(shell, lab);
    this.nodeTasks = new NodeTasks(shell, lab, {
      openShell: this.openShell,
      openLogs: (node) => this.openLogs(node),
      openCapture: (node) => this.captures.openDialog({ nodes: [node] }),
      openUpload: this.openUpload,
      openNodeActions: (node) => this.menus.openRecipeActionsMenu(node),
      hasActions: (node) => this.actions.hasActions(node),
      // Wait one frame, so that the calling menu closes and restores the focus first.
      openBreakMenu: (node) => requestAnimationFrame(() => this.breaks.open(node)),
      findRejoinRepair: (node) => this.repairs.findRejoinRepair(node),
    });
    this.breaks = new BreakState(lab, this.nodeTasks, this.drills, this.links, new DiskTasks(shell, lab));
    this.menus = new PointMenus(lab, this);
    this.firstSteps = new FirstStepsState(lab, this, localStorage);
    this.walkthrough = new WalkthroughState(shell, lab, this, localStorage);
    this.recording = new RecordingState(shell, lab.name);
    // The callback makes sure that a terminal is open. It returns false while no node is running.
    this.challenge = new ChallengeState(shell, lab.name, () => {
      const node = lab.liveView?.nodes.find(({ state }) => state === 'running');
      if (node === undefined) return false;
      untrack(() => {
        if (this.dock.tabs.shells.length === 0) this.showNodeTerminal(node.name);
      });
      return true;
    });
    this.keys = new LabKeys(lab, this.dock, {
      openBreakMenu: this.breaks.open,
      addNode: () => this.nodeTasks.addMember(),
    });
  }

  /** Whether a walkthrough or a challenge stands at the left of the canvas. */
  get hasPane(): boolean {
    return this.walkthrough.view !== null || this.challenge.view !== null;
  }

  /**
   * Whether the right column keeps its room while it is empty. A pane and the Network view leave no width to spare, so
   * an incident is then a line above the canvas until the user unfolds it.
   */
  get reservesRightColumn(): boolean {
    return !this.hasPane && this.lab.canvasMode === 'cluster';
  }

  /** Whether the shown drill has caused the incident. An incident outranks every other receipt. */
  get #doesDrillTellIncident(): boolean {
    const { run } = this.drills;
    return run !== null && (this.incident.startedAt ?? Infinity) <= (run.endedAt ?? Infinity);
  }

  /** Whether the side panel is open. */
  get isSidePanelOpen(): boolean {
    return this.lab.hasSelection && !this.doubleClick.isWaitingForSecondClick;
  }

  /** Shows a terminal on a node and focuses it. */
  readonly openShell = (node: string): void => this.typeInto(node, /* command */ '');

  /**
   * Shows and focuses a terminal on a node, and types a command into it, without pressing Enter.
   * @param command empty to type nothing
   * @param busyTerminalKeys the terminals that must not receive the command. By default, those that run a program
   */
  readonly typeInto = (node: string, command: string, busyTerminalKeys?: readonly string[]): void =>
    void this.typeAndWait(node, command, busyTerminalKeys);

  /** Like {@link typeInto}. Resolves with the terminal's key once the command is typed, or shows why not, with null. */
  async typeAndWait(node: string, command: string, busyTerminalKeys?: readonly string[]): Promise<string | null> {
    const mustAsk =
      busyTerminalKeys === undefined && command !== '' && this.dock.tabs.shells.some((one) => one.node === node);
    const excludedKeys = mustAsk ? await this.dock.listBusyShells(node) : busyTerminalKeys;
    this.lab.updateLayout({ dockShown: true });
    const session = this.dock.openShell(node, excludedKeys);
    void tick().then(() => session.focus());
    const failure = command === '' ? null : await session.sendCommand(command);
    if (failure === null) return session.key;
    this.shell.toasts.show({ mark: 'danger', title: dockWords.shell.notTyped(node), note: failure });
    return null;
  }

  /**
   * Shows a terminal on a node without focusing it.
   * @param preferredKey the key of the terminal to prefer, if it is open in this page
   */
  showNodeTerminal(node: string, preferredKey: string | null = null): void {
    const terminals = this.dock.tabs.shells.filter((terminal) => terminal.node === node);
    const existingTerminal = terminals.find((terminal) => terminal.key === preferredKey) ?? terminals[0];
    this.lab.updateLayout({ dockShown: true });
    if (existingTerminal === undefined) return void this.dock.openNewShell(node);
    this.dock.selectTab(existingTerminal.key);
    this.dock.sessions.get(existingTerminal.key)?.reopenIfEnded();
  }

  /** Opens the dialog that uploads files to a node. @param files the files that were dropped on the node, if any */
  readonly openUpload = (node: string, files?: Promise<readonly PickedEntry[]>): void => {
    this.upload = new UploadState(this.lab.client, this.lab.name, node);
    if (files !== undefined) void this.upload.setFiles(files);
  };

  openLogs(node: string): void {
    this.logs.open(node);
  }
}
