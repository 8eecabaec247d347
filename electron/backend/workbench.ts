import { join } from 'node:path';
import { createRecipeStore } from './all-recipes.ts';
import { Applications } from '../features/applications/applications.ts';
import { Captures } from '../features/captures/captures.ts';
import { openCapture, type OpenCapture } from '../features/captures/open-capture.ts';
import { Challenges } from '../features/challenges/challenges.ts';
import { withChallengeConcealment } from '../features/challenges/conceal.ts';
import { openChallengeRecords } from '../features/challenges/record.ts';
import { PreflightStore } from '../engines/docker/preflight/store.ts';
import type { Engines } from '../engines/engine.ts';
import { EngineTargets } from '../engines/routing/engine-targets.ts';
import type { EngineWatch } from '../engines/routing/engine-watch.ts';
import { thisHost } from '../lib/host.ts';
import { joinEngines } from '../engines/routing/joined-engine.ts';
import { createUserEngineTargets } from '../engines/routing/user-targets.ts';
import { createHandlers } from './handlers.ts';
import { Images } from '../engines/images/images.ts';
import { prebuildAppImages } from './prebuild-images.ts';
import type { InventoryScope } from '../core/labs/inventory.ts';
import { recordBaselines } from '../core/evidence/changes/record-baseline.ts';
import { NodeWorkStore } from '../core/labs/node-work-store.ts';
import { buildOtherProcessWarning } from '../core/labs/status/excuses/node-work.ts';
import { LabBinding } from '../core/labs/lab-binding.ts';
import { Labs } from '../core/labs/labs.ts';
import { packageRoot } from '../lib/package-root.ts';
import type { Catalogue } from '../core/recipes/catalogue.ts';
import type { Recipe } from '../core/recipes/recipe.ts';
import { createDirectClient } from '../lib/rpc/direct-client.ts';
import type { RpcHandlers } from '../lib/rpc/handlers.ts';
import { removeDataBackups } from '../core/runs/data/data-backup.ts';
import { DataTransfers } from '../core/runs/data/transfers.ts';
import { CommandHistory } from '../core/runs/history/history.ts';
import { recordRunInHistory } from '../core/runs/history/run-entries.ts';
import { lockLab } from '../core/runs/lab-lock.ts';
import type { LiveRun } from '../core/runs/live-run.ts';
import { NeedConsents } from '../core/runs/need-consents.ts';
import { Runs } from '../core/runs/runs.ts';
import { DamagedFiles } from '../lib/state/damaged-files.ts';
import { StateFile } from '../lib/state/state-file.ts';
import { getStateFolder } from '../lib/user-folders.ts';
import { buildCommandEvent } from '../features/terminals/command-event.ts';
import { Downloads } from '../features/downloads/downloads.ts';
import { Forwards } from '../features/forwards/forwards.ts';
import { LabFiles } from '../features/lab-files/lab-files.ts';
import { Terminals } from '../features/terminals/terminals.ts';
import { createWalkthroughs } from '../features/walkthroughs/create-walkthroughs.ts';
import { createTrialHooks, findTrialWarning } from '../features/trials/trial-hooks.ts';
import { OpenTrials, createTrialRecordFiles } from '../features/trials/open-trials.ts';
import { Results } from '../features/trials/results.ts';
import { RunResults } from '../features/trials/run-results.ts';
import { Trials } from '../features/trials/trials.ts';
import { createWritingCoordinator } from '../features/trials/writing/writing-coordinator.ts';
import { CaptureResults } from '../features/trials/capture-results.ts';
import { FailingClientStore } from '../core/labs/failing-client.ts';
import { IncidentRecorder } from '../core/labs/incidents.ts';
import { KeepWritingService } from '../features/trials/writing/keep-writing-service.ts';
import { findReplacementWarning } from '../core/runs/snapshots/set-aside.ts';
import { findSnapshotInProgress } from '../core/runs/snapshots/snapshot-in-progress.ts';
import { buildInterruptedChangeWarning, OpenChanges } from '../core/runs/recovery/open-changes.ts';
import type { Warning } from '../../shared/model/warning.ts';
import { guardTimedLinks } from '../core/runs/guard-timed-links.ts';
import { DirectChanges } from '../core/runs/history/direct-changes.ts';
import { startJob, type JobName } from './start-job.ts';
import { withWorkTracking } from './track-calls.ts';
import { trackRun } from './track-runs.ts';
import { WorkInProgress } from './work-in-progress.ts';
import { withLayerImages } from '../core/layers/layer-image.ts';

