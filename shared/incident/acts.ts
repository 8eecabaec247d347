import type { LabEvent } from '../model/event.ts';
import { actVerbs, type HistoryAct, type HistoryEntry } from '../model/history.ts';
import type { LabView } from '../model/lab.ts';
import type { Millis } from '../model/observed.ts';
import { hasTrait, type Warning } from '../model/warning.ts';
import { compareByTime } from './faults.ts';
import type { IncidentFault } from './incident-fault.ts';
import { changeSettleMs, getEventTime } from './onset.ts';

const trialKinds = ['drill', 'experiment', 'prove'] as const;

/** The kinds of run that inject faults of their own. */
export type TrialKind = (typeof trialKinds)[number];

/** Something that the user has done to a lab, according to its command history. */
export interface UserAct {
  readonly verb: HistoryAct['verb'] | TrialKind;
  readonly nodes: readonly string[];
  /** Its title in the command history. */
  readonly title: string;
  readonly at: Millis;
  /** Infinity while it is in progress. */
  readonly endedAt: Millis;
}

/** A fault, with the act that has caused it if the command history has one. */
export interface AttributedFault extends IncidentFault {
  readonly act?: UserAct;
}

/** For this long after a wipe, a server that has not come back is put down to it. */
const wipeAftermathMs = 120_000;

/** The engine, which dates the exit of a node, can run on a machine with another clock. */
const clockSlackMs = 1000;

/** Whether an act's verb is that of a trial. */
export const isTrialKind = (verb: string): verb is TrialKind => trialKinds.some((kind) => kind === verb);

/** Whether a time lies within an act, or so soon after it that the lab may only then have shown its effect. */
export const isDuringAct = ({ at, endedAt }: UserAct, time: Millis): boolean =>
  time >= at && time <= endedAt + changeSettleMs;

/**
 * Lists what the user had done by `now`, oldest first. It leaves out what has failed, and what the restore of a
 * snapshot has undone.
 */
export function listUserActs(history: readonly HistoryEntry[], now: Millis): readonly UserAct[] {
  const entries = history.filter(({ state, startedAt }) => startedAt <= now && ['running', 'done'].includes(state));
  return entries
    .slice(entries.findLastIndex(({ kind }) => kind === 'restore-snapshot') + 1)
    .flatMap(({ kind, act, title, startedAt, endedAt }) => {
      const verb = isTrialKind(kind) ? kind : actVerbs.find((one) => one === act?.verb);
      if (verb === undefined) return [];
      return [{ verb, nodes: act?.nodes ?? [], title, at: startedAt, endedAt: endedAt ?? Infinity }];
    });
}

/**
 * Pairs each fault with the act that has caused it. The act also dates a fault whose beginning was not observed, so the
 * faults are sorted again.
 */
export function attributeFaults(
  lab: Pick<LabView, 'nodes' | 'at'>,
  faults: readonly IncidentFault[],
  acts: readonly UserAct[],
  events: readonly LabEvent[],
): readonly AttributedFault[] {
  const findAct = (fault: IncidentFault) => {
    if (fault.kind === 'links') return findLinkAct(fault, acts);
    return fault.kind === 'node' ? findNodeAct(lab, fault, acts) : findDiskAct(fault, acts, events, lab.at);
  };
  return faults
    .map((fault): AttributedFault => {
      const { at } = fault;
      const act = findAct(fault) ?? acts.find((one) => isTrialKind(one.verb) && at !== null && isDuringAct(one, at));
      return act === undefined ? fault : { ...fault, act, at: dateFault(fault, act) };
    })
    .toSorted(compareByTime);
}

function dateFault({ at }: IncidentFault, act: UserAct): Millis {
  // A server that is stopped cleanly hands its roles over before its node exits.
  if (at === null || act.verb === 'stop' || act.verb === 'wipe') return act.at;
  return Math.max(act.at, Math.min(at, act.endedAt));
}

/** Only Quorate changes links, so their fault is that of the last such change, unless a trial has run since. */
function findLinkAct({ warnings, at }: IncidentFault, acts: readonly UserAct[]): UserAct | undefined {
  const verb = warnings.some(({ code }) => code === 'link/cut') ? 'partition' : 'degrade';
  const act = acts.findLast(
    (one) => one.verb === verb || one.verb === 'heal' || (isTrialKind(one.verb) && (at ?? Infinity) >= one.at),
  );
  return act?.verb === verb ? act : undefined;
}

/** Finds the first of the acts that took the nodes of a fault down. Each of these nodes must have one. */
function findNodeAct(lab: Pick<LabView, 'nodes'>, fault: IncidentFault, acts: readonly UserAct[]): UserAct | undefined {
  const nodeActs = lab.nodes
    .filter(({ name }) => fault.nodes.includes(name))
    .map(({ name, state, cut, since }) => {
      const ownActs = acts.filter(({ nodes }) => nodes.includes(name));
      if (cut && (state === 'running' || fault.fencer !== undefined)) {
        const act = ownActs.findLast(({ verb }) => verb === 'cut' || verb === 'reconnect');
        return act?.verb === 'cut' ? act : undefined;
      }
      // A stop of the whole lab also names the nodes that were down already.
      const wasDownBefore = ({ verb, at }: UserAct) =>
        verb === 'stop' && state === 'stopped' && (since ?? Infinity) < at - clockSlackMs;
      const act = ownActs.findLast((one) => one.verb !== 'cut' && one.verb !== 'reconnect' && !wasDownBefore(one));
      const verbs = state === 'paused' ? ['pause'] : ['kill', 'stop', 'restart', 'power', 'wipe', 'other'];
      // A node that went down long after the act has been started in between, by other means than Quorate.
      const isCause = act !== undefined && verbs.includes(act.verb) && (since ?? 0) <= act.endedAt + changeSettleMs;
      return isCause && (act.verb !== 'other' || isDuringAct(act, since ?? 0)) ? act : undefined;
    });
  return nodeActs.includes(undefined) ? undefined : acts.find((act) => nodeActs.includes(act));
}

const suggestsLostData = (warning: Warning) =>
  hasTrait(warning, 'unusable') || ['replica/crashing', 'node/not-a-member', 'member/other-id'].includes(warning.code);

/** Finds the disk fault or the wipe behind a fault that only warnings show. */
function findDiskAct(
  { nodes: [node = ''], warnings }: IncidentFault,
  acts: readonly UserAct[],
  events: readonly LabEvent[],
  now: Millis,
): UserAct | undefined {
  const ownActs = acts.filter(({ nodes }) => nodes.includes(node));
  if (warnings.some(({ code }) => code === 'disk/fault')) return ownActs.findLast(({ verb }) => verb === 'disk');
  const act = ownActs.findLast(({ verb }) => verb === 'wipe' || verb === 'other');
  if (act?.verb !== 'wipe') return undefined;
  const aftermathEnd = act.endedAt + wipeAftermathMs;
  const listServerEvents = (since: Millis) =>
    events
      .filter((event) => event.attributes['node'] === node && getEventTime(event) > since)
      .map(({ attributes }) => attributes);
  // Some products rebuild a wiped replica by themselves. A later fault then has another cause.
  const isCause = warnings.some(suggestsLostData)
    ? !listServerEvents(aftermathEnd).some(({ was }) => was === 'responding')
    : now <= aftermathEnd && !listServerEvents(act.at).some(({ is }) => is === 'responding');
  return isCause ? act : undefined;
}
