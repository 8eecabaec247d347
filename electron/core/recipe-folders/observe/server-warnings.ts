import { hasVotes, type DatabaseView, type Replica } from '../../../../shared/model/database.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { memberActions } from '../../../../shared/model/member-actions.ts';
import { followingOf } from '../../../../shared/verdict/activity.ts';
import { copyWords } from '../../../../shared/verdict/copy-words.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import { actionRemedy, advise, quoted, type Advice } from '../../../../shared/verdict/remedy.ts';
import type { Lasts } from '../../observers/lasting.ts';
import { foreignWarning } from '../../observers/quorum-remedies.ts';
import { replicaOn } from '../../recipes/promote-by-hand.ts';
import { startServicesId, type RecipeFile } from '../format/recipe-file.ts';
import type { StatusFailure } from './ask-status.ts';
import type { NodeReport } from './database-view.ts';
import { bestLine, type Diagnosis, type Symptom } from './diagnose.ts';

/**
 * Milliseconds that a problem must last. Nodes are asked at different times, a supervisor restarts a server, and a
 * follower connects again.
 */
export const delays = { role: 1200, server: 2000, connection: 6000 } as const;

/** What the warnings about one database come from. */
export interface WarningFacts {
  readonly lab: string;
  readonly file: RecipeFile;
  readonly view: DatabaseView;
  readonly reports: readonly NodeReport[];
  readonly diagnosis: Diagnosis;
  /** To be called only for a node with a problem, since its logs are read from then on. */
  symptom(node: string): Symptom;
}

type Found = Pick<Warning, 'code' | 'message' | 'peers'> & Advice;

/** The warning about the server on one node, if it has a problem. */
export function serverWarnings(facts: WarningFacts, report: NodeReport, lasts: Lasts): readonly Warning[] {
  const { name: node } = report;
  const replica = replicaOn(facts.view, node);
  if (replica === undefined || report.state !== 'running' || report.asking) return [];
  if (!replica.answers) facts.symptom(node);
  // A server that keeps crashing changes between its states, so they share one delay.
  if (!replica.answers && !lasts(`down ${node}`, delays.server)) return [];
  const found =
    asMember(facts, report, replica, lasts) ??
    (replica.answers ? asCopy(facts, report, replica, lasts) : asSilent(facts, report, replica));
  if (found === null) return [];
  const isOfSetUp = !report.hasWorked && report.isMarked !== true;
  const mayPass = isOfSetUp && found.code !== 'status/failed' && found.code !== 'replica/crashing';
  return [{ ...found, node, ...(mayPass ? { unfinished: true } : {}) }];
}

/** A node that the cluster does not count, or that does not know the cluster. */
function asMember(facts: WarningFacts, { isMarked }: NodeReport, replica: Replica, lasts: Lasts): Found | null {
  const { lab, file, view, diagnosis } = facts;
  const { node } = replica;
  const byHand = { fix: 'Save what you need from it. Then erase its data, and let it join again.' };
  const replace = diagnosis.repair(memberActions.remove.id, node) ?? byHand;
  if (replica.foreign === true) {
    const { code, message, ...advice } = foreignWarning(lab, view, replica);
    return { code, message, ...(file.join.length === 0 ? byHand : advice) };
  }
  if (isMarked !== false && isRemoved(view, replica) && lasts(`removed ${node}`, delays.server))
    return { code: 'node/removed', message: `${view.short} no longer counts ${node} as a member.`, ...replace };
  if (isMarked !== true || replica.kind !== 'none') return null;
  const known = diagnosis.known(facts.symptom(node));
  if (!lasts(`none ${node}`, delays.server)) return null;
  return { code: 'replica/lost', message: `${view.short} is no longer set up on ${node}.`, ...(known ?? replace) };
}

function asSilent(
  facts: WarningFacts,
  { name: node, failure, isCrashing }: NodeReport,
  replica: Replica,
): Found | null {
  const { lab, file, view, diagnosis } = facts;
  const symptom = facts.symptom(node);
  if (isCrashing)
    return {
      code: 'replica/crashing',
      message: `${view.short} keeps crashing on ${node}.`,
      ...diagnosis.advice(symptom),
    };
  if (failure !== null) return asFailed(facts, symptom, failure);
  if (replica.kind !== 'stopped') return null;
  const message = `${view.short} is stopped on ${node}.`;
  // A service that runs is trying to start the server itself.
  const isTried = (symptom.look?.services.get(symptom.service ?? '')?.pid ?? null) !== null;
  const known = isTried ? diagnosis.known(symptom) : null;
  const quote = bestLine(symptom);
  const start = file.services.length === 0 ? {} : advise(lab, 'Start it', startRemedy(file, node));
  return { code: 'replica/stopped', message, ...(known ?? { ...start, ...(quote === null ? {} : { quote }) }) };
}