/** Options for {@link createWorkbench}. */
export interface WorkbenchOptions {
  /** Discovers the only engine to use, in place of the user's engine targets. For tests. */
  readonly engineWatch?: EngineWatch;
  /**
   * Engine targets that the caller has already checked, so that discovery is not repeated. The workbench closes them.
   */
  readonly targets?: EngineTargets | undefined;
  /** The recipes, by kind. By default those in `products/`, and the shipped recipe folders. */
  readonly recipes?: ReadonlyMap<string, Recipe>;
  /** The absolute path of the folder that contains `images/`. */
  readonly resourcesFolder?: string;
  /**
   * Whether this is the backend of the app. It may build node images in the background, and rolls back its work in
   * progress when it closes. A command does not need that, because it waits for its own work. Only the app
   * remembers which needs of built-in recipes the user has allowed.
   */
  readonly isApp?: boolean;
  /** Whether to store the incidents of the labs that are being watched. */
  readonly storesIncidents?: boolean;
  /**
   * Which labs to list. The scope `asked` lists only the labs that the caller requests by name, which makes a command
   * about one lab faster.
   */
  readonly observedLabs?: InventoryScope;
  /** Whether labs retain their earlier views, for the flight recorder. */
  readonly retainsPastViews?: boolean;
}

/** Returns the workbench options of the app, in a window or in a browser. */
export const getAppWorkbenchOptions = (): WorkbenchOptions => ({ isApp: true, storesIncidents: true });

/** The whole backend, as used by all entry points: the browser, the desktop app and the command line. */
export interface Workbench {
  readonly handlers: RpcHandlers;
  /** The engines that are currently available. Calls throw `engine/unreachable` while there is none. */
  readonly engine: Engines;
  /** The command history, for a change that this process makes without the handlers. */
  readonly history: Pick<CommandHistory, 'store'>;
  /** The recipe catalogue, for validating the user's files in this process. */
  readonly recipes: Catalogue;
  /** Opens a packet capture whose packets are streamed as they arrive. */
  readonly openCapture: OpenCapture;
  /** Runs the user's applications, whose streams bypass the handlers. */
  readonly applications: Applications;
  /** The records of running trials, for a recipe test, which creates its labs through RPC calls. */
  readonly openTrials: OpenTrials;
  /** Whether a run of this workbench has created or changed the lab with this id. */
  readonly hasRunIn: (labId: string) => boolean;
  /** Runs a background job in this process. @throws LabError */
  runJob(job: JobName, lab: string): Promise<void>;
  /** The work that closing the workbench would interrupt. */
  readonly work: Pick<WorkInProgress, 'list' | 'onChange'>;
  /**
   * Cancels the work in progress as Ctrl+C does, and resolves when it has been rolled back. Later runs are cancelled
   * too, but labs can still be listed and stopped.
   * @throws LabError 'step/timeout'
   */
  rollBack(): Promise<void>;
  /**
   * Closes shells, captures and observers, and stops engine discovery. Labs keep running.
   * @throws LabError as {@link rollBack}, in the app
   */
  close(): Promise<void>;
}

/**
 * Creates the backend and wires its services together, without waiting for an engine. Calls that need an engine fail
 * with `engine/unreachable` until one responds. Topics then update automatically.
 * The steps are:
 * 1. Create the engines, the images and the stores on disk.
 * 2. Create the services that observe and change labs.
 * 3. Start engine discovery and, if requested, the image builds.
 * 4. Create the walkthroughs, challenges and background jobs, and then the RPC handlers over all services.
 */
