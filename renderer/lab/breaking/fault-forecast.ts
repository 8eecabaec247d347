import type { LabView } from '../../../shared/model/lab.ts';
import { hasElections, type FaultReactions } from '../../../shared/model/replication.ts';
import { formatNodeList } from '../../../shared/text/link-summary.ts';
import { listFailoverReadyNodes } from '../../../shared/verdict/activity.ts';
import { findFailureTimeoutMs } from '../../../shared/verdict/failure-timeout.ts';
import { getRolePhrases } from '../../../shared/verdict/role-phrases.ts';
import { listWipeLosses } from '../../../shared/verdict/wipe-forecast.ts';
import { labWords } from '../words.ts';
import type { DisruptiveAction } from './disruptive-action.ts';
import { predictFencingEffect } from './fencing.ts';
import {
  describeExistingOutage,
  describeUnknownState,
  forecastNodeLoss,
  listDatabaseLeaders,
  type ForecastContext,
} from './forecast.ts';
import { getNodeLossOutlook, hasPresentObstacle, listDatabasesLosingLeader } from './outlook.ts';
import { buildWarningForecast, forecastTakeover, type FaultForecast } from './takeover.ts';
import { addWorkloadEffects, listWorkloadEffects, type InstanceFate } from './workload-effects.ts';

const words = labWords.break;

/** A supervisor needs a second or two to restart a server, so a failover with a shorter timeout can come first. */
const minTimeoutForRestartMs = 3000;

/** A fault that takes nodes, or a server on them, away from the cluster. */
export interface NodeFault extends ForecastContext {
  readonly kind: DisruptiveAction | 'power' | 'wipe';
  readonly nodes: readonly string[];
  /** For `process`: the id of the database whose server is killed. Without it, all servers are. */
  readonly database?: string | undefined;
}

/** What each fault does to the instances on its nodes. They do not depend on a database's server there. */
const instanceFates: Readonly<Record<NodeFault['kind'], InstanceFate | null>> = {
  kill: 'stop',
  stop: 'stop',
  restart: 'stop',
  power: 'stop',
  wipe: 'erase',
  pause: 'freeze',
  cut: 'cut',
  process: null,
};

/** Forecasts a fault from the observed state of the lab, and from the reactions that its product is known to have. */
export function forecastFault(view: LabView, fault: NodeFault): FaultForecast {
  const fate = isRefusedWipe(view, fault) ? null : instanceFates[fault.kind];
  const effects = fate === null ? [] : listWorkloadEffects(view, fault.nodes, fate);
  return addWorkloadEffects(forecastDatabases(view, fault), effects);
}

const isRefusedWipe = ({ databases }: LabView, { kind, nodes }: NodeFault): boolean =>
  kind === 'wipe' && databases.some((database) => listWipeLosses(database, nodes).length > 0);

function forecastDatabases(view: LabView, fault: NodeFault): FaultForecast {
  const { kind, nodes } = fault;
  if (kind === 'wipe' && describeUnknownState(view) === null) return forecastWipe(view, fault);
  if (hasPresentObstacle(view))
    return { outlook: getNodeLossOutlook(view, ...nodes), sentences: forecastNodeLoss(view, nodes, fault) };
  if (kind === 'process') return forecastServerKill(view, fault);
  if (kind === 'pause' || kind === 'cut') return forecastWithFencing(view, fault, kind);
  const forecast = forecastLoss(view, fault);
  if (kind === 'power') return withNote(forecast, words.notes.power);
  const readsLikeKill =
    kind === 'stop' && forecast.outlook.text === forecastLoss(view, { kind: 'kill', nodes }).outlook.text;
  return readsLikeKill ? withNote(forecast, words.notes.stop) : forecast;
}

const withNote = ({ outlook, sentences }: FaultForecast, note: string): FaultForecast => ({
  outlook: { ...outlook, note },
  sentences,
});

/** Forecasts that these databases lose their servers on the nodes. */
function forecastLoss(view: LabView, fault: NodeFault, databases = view.databases): FaultForecast {
  const { kind, nodes } = fault;
  const affectedView = { ...view, databases };
  const outlook = getNodeLossOutlook(affectedView, ...nodes);
  const sentences = forecastNodeLoss(affectedView, nodes, fault);
  // After a restart, the node can be back before any timeout has expired.
  if (outlook.mark !== 'ok' || kind === 'restart') return { outlook, sentences };
  const takeover = forecastTakeover(view, { nodes, databases, isCleanShutdown: kind === 'stop' });
  return { outlook: takeover.outlook, sentences: [...sentences, ...takeover.sentences] };
}

/** Forecasts a fault that leaves the node on, which matters to a failover manager that fences. */
function forecastWithFencing(view: LabView, fault: NodeFault, kind: 'pause' | 'cut'): FaultForecast {
  const fencing = predictFencingEffect(view, fault.nodes[0] ?? '', kind);
  const { outlook, sentences } = forecastLoss(fencing.view, fault);
  const note = kind === 'cut' && fencing.sentences.length > 0 ? words.notes.fencing : words.notes[kind];
  return withNote({ outlook, sentences: [...sentences, ...fencing.sentences] }, note);
}

