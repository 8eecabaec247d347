import type { Warning } from '../../../../../shared/model/warning.ts';
import { getQuorum } from '../../../../../shared/verdict/quorum.ts';
import { advise, quoteRemedy } from '../../../../../shared/verdict/remedy.ts';
import type { ObservedLab, ProductWatch } from '../../../../core/observers/observed-lab.ts';
import type { Observations } from '../../../../core/observers/observer.ts';
import { hasOlderImage, type KnownNodes } from '../../../../core/recipes/service-commands.ts';
import { clusterDatabase, getDatabaseFile } from '../commands.ts';
import { formatSnapCommand, getServerService } from '../services.ts';
import { buildEnableCentralRemedy, defaultCentralCount } from '../role-rules.ts';

/** What the warnings of a MicroOVN lab are adapted to. */
export interface AdviceContext {
  readonly lab: string;
  readonly nodes: KnownNodes;
  readonly observations: Pick<Observations, 'databases' | 'logical' | 'services'>;
}

/** Wraps the observer of a MicroOVN lab, to adapt the warnings that all OVN recipes share to MicroOVN's behaviour. */
export const withMicroovnAdvice = (lab: ObservedLab, watch: ProductWatch): ProductWatch => ({
  reactToChange: () => watch.reactToChange?.(),
  getObservations: (hasPersisted) => {
    const observations = watch.getObservations(hasPersisted);
    const context = { lab: lab.request.name, nodes: lab.nodes.all, observations };
    return { ...observations, warnings: observations.warnings.map((warning) => adaptWarning(warning, context)) };
  },
});

/** Returns a warning with MicroOVN's explanation and repair, or unchanged if they do not differ from OVN's. */
export function adaptWarning(warning: Warning, context: AdviceContext): Warning {
  return (
    adviseRejoin(warning, context) ??
    explainDepartedChassis(warning, context) ??
    explainSecondCluster(warning, context) ??
    adviseAnotherCentral(warning, context) ??
    warning
  );
}

/**
 * A server that is no longer in its Raft cluster joins again if it starts without its file, as with ovn-ctl. The node
 * need not be replaced, unless it has an older image, whose servers do not join by themselves.
 */
function adviseRejoin(warning: Warning, { lab, nodes, observations }: AdviceContext): Warning | null {
  const { code, node, quote } = warning;
  const database = observations.databases.find(({ id }) => id === warning.database);
  if (node === undefined || database === undefined || database.id === clusterDatabase.id) return null;
  // ovsdb-server 3.5 refuses a file in which it has recorded that it left.
  const refusesOldFile = /left the cluster/.test(quote?.text ?? '');
  if (code !== 'replica/kicked' && !refusesOldFile) return null;
  // The file may only go if the others accept writes without it.
  const canJoin = getQuorum(database).leader !== null && observations.services.get(node)?.includes('central') === true;
  if (!canJoin || hasOlderImage(nodes, node)) return null;
  const service = getServerService(database.id);
  const steps = [
    formatSnapCommand('stop', service),
    `rm -f ${getDatabaseFile(database.id)}`,
    formatSnapCommand('start', service),
  ];
  return {
    code,
    node,
    database: database.id,
    message: refusesOldFile
      ? `${database.short} does not start on ${node}, because it has left Raft.`
      : warning.message,
    ...(quote === undefined ? {} : { quote }),
    ...(warning.unfinished === true ? { unfinished: true } : {}),
    ...advise(lab, 'Start its server without the old file, and it joins again', {
      do: 'type',
      node,
      command: steps.join(' && '),
    }),
  };
}

/** An ovn-controller that exits cleanly removes its chassis and its tunnels, so its workloads lose the other nodes. */
function explainDepartedChassis(warning: Warning, { observations: { logical } }: AdviceContext): Warning | null {
  const { code, node, remedies = [] } = warning;
  const isControllerStopped = remedies.some(
    (remedy) => remedy.do === 'type' && remedy.command === formatSnapCommand('start', 'chassis'),
  );
  if (code !== 'chassis/not-working' || !isControllerStopped || logical?.sb.answers !== true) return null;
  if (logical.chassis.some(({ name, hostname }) => name === node || hostname === node)) return null;
  return {
    ...warning,
    message: `ovn-controller on ${node} is not running. A clean stop removes its chassis from OVN SB, so the workloads there cannot reach other nodes.`,
  };
}

/**
 * Two MicroOVN clusters that share one Northbound and one Southbound are MicroOVN's datapath-only mode, so nothing must
 * be replaced.
 */
function explainSecondCluster(warning: Warning, { observations }: AdviceContext): Warning | null {
  const { code, node, database } = warning;
  if (code !== 'replica/foreign' || database !== clusterDatabase.id || node === undefined) return null;
  const hasSecondOvnDatabase = observations.databases.some(
    ({ id, replicas }) => id !== clusterDatabase.id && replicas.some(({ foreign }) => foreign === true),
  );
  // The lack of a second OVN database proves nothing, since a bootstrap creates those last.
  const sharesOvn =
    observations.logical?.chassis.some(({ hostname }) => hostname === node) === true ||
    observations.databases.some(
      ({ id, replicas }) =>
        id !== clusterDatabase.id && replicas.some((one) => one.node === node && one.votes === true),
    );
  if (hasSecondOvnDatabase || !sharesOvn) return null;
  return {
    code,
    node,
    database,
    message: `${node} is in a second MicroOVN cluster, whose quorum the headline does not cover.`,
    fix: 'Nothing needs repair if this is the datapath-only mode, in which one cluster uses the OVN databases of the other.',
    isSupportedLayout: true,
  };
}

/**
 * MicroOVN does not replace the servers of a member that has left, and a new member only gets some while there are
 * fewer than three. So an existing member has to be given the service `central`.
 */
function adviseAnotherCentral(warning: Warning, { lab, observations }: AdviceContext): Warning | null {
  const { databases, services } = observations;
  const database = databases.find(({ id }) => id === warning.database);
  if (warning.code !== 'database/even-voters' || database === undefined || database.id === clusterDatabase.id)
    return null;
  const { voters, answering } = getQuorum(database);
  const candidate = database.replicas.find(({ node, kind }) => {
    const memberServices = services.get(node) ?? [];
    return kind === 'none' && memberServices.length > 0 && !memberServices.includes('central');
  });
  const introduction = 'Start servers on another member';
  if (candidate === undefined)
    return voters < defaultCentralCount
      ? null
      : { ...warning, fix: 'Add a node, and run `microovn enable central` on it.' };
  const remedy = buildEnableCentralRemedy(candidate.node);
  // It is only a repair if the lab has lost its margin, and a server can join now.
  return voters < defaultCentralCount && answering === voters
    ? { ...warning, ...advise(lab, introduction, remedy) }
    : { ...warning, fix: `${introduction}: ${quoteRemedy(lab, remedy)}` };
}