function asFailed({ lab, file, view, diagnosis }: WarningFacts, symptom: Symptom, failure: StatusFailure): Found {
  const { node } = symptom;
  const error = failure.error === '' ? null : { node, text: failure.error };
  const known = diagnosis.known({ ...symptom, error });
  if (failure.isRefusal === true)
    return { code: 'status/refused', message: `${view.short} on ${node} refuses to report its state.`, ...known };
  // If it fails everywhere, the script is the likelier cause.
  const worksElsewhere = view.replicas.some(({ answers }) => answers);
  const why =
    worksElsewhere && failure.hasExited === true && error !== null
      ? error.text.replace(/\.$/, '')
      : `its status script ${failure.problem}`;
  const message = `The state of ${view.short} on ${node} is unknown: ${why}.`;
  if (known !== null) return { code: 'status/failed', message, ...known };
  const run = { do: 'type', node, command: `node-status ${view.id}` } as const;
  const mayHang = file.services.length > 0 && (failure.isLate === true || worksElsewhere);
  const restart = startRemedy(file, node);
  const quote = error ?? bestLine(symptom);
  return {
    code: 'status/failed',
    message,
    fix: mayHang
      ? `If the server hangs, restart it: ${quoted(lab, restart)}. To see what the script says: ${quoted(lab, run)}`
      : `Either the server does not respond, or the script has a mistake. To run it: ${quoted(lab, run)}`,
    remedies: mayHang ? [restart, run] : [run],
    ...(quote === null ? {} : { quote }),
  };
}

const startRemedy = ({ actions }: RecipeFile, node: string) =>
  actionRemedy(actions.find(({ repairs }) => repairs === 'server')?.id ?? startServicesId, node);

/** A server that responds, but does not take part. */
function asCopy(facts: WarningFacts, { report, isMarked }: NodeReport, replica: Replica, lasts: Lasts): Found | null {
  const { view, diagnosis } = facts;
  const { node } = replica;
  const { state, leader } = quorumOf(view);
  const explained = (code: Found['code'], message: string, delay: number): Found | null => {
    const symptom = facts.symptom(node);
    if (!lasts(`${code} ${node}`, delay)) return null;
    // The recipe's own sentence is a warning already, which has the advice.
    return { code, message, peers: [], ...(report?.warning === undefined ? diagnosis.advice(symptom) : {}) };
  };
  if (hasVotes(view) && report?.role === 'learner')
    return lasts(`learner ${node}`, delays.server)
      ? {
          code: 'replica/learner',
          message: `${node} is a ${replica.role} of ${view.short}: it copies the data, but has no vote.`,
        }
      : null;
  const { impaired } = replica;
  if (impaired?.cause === 'behind' || impaired?.cause === 'unreachable') {
    const effect = hasVotes(view) ? 'Its vote does not count.' : 'A failover to it would lose writes.';
    return explained(`replica/${impaired.cause}`, `${impaired.message}. ${effect}`, 0);
  }
  // Without a leader, nobody follows one, and that has its own warning.
  if (state !== 'quorum' || replica.cut === true) return null;
  if (isMarked === true && (report?.role === 'candidate' || report?.role === 'joining')) {
    // Such a group forgets an absent member, so nothing else shows that it is missing.
    const delay = view.traits.leaderless === true ? 0 : delays.connection;
    const group =
      leader === null ? `is outside the group of ${view.short}` : `does not follow ${leader} in ${view.short}`;
    return explained('replica/outside', `${node} ${group}: it is ${replica.status ?? replica.role}.`, delay);
  }
  const following = followingOf(replica, view);
  if (following?.state !== 'outOfSync') return null;
  const message = `The ${copyWords(view).backup} on ${node} does not replicate: ${following.why}.`;
  return explained('replica/not-in-sync', message, delays.connection);
}

/** Whether the leader does not list a node that has a copy. */
function isRemoved(view: DatabaseView, { node, kind }: Replica): boolean {
  const servers = replicaOn(view, quorumOf(view).leader ?? '')?.servers ?? [];
  return (
    kind !== 'none' &&
    kind !== 'joining' &&
    servers.length > 0 &&
    servers.every((server) => server.node !== node && server.node !== null)
  );
}