/** Forecasts the kill of one server. The node's other databases and programs keep running. */
function forecastServerKill(view: LabView, fault: NodeFault): FaultForecast {
  const databases = view.databases
    .filter(({ id }) => id === (fault.database ?? id))
    .map((database) => ({ ...database, parts: [] }));
  const loss = forecastLoss(view, fault, databases);
  const withPrimary = listDatabasesLosingLeader({ ...view, databases }, fault.nodes).find((one) => !hasElections(one));
  const manager = withPrimary?.promotedBy;
  if (loss.outlook.mark === 'danger') {
    const doesDrillPromote =
      withPrimary !== undefined && manager === undefined && listFailoverReadyNodes(withPrimary).length > 0;
    const text = doesDrillPromote ? words.outlook.needsPromotionByDrill : words.outlook.needsRestart;
    return { ...loss, outlook: { mark: 'danger', text } };
  }
  if (withPrimary === undefined || manager === undefined) return withNote(loss, words.notes.process);
  const { short, traits } = withPrimary;
  const hasTimeToRestart = (findFailureTimeoutMs(view, withPrimary) ?? 0) >= minTimeoutForRestartMs;
  return traits.forecast?.restartsInPlace === true && hasTimeToRestart
    ? buildWarningForecast(
        words.outlook.restartsInPlace,
        words.reactions.restartsInPlace(short, formatNodeList(fault.nodes)),
      )
    : buildWarningForecast(
        words.outlook.restartsOrFailsOver,
        words.reactions.restartsOrFailsOver(short, manager, getRolePhrases(withPrimary)),
      );
}

/** Forecasts a wipe: its refusal, or a kill and what becomes of the empty node. */
function forecastWipe(view: LabView, fault: NodeFault): FaultForecast {
  const { nodes } = fault;
  const [refusal] = view.databases.flatMap((database) => listWipeLosses(database, nodes));
  if (refusal !== undefined)
    return {
      outlook: { mark: 'danger', text: words.outlook.wipeRefused },
      sentences: [words.reactions.refusesWipe, refusal.description],
    };
  const { outlook, sentences } = forecastLoss(view, fault);
  const databases = view.databases.filter(({ replicas }) =>
    replicas.some(({ node, kind }) => nodes.includes(node) && kind !== 'none'),
  );
  const conclude = (text: string, ...conclusion: readonly string[]): FaultForecast => ({
    outlook: outlook.mark === 'danger' ? { ...outlook, note: text.toLowerCase() } : { mark: 'warn', text },
    sentences: [...sentences, ...conclusion],
  });
  const subject = formatNodeList(nodes);
  const listNames = (reaction: FaultReactions['afterWipe']) =>
    databases.filter(({ traits }) => traits.forecast?.afterWipe === reaction).map(({ short }) => short);
  const unjoinable = listNames('replace');
  if (unjoinable.length > 0)
    return conclude(
      words.outlook.mustBeReplaced,
      words.reactions.mustBeReplaced(subject, unjoinable.length < databases.length ? unjoinable : []),
    );
  const withStaleVote = listNames('new-server');
  if (withStaleVote.length > 0)
    return conclude(words.outlook.leavesStaleVote, words.reactions.leavesStaleVote(subject, withStaleVote));
  // A database whose quorum clients do not need holds none of their data.
  const withData = databases.filter(({ withoutQuorum }) => withoutQuorum === undefined);
  return withData.length > 0 && withData.every(({ traits }) => traits.forecast?.afterWipe === 'resync')
    ? conclude(words.outlook.resyncs, words.reactions.resyncs(subject))
    : conclude(words.outlook.restartsEmpty);
}

/** Describes what a node leads and what the fault does, as the text of its confirmation. */
export function describeFault(view: LabView, fault: NodeFault): string {
  const [node = '', secondNode] = fault.nodes;
  const namesRoles = secondNode === undefined && !isRefusedWipe(view, fault) && describeUnknownState(view) === null;
  const databases = view.databases.filter(({ id }) => fault.kind !== 'process' || id === (fault.database ?? id));
  const led = namesRoles ? listDatabaseLeaders({ ...view, databases }).filter((leader) => leader.node === node) : [];
  const namedDatabases = led.filter(hasElections).map(({ short }) => short);
  const primaryDatabase = led.find((database) => !hasElections(database));
  const { sentences } = forecastFault(view, { ...fault, namedDatabases });
  const existingOutage = describeExistingOutage(view);
  if (sentences.length === 0) return existingOutage ?? `${words.noDatabaseAffected}.`;
  return [
    ...(existingOutage === null ? [] : [existingOutage]),
    ...(primaryDatabase === undefined ? [] : [words.nodeIsPrimary(node, getRolePhrases(primaryDatabase))]),
    ...(namedDatabases.length === 0 || primaryDatabase !== undefined
      ? []
      : [describeLedDatabases(view, node, namedDatabases)]),
    ...sentences.map((sentence) => `${sentence}.`),
  ].join(' ');
}

/** Says which databases a node leads. They are only named if the lab has others. */
function describeLedDatabases({ databases }: LabView, node: string, names: readonly string[]): string {
  if (names.length < databases.length) return words.nodeLeads(node, names);
  return names.length === 1 ? words.nodeIsLeader(node) : words.nodeLeadsAll(node, names.length);
}
