import { labelKeys } from '../../electron/engines/labels.ts';
import { NodeExitTracker } from '../../electron/core/labs/node-exit-tracker.ts';
import { LabWatch } from '../../electron/core/labs/lab-watch.ts';
import { FlightRecorder } from '../../electron/core/labs/recorder.ts';
import type { Observations, Observer } from '../../electron/core/observers/observer.ts';
import type { Recipe } from '../../electron/core/recipes/recipe.ts';
import { WriteHistory } from '../../electron/features/trials/write-history.ts';
import type { WriteWindow } from '../../electron/features/trials/recipe-test/moment.ts';
import type { WriteResult } from '../../shared/model/experiment.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { FakeEngine } from '../fakes/engines/fake-engine.ts';
import { recordedNow, type RecordedObservations, type RecordedWrites } from './recording.ts';

const toMap = <T>(entries: Record<string, T> = {}) => new Map(Object.entries(entries));

/**
 * Replays recorded observations through the current backend's `LabWatch`, and returns the lab view that it computes.
 */
export function replayView(recipe: Recipe, { request, nodes, networks, ...recorded }: RecordedObservations): LabView {
  const observations: Observations = {
    ...recorded,
    services: toMap(recorded.services),
    answers: toMap(recorded.answers),
    versions: toMap(recorded.versions),
    zones: toMap(recorded.zones),
    disks: toMap(recorded.disks),
    unfinishedMembers: new Set(recorded.unfinishedMembers),
  };
  const ignore = () => undefined;
  const observer: Observer = { updateNodes: ignore, current: () => observations, isSettled: () => true, close: ignore };
  // The observations already have the roles and member lists that were read from the files of stopped nodes.
  const replayed = { ...recipe, observe: () => observer };
  delete replayed.listDatabasesStartingAsPrimary;
  delete replayed.readStoredMembership;
  const now = () => recordedNow;
  const watch = new LabWatch({
    lab: request.name,
    engine: new FakeEngine(),
    recipes: new Map([[request.recipe, replayed]]),
    exitTracker: new NodeExitTracker(),
    recorder: new FlightRecorder(now, false),
    now,
    records: {},
    onSummaryChange: ignore,
  });
  const labelled = nodes.map((node) => ({
    ...node,
    labels: { ...node.labels, [labelKeys.request]: JSON.stringify({ ...request, recipeVersion: recipe.version }) },
  }));
  watch.setListing({ nodes: labelled, networks, listingErrors: [] });
  watch.subscribe({ onView: ignore, onEnd: ignore, needsUsage: false });
  const view = watch.buildView();
  watch.close();
  if (view?.observed !== true) throw new Error('The recording has no lab.');
  return view;
}

/** Rebuilds a client's write history from its recorded `SENT ENDED RESULT` lines. */
export function replayWrites({ history: lines, pace, ...rest }: RecordedWrites): WriteWindow {
  const history = new WriteHistory(pace);
  for (const [n, line] of lines.entries()) {
    const [sentAt, endedAt, result] = line.split(' ');
    const end = history.recordSend(n, Number(sentAt));
    if (result !== 'waiting') end(result as WriteResult, Number(endedAt));
  }
  return { ...rest, history, now: recordedNow };
}
