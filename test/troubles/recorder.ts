import { labelKeys } from '../../electron/engines/labels.ts';
import { viewChannel, type ViewSources } from '../../electron/core/labs/view-builder.ts';
import type { JudgedMoment, WriteWindow } from '../../electron/features/trials/recipe-test/moment.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { recordedNow, type RecordedMoment, type RecordedWrites } from './recording.ts';

/**
 * The inputs from which each lab view was computed. The key is the view's `nodes` array, because shallow copies of a
 * view share it.
 */
const sources = new WeakMap<LabView['nodes'], ViewSources>();
viewChannel.subscribe((message) => sources.set((message as ViewSources).view.nodes, message as ViewSources));

/**
 * Converts a moment (a checkpoint of a trouble's test) into its recorded form. The view is replaced by the engine
 * listing and observations that it was computed from, so that a replay can compute it again. Ids, names, subnets and
 * times, which differ in every lab, are normalised.
 */
export function recordMoment({ view, ...moment }: JudgedMoment): RecordedMoment {
  const { found, observations } = sources.get(view.nodes) ?? {};
  if (found === undefined || observations == null) throw new Error(`The view "${moment.kind}" was not observed here.`);
  const pickLabels = (labels: Readonly<Record<string, string>>) => ({
    [labelKeys.role]: labels[labelKeys.role],
    [labelKeys.addresses]: labels[labelKeys.addresses],
  });
  const omittedFields = { place: undefined, macs: undefined };
  const observed = {
    request: { ...view.request, recipeVersion: undefined },
    nodes: found.nodes.map((node) => ({
      ...node,
      ...omittedFields,
      id: node.node,
      createdAt: 0,
      since: null,
      labels: pickLabels(node.labels),
    })),
    networks: found.networks.map((one) => ({ ...one, ...omittedFields, id: one.name, labels: pickLabels(one.labels) })),
    ...observations,
    // Omit these, because only the canvas shows them.
    network: undefined,
    logical: undefined,
    entities: undefined,
    unconfirmed: undefined,
  };
  const recorded = { ...moment, ...(moment.kind === 'staged' && { writes: recordWrites(moment.writes) }), observed };
  return JSON.parse(withNeutralNames(JSON.stringify(recorded, jsonReplacer(view.at)), view)) as RecordedMoment;
}

function recordWrites({ history, since, now, lastFailure }: WriteWindow): RecordedWrites {
  const recent = history.writes.filter(({ sentAt }) => sentAt >= since).slice(-30);
  return {
    since: since - now,
    pace: history.pace,
    history: recent.map(
      ({ sentAt, endedAt, result }) => `${sentAt - now} ${(endedAt ?? now) - now} ${result ?? 'waiting'}`,
    ),
    lastFailure,
  };
}

/** Replica fields that are not recorded: they change with every write, and only the inspector shows them. */
const replicaDetails = ['log', 'connections', 'notCommitted', 'notApplied', 'facts'];

const dayMs = 86_400_000;

/**
 * Creates a JSON replacer that omits `replicaDetails`, converts maps and sets, and makes timestamps relative to `now`.
 */
const jsonReplacer = (now: number) =>
  function (this: { answers?: unknown }, key: string, value: unknown): unknown {
    if ('serverId' in this && replicaDetails.includes(key)) return undefined;
    if (value instanceof Map) return Object.fromEntries(value);
    if (value instanceof Set) return [...value];
    const isTime = typeof value === 'number' && Math.abs(value - now) < dayMs;
    if (!isTime) return value;
    return key === 'observedAt' && this.answers === true ? recordedNow : Math.round((value - now) / 1000) * 1000;
  };

/** Replaces the lab's name by `lab`, and its subnets by `198.18.N.`. */
function withNeutralNames(text: string, { name, networks }: LabView): string {
  return networks.reduce(
    (renamed, { subnet }, index) => renamed.replaceAll(subnet.replace(/\d+\/\d+$/, ''), `198.18.${index}.`),
    text.replaceAll(name, 'lab'),
  );
}
