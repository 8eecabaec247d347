import { detectUserShell } from '../../shared/shell/user-shell.ts';
import { dirname } from 'node:path';
import type { EngineHealth } from '../../shared/model/engine.ts';
import type { RequestInput } from '../../shared/model/request.ts';
import { withBoundPorts } from '../../shared/network/bound-ports.ts';
import type { TopicValue } from '../../shared/rpc/topics.ts';
import type { Captures } from '../features/captures/captures.ts';
import type { Challenges } from '../features/challenges/challenges.ts';
import type { Downloads } from '../features/downloads/downloads.ts';
import type { Forwards } from '../features/forwards/forwards.ts';
import type { LabFiles } from '../features/lab-files/lab-files.ts';
import type { CaptureResults } from '../features/trials/capture-results.ts';
import type { IncidentRecorder } from '../core/labs/incidents.ts';
import { getLabDocuments } from '../core/labs/documents.ts';
import type { Results } from '../features/trials/results.ts';
import type { Engines } from '../engines/engine.ts';
import type { EngineTargets } from '../engines/routing/engine-targets.ts';
import { sidecarImageName, type Images } from '../engines/images/images.ts';
import type { Trials } from '../features/trials/trials.ts';
import type { KeepWritingService } from '../features/trials/writing/keep-writing-service.ts';
import { watchImageProgress, watchImages } from '../core/recipes/node-images.ts';
import { createImageCalls } from './image-handlers.ts';
import { decodeUserFile } from '../lib/files/read-text-file.ts';
import { validateWithFallback } from '../lib/error-collector.ts';
import { checkFile } from './check-file.ts';
import type { Labs } from '../core/labs/labs.ts';
import { Networks } from '../products/index.ts';
import { previewLinks } from '../core/links/change-links.ts';
import { runPreflight } from '../engines/images/run-preflight.ts';
import { watchLogs } from '../features/logs/watch-logs.ts';
import { withBaseDirectory } from '../core/recipes/catalogue.ts';
import { Uploads } from '../engines/nodes/uploads.ts';
import { RecipeCards } from './recipe-cards.ts';
import type { RecipeStore } from '../core/recipe-folders/recipe-store.ts';
import { readRequest } from '../core/requests/request.ts';
import type { RpcHandlers } from '../lib/rpc/handlers.ts';
import type { DataTransfers } from '../core/runs/data/transfers.ts';
import type { CommandHistory } from '../core/runs/history/history.ts';
import type { DirectChanges } from '../core/runs/history/direct-changes.ts';
import type { NeedConsents } from '../core/runs/need-consents.ts';
import type { Runs } from '../core/runs/runs.ts';
import type { DamagedFiles } from '../lib/state/damaged-files.ts';
import type { Terminals } from '../features/terminals/terminals.ts';
import type { Walkthroughs } from '../features/walkthroughs/walkthroughs.ts';
import { resolveLabNodeNames } from '../core/labs/resolve-node-names.ts';
import { waitForAll } from '../lib/wait-for-all.ts';
import { forecastAddition, forecastRemoval } from '../core/runs/forecast-resize.ts';
import { pickLayer } from '../../shared/model/layer.ts';
import { findRolloutCaution } from '../core/runs/rollout/plan-rollout.ts';

/** How long `lab.inspect` waits for unresponsive sources. */
const inspectTimeoutMs = 10_000;

/** The backend services that the RPC handlers delegate to. */
export interface HandlerDependencies {
  readonly engine: Engines;
  readonly health: {
    /** Checks the health of the engine, or searches for one if there is none yet. */
    check(): Promise<EngineHealth>;
    watch(onHealth: (health: EngineHealth) => void): () => void;
  };
  readonly targets: Pick<EngineTargets, 'list' | 'forgetRemoved' | 'inUse'>;
  readonly images: Images;
  readonly recipes: RecipeStore;
  readonly needConsents: NeedConsents;
  readonly labs: Labs;
  readonly runs: Runs;
  readonly transfers: DataTransfers;
  readonly downloads: Downloads;
  readonly forwards: Forwards;
  readonly labFiles: LabFiles;
  /** The changes that apply at once, without a run, such as stopping a node or cutting a link. */
  readonly directChanges: DirectChanges;
  readonly terminals: Terminals;
  readonly captures: Captures;
  readonly captureResults: CaptureResults;
  /** Records the incidents of watched labs. Present only in the app, not on the command line. */
  readonly incidents?: IncidentRecorder;
  readonly trials: Trials;
  /** Runs the test clients of the Keep writing switch. */
  readonly keepWriting: KeepWritingService;
  readonly results: Results;
  readonly history: Pick<CommandHistory, 'watch'>;
  /** Quorate's own stored files that cannot be read. */
  readonly damagedFiles: DamagedFiles;
  readonly walkthroughs: Walkthroughs;
  readonly challenges: Challenges;
}

