import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { advise } from '../../../../shared/verdict/remedy.ts';
import type { HasPersisted } from '../../../core/observers/problem-debouncer.ts';
import { explainError, type KnownCause } from '../../../core/recipes/causes.ts';
import type { ServicePoller } from '../../../core/recipes/service-poller.ts';
import { exitLogPatterns } from './daemons/daemon-advice.ts';
import type { FindQuote } from './daemons/log-quotes.ts';
import type { ObservedOvnDatabase } from './ovsdb/database-server.ts';
import { upgradeAdvice } from './versions.ts';
import { formatServiceCommand, type KnownNodes } from '../../../core/recipes/service-commands.ts';

/** How long a server must be down before it is reported. runit restarts a killed server in less time. */
const debounceMs = 2000;

/** The inputs for the warnings about the stopped servers of one database. */
export interface StoppedServerFacts {
  /** The name of the lab, for suggested commands. */
  readonly lab: string;
  readonly nodes: KnownNodes;
  readonly database: DatabaseView;
  readonly serverDefinition: ObservedOvnDatabase;
  readonly serviceStates: ServicePoller;
  readonly findQuote: FindQuote;
}

/**
 * Returns the warnings about servers of a Raft database that are down although their node runs. The state of the
 * server's service in runit, the node's supervisor, decides: the server either keeps crashing, or its service is turned
 * off.
 */
export function listStoppedServerWarnings(
  { lab, nodes, database, serverDefinition, serviceStates, findQuote }: StoppedServerFacts,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const { id, short, replicas } = database;
  const { service, log } = serverDefinition;
  if (service === undefined || log === undefined) return [];
  return replicas.flatMap(({ node, kind, impaired }): readonly Warning[] => {
    // A stopped server is marked as `impaired` if its log says that it cannot open its database. That diagnosis has a
    // more precise warning of its own.
    const isAlreadyDiagnosed = impaired !== undefined;
    if (kind !== 'stopped' || isAlreadyDiagnosed) return [];
    // This starts polling runit on the node, so the state is undefined at first.
    const serviceState = serviceStates.requestReport(node)?.services.get(service.name);
    if (!hasPersisted(`${id} stopped ${node}`, debounceMs) || serviceState === undefined) return [];
    const subject = { node, database: id };
    if (serviceState.isCrashing) {
      const advice = explainError(findQuote(node, log, exitLogPatterns), listCrashCauses(lab, node));
      return [{ code: 'replica/crashing', message: `${short} keeps crashing on ${node}.`, ...advice, ...subject }];
    }
    // runit is meant to keep the service up, so it is about to start the server.
    if (serviceState.isWantedUp) return [];
    const { name: runitName, unit = runitName, startCommand } = service;
    const command = startCommand ?? formatServiceCommand(nodes, node, 'start', { unit, runitName });
    const startAdvice = advise(lab, 'Start it', { do: 'type', node, command });
    return [
      {
        code: 'replica/stopped',
        message: `${short} is stopped on ${node}.`,
        ...startAdvice,
        ...subject,
        // Services are off until the deploy starts them. This flag hides the warning while the cluster is being formed.
        unfinished: true,
      },
    ];
  });
}

/** Returns the warnings about servers that run, but whose socket was deleted. Only a restart creates it again. */
export function listDeletedSocketWarnings(
  {
    lab,
    nodes,
    serverDefinition: { id, short, service },
  }: Pick<StoppedServerFacts, 'lab' | 'nodes' | 'serverDefinition'>,
  servers: readonly { readonly node: string; readonly deletedSocket: string | null }[],
  hasPersisted: HasPersisted,
): readonly Warning[] {
  return servers.flatMap(({ node, deletedSocket }): readonly Warning[] => {
    if (deletedSocket === null || !hasPersisted(`${id} socket ${node}`, debounceMs)) return [];
    const message = `${short} runs on ${node}, but its socket ${deletedSocket} is missing. Local commands and Quorate cannot query it.`;
    const command =
      service &&
      (service.startCommand?.replace(' start ', ' restart ') ??
        formatServiceCommand(nodes, node, 'restart', { unit: service.unit ?? service.name, runitName: service.name }));
    const advice = advise(
      lab,
      'Restart it',
      command === undefined ? { do: 'restart', nodes: [node] } : { do: 'type', node, command },
    );
    return [{ code: 'replica/no-socket', message, ...advice, node, subjects: [deletedSocket], database: id }];
  });
}

/**
 * Lists the known causes of a crash, each with its advice. The patterns match the log messages of ovsdb-server 3.1 and
 * 3.5.
 */
const listCrashCauses = (lab: string, node: string): readonly KnownCause[] => [
  { pattern: /No space left on device/, advice: () => ({ fix: `Free some space on ${node}.` }) },
  {
    pattern: /assertion txn_json failed/,
    advice: () =>
      upgradeAdvice(
        lab,
        'A newer server has converted the schema, which this one cannot read. Upgrade it',
        node,
        'central',
      ),
  },
];
