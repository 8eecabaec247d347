import { label } from '../../electron/engines/labels.ts';
import { viewChannel, type ViewSources } from '../../electron/core/labs/lab-watch.ts';
import type { Moment, WriteWindow } from '../../electron/features/trials/recipe-test/moment.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { recordedNow, type RecordedMoment, type RecordedWrites } from './recording.ts';

/** Copies of a view keep its list of nodes. */
const sources = new WeakMap<LabView['nodes'], ViewSources>();
viewChannel.subscribe((message) => sources.set((message as ViewSources).view.nodes, message as ViewSources));

/** Replaces the view of a moment by what it was made from, without what differs in every lab. */
export function recordMoment({ view, ...moment }: Moment): RecordedMoment {
  const { found, observations } = sources.get(view.nodes) ?? {};
  if (found === undefined || observations == null) throw new Error(`The view "${moment.is}" was not observed here.`);
  const labelsOf = (all: Readonly<Record<string, string>>) => ({
    [label.role]: all[label.role],
    [label.addresses]: all[label.addresses],
  });
  const shortened = { place: undefined, macs: undefined };
  const observed = {
    request: { ...view.request, recipeVersion: undefined },
    nodes: found.nodes.map((node) => ({
      ...node,
      ...shortened,
      id: node.node,
      createdAt: 0,
      since: null,
      labels: labelsOf(node.labels),
    })),
    networks: found.networks.map((one) => ({ ...one, ...shortened, id: one.name, labels: labelsOf(one.labels) })),
    ...observations,
    // Only the canvas shows these.
    network: undefined,
    logical: undefined,
    entities: undefined,
  };
  const recorded = { ...moment, ...(moment.is === 'staged' && { writes: recordWrites(moment.writes) }), observed };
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

/** These change with every write, and only the inspector shows them. */
const replicaDetails = ['log', 'connections', 'notCommitted', 'notApplied', 'facts'];

const dayMs = 86_400_000;

const jsonReplacer = (now: number) =>
  function (this: { answers?: unknown }, key: string, value: unknown): unknown {
    if ('serverId' in this && replicaDetails.includes(key)) return undefined;
    if (value instanceof Map) return Object.fromEntries(value);
    if (value instanceof Set) return [...value];
    const isTime = typeof value === 'number' && Math.abs(value - now) < dayMs;
    if (!isTime) return value;
    return key === 'observedAt' && this.answers === true ? recordedNow : Math.round((value - now) / 1000) * 1000;
  };

function withNeutralNames(text: string, { name, networks }: LabView): string {
  return networks.reduce(
    (renamed, { subnet }, at) => renamed.replaceAll(subnet.replace(/\d+\/\d+$/, ''), `198.18.${at}.`),
    text.replaceAll(name, 'lab'),
  );
}