/**
 * Maps the RPC contract to the backend services that implement it. The result has three parts:
 * - `calls`: each handler takes an input and an abort signal, and returns one response.
 * - `topics`: each handler takes an input, `push` to send a value, and `end` to end the subscription. It returns a
 *   function that unsubscribes.
 * - `attachTerminal`: connects a client to the byte stream of a terminal.
 */
export function createHandlers(deps: HandlerDependencies): RpcHandlers {
  const { health, targets, images, recipes, labs, runs, terminals, captures, trials, results, walkthroughs } = deps;
  const { challenges, directChanges, transfers, downloads, forwards, labFiles } = deps;
  const networks = new Networks(deps);
  const uploads = new Uploads(deps.engine);
  const recipeCards = new RecipeCards(deps);
  /**
   * Validates a request without an engine, so that invalid input is reported as such even if no engine is reachable.
   * `takenNames` is empty because only an engine can list the existing labs.
   */
  const requireValidRequest = (input: RequestInput): RequestInput => {
    readRequest(input, { recipes, takenNames: [] });
    return input;
  };
  /** Calls `listener` when the engine's health or a recipe changes. Returns a function that unsubscribes. */
  const onEngineOrRecipeChange = (listener: () => void) => {
    const unsubscribers = [health.watch(listener), recipes.onChange(listener)];
    return () => unsubscribers.forEach((unsubscribe) => unsubscribe());
  };
  return {
    calls: {
      'engine.look': () => health.check(),
      'engine.places': ({ check }) => targets.list(check === true),
      'engine.preflight': async ({ on, build = false }, signal) => {
        const target = await deps.engine.getByTarget(on);
        if (build) await images.ensure(sidecarImageName, () => undefined, signal, target);
        return { result: await runPreflight({ engine: target, images }, signal), health: await target.health() };
      },
      'host.shell': () => Promise.resolve(detectUserShell(process)),
      'engine.forget': () => targets.forgetRemoved(),
      // Imported on demand, because it loads TLS, which would slow down every command.
      'remote.add': async (request) => (await import('../engines/incus/add-user-remote.ts')).addUserRemote(request),
      'damaged.remove': ({ path }) => deps.damagedFiles.remove(path),
      'recipe.list': () => recipeCards.list(),
      'recipe.look': async (source) => recipes.review(source),
      'recipe.approve': (approval) => recipes.approve(approval),
      'recipe.allow': (need) => deps.needConsents.setAllowed(need, true),
      'recipe.disallow': (need) => deps.needConsents.setAllowed(need, false),
      'recipe.remove': ({ name }) => recipes.remove(name),
      'recipe.keepTest': ({ hash, result }) => recipes.storeTestResult(hash, result),
      'layer.look': async (layer) => recipes.layers.review(pickLayer(layer)),
      'layer.approve': (layer) => recipes.layers.approve(pickLayer(layer)),
      'lab.recipe': ({ lab }) => recipeCards.getLabRecipe(lab),
      ...createImageCalls(images, targets, deps.engine),
      // Validates a deploy with the engine. If that fails, it also validates without one, to report all invalid values.
      'lab.check': ({ beforeConsent, replace, ...input }) =>
        validateWithFallback(
          () => runs.validateDeploy(input, beforeConsent, replace),
          () => requireValidRequest(input),
        ),
      'lab.setAside': (input) => runs.setAside(input),
      'lab.deploy': async ({ replace, ...input }) => {
        const startedRun = await runs.deploy(requireValidRequest(input), replace);
        // Discard the capture and the Keep writing state of any earlier lab with this name.
        await captures.discard(startedRun.lab);
        deps.keepWriting.clearView(startedRun.lab);
        return startedRun;
      },
      'file.check': async ({ content, fileName, path }) => {
        const text = decodeUserFile(Buffer.from(content, 'base64'), fileName);
        return checkFile(text, fileName, path === undefined ? recipes : withBaseDirectory(recipes, dirname(path)));
      },
      'labFile.export': ({ lab }) => labFiles.export(lab),
      'labFile.preview': (upload) => labFiles.preview(upload),
      'labFile.apply': (application) => labFiles.apply(application),
      // `afresh` uses new observers, so that the view shows what a new process would see.
      'lab.inspect': ({ lab, usage = true, warnings = true, evidence = warnings, afresh = false }) =>
        labs.inspectForUser(lab, {
          timeoutMs: inspectTimeoutMs,
          waitsForWarnings: warnings,
          measuresUsage: usage,
          gathersEvidence: evidence,
          usesSeparateObservers: afresh,
        }),
      'lab.past': async ({ lab, at }) => labs.getPastView(lab, at),
      'lab.script': async (target) => ({ script: await runs.exportScript(target) }),
      'lab.documents': ({ lab }) => getLabDocuments(deps, lab),
      // The templates of the engine's own commands for actions on a node, such as `docker kill`.
      'lab.nodeLines': async ({ lab }) => (await deps.engine.getForLab(lab)).traits.commandLines.nodeActionTemplates,
      'lab.followUps': ({ lab }) => runs.listFollowUps(lab),
      'lab.finish': ({ lab, from, form }) => runs.finish(lab, from, form),
      'lab.destroy': ({ lab, keepSnapshots }) => runs.destroy(lab, keepSnapshots),
      // `lab.act` and `node.act` stop, start or otherwise act on nodes. The guard throws if that would lose data.
      'lab.act': async ({ lab, action, force }) => {
        if (force !== true) await runs.guardNodes(lab, action);
        await directChanges.actOnLab(lab, action);
      },
      'node.act': async ({ lab, node, action, force }) => {
        if (force !== true) await runs.guardNodes(lab, action, [node]);
        await directChanges.actOnNode(lab, node, action);
      },
      'zone.act': async ({ lab, zone, nodes, action, force }) => {
        if (force !== true) await runs.guardNodes(lab, action, nodes, zone);
        await waitForAll(nodes.map((node) => directChanges.actOnNode(lab, node, action)));
      },
      'node.resolve': (input) => resolveLabNodeNames(deps, input),
      'upload.existing': (target, signal) => uploads.findExistingNames(target, signal),
      'upload.start': async (request) => ({ id: await uploads.start(request) }),
      'upload.write': (part) => uploads.write(part),
      'upload.end': ({ id }) => uploads.end(id),
      'upload.cancel': ({ id }) => uploads.cancel(id),
      'download.open': (request, signal) => downloads.open(request, signal),
      'download.read': ({ id }, signal) => downloads.read(id, signal),
      'download.close': ({ id }) => downloads.close(id),
      'forward.choices': ({ lab }) => forwards.listChoices(lab),
      'forward.open': (request, signal) => forwards.open(request, signal),
      'forward.close': ({ id }) => forwards.close(id),
      'link.set': async ({ lab, ...link }, signal) =>
        void (await directChanges.setLinks({ lab, links: [link] }, signal)),
      'links.set': (input, signal) => directChanges.setLinks(input, signal),
      'links.partition': (input, signal) => directChanges.partition(input, signal),
      'links.heal': (input, signal) => directChanges.heal(input, signal),
      'links.preview': async (input) =>
        previewLinks({ engine: await deps.engine.getForLab(input.lab), labs, images }, input),
      'network.inspect': ({ lab }) => networks.inspect(lab),
      'network.past': async ({ lab, at }) => labs.getLogicalNetwork(lab, at),
      'network.flows': ({ lab, id }, signal) => networks.listFlows(lab, id, signal),
      'network.trace': ({ lab, ...request }, signal) => networks.trace(lab, request, signal),
      'capture.start': ({ lab, ...request }, signal) => captures.start(lab, request, signal),
      'capture.stop': ({ lab }) => captures.stop(lab),
      // The user's request waits until the capture is archived (`dismiss`). `captures.discard` would not wait.
      'capture.discard': ({ lab }) => captures.dismiss(lab),
      'capture.packets': async ({ id, from, count }) => captures.require(id).getRows(from, count),
      'capture.sequence': async ({ id, service, ...diagramOptions }) =>
        captures.require(id).getSequenceDiagram(service, diagramOptions),
      'capture.file': async ({ id, from }) => captures.require(id).readChunk(from),
      'member.add': ({ lab, zone, stepByStep }) => runs.addMember(lab, zone, stepByStep),
      'member.replace': ({ lab, node, force, stepByStep }) => runs.replaceMember(lab, node, force ?? false, stepByStep),
      'member.remove': ({ lab, node, force }) => runs.removeMember(lab, node, force ?? false),
      'member.previewAdd': ({ lab, zone }) =>
        runs.preview(lab, (_planner, labDeps) => forecastAddition(labDeps, lab, zone)),
      'member.previewRemove': ({ lab, node, force = false }) =>
        runs.preview(lab, (planner, labDeps) => forecastRemoval(labDeps, planner, lab, { node, force })),
      // An upgrade of all nodes runs as a trial. For any other action, `upgradeLayer` and `upgradeAll` return null.
      'lab.action': async ({ lab, ...request }) =>
        (await trials.upgradeLayer(lab, request)) ??
        (await trials.upgradeAll(lab, request)) ??
        runs.startAction(lab, request),
      'action.caution': async ({ lab, ...request }) => ({
        caution:
          (await findRolloutCaution(await runs.getLabDeps(lab), lab, request)) ??
          (await runs.findActionCaution(lab, request)),
      }),
      'disk.break': ({ lab, ...request }) => runs.breakDisks(lab, request),
      'lab.possibleActions': ({ lab, node }) => runs.listPossibleActions(lab, node ?? null),
      'lab.drill': ({ lab, ...request }) => trials.startDrill(lab, request),
      'drill.repair': ({ runId }) => trials.repair(runId),
      'experiment.list': ({ lab }) => trials.listExperiments(lab),
      'experiment.preview': ({ lab, source, application }) => trials.previewExperiment(lab, source, application),
      'lab.experiment': ({ lab, ...request }) => trials.startExperiment(lab, request),
      'experiment.report': ({ id }) => results.readExperimentReport(id),
      'result.report': ({ kind, id }) => results.readReport(kind, id),
      'result.file': ({ id, from }) => deps.captureResults.readChunk(id, from),
      'proof.preview': ({ lab, ...request }) => trials.previewProof(lab, request),
      'lab.prove': ({ lab, ...request }) => trials.startProof(lab, request),
      'writing.start': ({ lab }) => deps.keepWriting.start(lab),
      'writing.stop': ({ lab }) => deps.keepWriting.stop(lab),
      'snapshot.list': ({ lab }) => runs.listSnapshots(lab),
      'snapshot.take': ({ lab, name, force }) => runs.takeSnapshot(lab, name, force),
      'snapshot.restore': ({ lab, name }) => runs.restoreSnapshot(lab, name),
      'snapshot.remove': ({ lab, name }) => runs.removeSnapshot(lab, name),
      'data.open': async (request, signal) => ({ id: await transfers.open(request, signal) }),
      'data.write': (part, signal) => transfers.withTransfer(part.id, signal, (transfer) => transfer.write(part)),
      'data.preview': ({ id }, signal) => transfers.withTransfer(id, signal, (transfer) => transfer.preview()),
      'data.load': async ({ id, ignoreErrors }) => ({ runId: await transfers.load(id, ignoreErrors) }),
      'data.save': ({ id }, signal) => transfers.withTransfer(id, signal, (transfer) => transfer.save()),
      'data.read': ({ id }, signal) =>
        transfers.withTransfer(id, signal, async (transfer) => ({ base64: await transfer.read() })),
      'data.close': ({ id }) => transfers.close(id),
      'run.cancel': ({ runId }) => runs.cancel(runId),
      'run.retry': ({ runId }) => runs.retry(runId),
      'run.keep': ({ runId }) => runs.keep(runId),
      'run.undo': ({ runId }) => runs.undo(runId),
      'run.reveal': async ({ runId, step, command }) => runs.getUnmaskedCommand(runId, step, command),
      'terminal.open': (request) => terminals.open(request),
      'terminal.resize': ({ terminalId, cols, rows }) => terminals.resize(terminalId, { cols, rows }),
      'terminal.close': ({ terminalId }) => terminals.close(terminalId),
      'terminal.busy': ({ terminalId }) => terminals.getForegroundCommand(terminalId),
      'terminal.list': async ({ lab }) => terminals.list(lab),
      'challenge.list': async () => challenges.list(),
      'challenge.start': (input) => challenges.start(input),
      'challenge.again': ({ lab }, signal) => challenges.restart(lab, signal),
      'challenge.confirm': ({ lab }, signal) => challenges.confirm(lab, signal),
      'challenge.check': ({ lab }, signal) => challenges.check(lab, signal),
      'challenge.hint': ({ lab }, signal) => challenges.revealNextHint(lab, signal),
      'challenge.giveUp': ({ lab }, signal) => challenges.giveUp(lab, signal),
      'challenge.close': ({ lab }) => challenges.leave(lab),
      'walkthrough.start': (input) => walkthroughs.start(input),
      'walkthrough.show': (input) => walkthroughs.showStep(input),
      'walkthrough.jump': (input) => walkthroughs.jumpToStep(input),
      'walkthrough.solve': ({ lab }) => walkthroughs.solveStep(lab),
      'walkthrough.stop': ({ lab }) => walkthroughs.stopSolving(lab),
      'walkthrough.fill': (input) => walkthroughs.fillInCommand(input),
      'walkthrough.run': (input) => walkthroughs.runQuorateCommand(input),
      'walkthrough.answer': (input) => walkthroughs.answerQuestion(input),
      'walkthrough.finish': ({ lab }) => walkthroughs.finish(lab),
      'walkthrough.leave': ({ lab }) => walkthroughs.leave(lab),
      'walkthrough.keepFile': (input) => walkthroughs.storeUploadedFile(input),
      'walkthrough.record': ({ lab }) => walkthroughs.recorders.begin(lab),
      'walkthrough.endRecording': ({ lab }) => walkthroughs.recorders.end(lab),
    },
    topics: {
      engine: (_input, push) => health.watch(push),
      recipes: (_input, push, end) => recipeCards.watchList(push, end),
      labRecipe: ({ lab }, push, end) => recipeCards.watchLab(lab, push, end),
      images: (_input, push) => watchImages(images, recipes, onEngineOrRecipeChange, push),
      imageProgress: (_input, push) => watchImageProgress(images, recipes, push),
      netImage: (_input, push) => images.watchBuildLine(sidecarImageName, push),
      labs: (_input, push) =>
        labs.watchList((list) => {
          runs.keepRunsOfEarlierLabs(list);
          push(list);
        }),
      lab: ({ lab, boundPortsOnly, usage = true, reducedPace = false }, push, end) => {
        // `boundPortsOnly` shrinks each view to the OVN ports that are bound to a chassis.
        const stopWatchingLab = labs.watch(lab, boundPortsOnly ? (view) => push(withBoundPorts(view)) : push, end, {
          needsUsage: usage,
          allowsReducedPace: reducedPace,
        });
        const stopRecordingIncidents = deps.incidents?.track(lab);
        return () => {
          stopRecordingIncidents?.();
          stopWatchingLab();
        };
      },
      network: ({ lab }, push, end) => labs.watchNetwork(lab, push, end),
      events: ({ lab }, push) => labs.watchEvents(lab, push),
      logs: (input, push, end) => watchLogs(deps, input, push, end),
      capture: ({ lab }, push) => captures.watch(lab, push),
      writing: ({ lab }, push) => deps.keepWriting.watch(lab, push),
      dataProgress: ({ id }, push) => transfers.watch(id, push),
      forwards: (_input, push) => forwards.watch(push),
      run: ({ runId }, push) => runs.watch(runId, push),
      runs: (_input, push) => runs.watchAll(push),
      history: ({ lab }, push) => deps.history.watch(lab, push),
      damaged: (_input, push) => deps.damagedFiles.watch(push),
      notStored: (_input, push) => results.watchFailures(push),
      results: (_input, push) => results.watch(push),
      experiments: (_input, push) => results.figuresByKind.experiment.watch(push),
      walkthroughs: (_input, push) => walkthroughs.watchCards(push),
      walkthrough: ({ lab }, push) => walkthroughs.watch(lab, push),
      challenge: ({ lab }, push) => {
        push(challenges.find(lab));
        return challenges.onChange(() => push(challenges.find(lab)));
      },
      recording: ({ lab }, push) => walkthroughs.recorders.watch(lab, push),
      walkthroughFile: ({ name }, push) => walkthroughs.watchFile(name, push),
      terminal: ({ terminalId }, push, end) =>
        terminals.watch(terminalId, (info: TopicValue<'terminal'>) => {
          push(info);
          if (info.state === 'closed') end(null);
        }),
    },
    attachTerminal: (terminalId, sink) => terminals.attach(terminalId, sink),
  };
}