export function createWorkbench(options: WorkbenchOptions = {}): Workbench {
  // The caller's recipes replace both the built-in recipes and the shipped recipe folders.
  const recipeOverrides = options.recipes === undefined ? {} : { builtIn: options.recipes, shippedFolder: null };
  const recipes = createRecipeStore(recipeOverrides);
  const targets = options.targets ?? createEngineTargets(options.engineWatch);
  // All engines behind one interface, which routes each call to the engine that has the lab.
  const engine = joinEngines(targets);
  const images = new Images({
    engine: targets.main,
    imagesFolder: join(options.resourcesFolder ?? join(packageRoot, 'resources'), 'images'),
    externalSources: withLayerImages(recipes.images),
  });
  const openTrials = new OpenTrials(createTrialRecordFiles(getStateFolder(thisHost())));
  const results = new Results(getStateFolder(thisHost()));
  // Coordinates the clients of Keep writing with runs, across processes.
  const writingCoordinator = createWritingCoordinator(getStateFolder(thisHost()));
  const history = new CommandHistory(join(getStateFolder(thisHost()), 'history'));
  // The records of changes that have started and not finished, e.g. because their process was killed.
  const openChanges = new OpenChanges(getStateFolder(thisHost()));
  const nodeWork = new NodeWorkStore(getStateFolder(thisHost()));
  const failingClients = new FailingClientStore(getStateFolder(thisHost()));
  const needConsents = new NeedConsents(
    options.isApp === true ? new StateFile(join(getStateFolder(thisHost()), 'allowed-needs.json')) : null,
  );
  // The services below refer to each other in cycles, so some callbacks use a service that is declared later.
  const labs = new Labs({
    engine,
    recipes,
    nodeWork,
    failingClients,
    scope: options.observedLabs,
    retainsPastViews: options.retainsPastViews,
    findUnfinishedRunWarning: async (lab): Promise<Warning | null> =>
      (await findTrialWarning(engine, openTrials, lab)) ?? findChangeWarning(engine, runs, openChanges, lab),
    findSnapshotInProgress: async (lab) => findSnapshotInProgress(await engine.getForLab(lab), lab),
    watchHistory: (lab, onHistory) => history.watch(lab, onHistory),
    gathersEvidence: true,
  });
  const terminals = new Terminals({
    engine,
    onCommandEntered: (lab, node, text) => labs.recordEvent(lab, buildCommandEvent(node, text)),
  });

  const runResults = new RunResults(results);
  const work = new WorkInProgress();
  const onRun = (run: LiveRun) => {
    // The title of an action that stages a challenge would reveal its trouble.
    const isStaging = run.kind === 'action' && challenges.find(run.lab)?.state === 'starting';
    trackRun(work, run, isStaging ? formatChallengeSetUpTitle(run.lab) : undefined);
    recordRunInHistory(history, engine, run);
    runResults.follow(run);
  };
  const runs = new Runs({
    engine,
    labs,
    images,
    recipes,
    needConsents,
    stateFolder: getStateFolder(thisHost()),
    closeTerminals: (lab: string, node?: string) => terminals.closeAll(lab, node),
    holdTerminals: (lab: string) => terminals.keepOpenDuringReplacement(lab),
    openChanges,
    nodeWork,
    trials: createTrialHooks(openTrials, writingCoordinator),
    onRun,
    onPlanning: (lab) => work.begin({ lab, title: `Prepare a change of ${lab}` }),
    recordBaselines,
    onDestroyed: async (lab) => {
      await nodeWork.forget(lab);
      await failingClients.forget(lab);
      await removeDataBackups(getStateFolder(thisHost()), lab);
    },
    // A failed run quotes a warning as its cause, but must not reveal the trouble that a challenge conceals.
    listWarnings: async (lab): Promise<readonly Warning[]> =>
      challenges.isConcealed(lab) ? [] : labs.listProductWarnings(lab),
    // An engine that the caller passes in is not shared with other processes, so it needs no lock.
    ...(options.engineWatch === undefined ? { lockLab } : {}),
  });
  const openLabCapture: OpenCapture = (...args) => openCapture({ engine, labs, images, recipes }, ...args);
  const captureResults = new CaptureResults(getStateFolder(thisHost()), results);
  const captures = new Captures(openLabCapture, (lab, capture) =>
    captureResults.store(lab, capture).catch((error: unknown) => {
      // Report the failure through Results too, since no page may be left to show it, e.g. when the backend exits.
      results.reportStoreFailure(error);
      throw error;
    }),
  );
  const keepWritingService = new KeepWritingService(runs, writingCoordinator, results, failingClients);
  const incidents = new IncidentRecorder(
    labs,
    async (incident): Promise<void> => {
      // Do not store the incident, because Results would reveal the trouble that a challenge conceals.
      if (challenges.isIncidentConcealed(incident)) return;
      await results.figuresByKind.incident.add(incident).catch((error: unknown) => results.reportStoreFailure(error));
    },
    (lab, listener) => keepWritingService.watch(lab, listener),
  );
  const health = {
    // A caller that passes in `targets` has just checked them, so only the engines that were not ready are checked
    // again.
    check: () => (options.targets === undefined ? targets.checkAll() : targets.checkUnready()),
    watch: (onHealth: Parameters<EngineTargets['onChange']>[0]) => {
      onHealth(targets.getHealth());
      return targets.onChange(onHealth);
    },
  };
  targets.onChange(({ state }) => {
    if (state !== 'ready') return;
    labs.handleEngineReady();
    terminals.handleEngineReady();
  });
  // Failures are reported in the engine's health.
  health.check().catch(() => undefined);
  const shutdown = new AbortController();
  if (options.isApp === true) {
    // Home shows what `quorate doctor` or a deploy in a shell has found.
    const stopWatching = new PreflightStore(getStateFolder(thisHost())).watch(() => {
      targets.checkAll().catch(() => undefined);
    });
    shutdown.signal.addEventListener('abort', stopWatching, { once: true });
  }
  // Only closing the workbench rejects this promise.
  const prebuilding =
    options.isApp === true
      ? prebuildAppImages({ targets, images, recipes }, shutdown.signal).catch(() => undefined)
      : Promise.resolve();
  // Walkthroughs and challenges call the handlers through this client. Unlike the user, they see the fault that a
  // challenge conceals.
  const client = createDirectClient(() => handlers);
  const walkthroughs = createWalkthroughs({ client, engine, labs, recipes, terminals: terminals.shells });
  const challengeRecords = openChallengeRecords(getStateFolder(thisHost()));
  // A *job* is work that has to outlast the command that started it. `startJob` starts a detached process, whose own
  // workbench then calls this function. There are three jobs:
  // - `notice-challenge` waits until the fault of a challenge has a warning.
  // - `guard-challenge-check` brings back the nodes that the check of a challenge has taken out, if it is killed.
  // - `guard-timed-links` watches link faults with a duration, and makes them permanent if their end would lose data.
  const runJob: Workbench['runJob'] = async (job, lab) => {
    if (job === 'notice-challenge')
      return targets.checkAll().then(() => challenges.waitForWarning(lab, shutdown.signal));
    if (job === 'guard-challenge-check')
      return targets.checkAll().then(() => challenges.guardLossTest(lab, shutdown.signal));
    const binding = new LabBinding(lab);
    const connectToLab = () => targets.checkAll().then(() => runs.getLabDeps(lab, binding));
    return guardTimedLinks(
      connectToLab,
      lab,
      () => directChanges.makeLinksPermanent(lab, shutdown.signal),
      shutdown.signal,
    );
  };
  const createJobStarter = (job: JobName) => (lab: string) => startJob(getStateFolder(thisHost()), job, lab);
  // The changes that are applied at once instead of as a run, such as link faults.
  const directChanges = new DirectChanges({ engine, labs, images }, history, {
    refuseDuringTrial: (lab) => runs.refuseDuringTrial(lab),
    guardLinks: (...args) => runs.guardLinks(...args),
    startTimedLinksJob: createJobStarter('guard-timed-links'),
  });
  const startNoticeJob = createJobStarter('notice-challenge');
  const challenges = new Challenges({
    client,
    engine,
    openTrials,
    recipes,
    records: challengeRecords,
    results,
    history,
    waitForWarningInBackground: startNoticeJob,
    guardLossTestInBackground: createJobStarter('guard-challenge-check'),
    onSetUp: (lab) => {
      const end = work.begin({ lab, title: formatChallengeSetUpTitle(lab), lacksRollback: true });
      // The error of a failed set-up stays on the page, since it may name the trouble.
      const failure = { state: 'failed', message: 'The challenge was not set up.' } as const;
      return () => end(challenges.find(lab)?.state === 'running' ? { state: 'finished' } : failure);
    },
  });
  // Forwards and lab files act for the user, so their calls must not reveal what a challenge conceals.
  const userClient = createDirectClient(() => userHandlers);
  const forwards = new Forwards({ client: userClient, engine, labs, recipes });
  const labFiles = new LabFiles({ client: userClient, engine, recipes });
  const downloads = new Downloads(engine);
  const applications = new Applications((lab) => runs.getLabDeps(lab), history);
  const handlers = createHandlers({
    engine,
    health,
    targets,
    images,
    recipes,
    needConsents,
    labs,
    runs,
    transfers: new DataTransfers(runs, getStateFolder(thisHost())),
    downloads,
    forwards,
    labFiles,
    directChanges,
    terminals,
    captures,
    captureResults,
    ...(options.storesIncidents === true && { incidents }),
    keepWriting: keepWritingService,
    trials: new Trials(runs, { openTrials, results }, applications),
    results,
    history,
    damagedFiles: new DamagedFiles(getStateFolder(thisHost())),
    walkthroughs,
    challenges,
  });
  const userHandlers: RpcHandlers = withWorkTracking(withChallengeConcealment(handlers, challenges), work);
  // The runs are cancelled first, so that they are undone instead of failing when a service that they use closes.
  let rolledBack: Promise<unknown> | undefined;
  const rollBack = async () => {
    rolledBack ??= Promise.all([work.cancelAll(), labFiles.close(), challenges.close(), walkthroughs.close()]);
    await rolledBack;
  };
  const closeServices = async () => {
    shutdown.abort();
    await prebuilding;
    forwards.closeAll();
    await labFiles.close();
    await downloads.closeAll();
    await challenges.close();
    await walkthroughs.close();
    await terminals.dispose();
    await captures.close();
    await keepWritingService.close();
    await history.flush();
    await runResults.flush();
    await incidents.flush();
    labs.close();
    await targets.close();
  };
  return {
    handlers: userHandlers,
    engine,
    history,
    recipes,
    openCapture: openLabCapture,
    applications,
    openTrials,
    hasRunIn: (labId) => runs.hasRunIn(labId),
    runJob,
    work,
    rollBack,
    close: () => (options.isApp === true ? rollBack().finally(closeServices) : closeServices()),
  };
}

const formatChallengeSetUpTitle = (lab: string) => `Set up the challenge in ${lab}`;

/** Creates the user's engine targets or, for a test, a single target with the test's own engine. */
function createEngineTargets(engineWatch: EngineWatch | undefined): EngineTargets {
  return engineWatch === undefined ? createUserEngineTargets() : new EngineTargets({ mainWatch: engineWatch });
}

/** Returns a warning if another process is changing the lab, or if an earlier change was interrupted. */
async function findChangeWarning(
  engine: Engines,
  runs: Runs,
  openChanges: OpenChanges,
  lab: string,
): Promise<Warning | null> {
  const labEngine = await engine.getForLab(lab);
  if (await runs.isChangedByOtherProcess(lab, labEngine)) return buildOtherProcessWarning(lab);
  const findWarning = async () => {
    const openChange = await openChanges.findApplicable(lab, () => engine.list(lab));
    const replacement = await findReplacementWarning(labEngine, lab);
    return replacement ?? (openChange && buildInterruptedChangeWarning(lab, openChange));
  };
  // A change is also open while it runs, e.g. in this process. So it was only interrupted if no process is working on
  // it, and it has not ended meanwhile.
  return (await findWarning()) === null || (await runs.isChangedByAnyProcess(lab, labEngine)) ? null : findWarning();
}
