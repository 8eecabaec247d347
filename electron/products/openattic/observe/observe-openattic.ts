import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import type { ObservedLab, ProductWatch } from '../../../core/observers/observed-lab.ts';
import { pollNodes } from '../../../core/observers/poll-nodes.ts';
import { watchPostgres, type PostgresSubject } from '../../postgres/observe/observe-postgres.ts';
import { openatticDatabaseName, databaseIni } from '../commands.ts';
import { agentPoll } from './agent-source.ts';
import { buildHostWarnings } from './host-warnings.ts';
import { listPossibleHosts, buildStorageEntities, buildHostMembers, type AgentFacts } from './inventory.ts';
import { buildMirrorEntities, buildMirrorWarnings } from './mirrors.ts';

/**
 * Starts observing an openATTIC lab, whose nodes (hosts) share one PostgreSQL database. It polls the management agent
 * of each host, which reports the list of hosts, the storage objects and the DRBD mirrors. The database is observed by
 * a nested PostgreSQL watch, and `current` merges both results.
 */
export function watchOpenattic(lab: ObservedLab, subject: PostgresSubject): ProductWatch {
  const getAgents = pollNodes(lab, agentPoll);
  const observePostgres = lab.nestWatch((inner) =>
    watchPostgres(inner, subject, {
      name: openatticDatabaseName,
      passwordFile: databaseIni,
      // Extracts `secret` from the line `password = secret`.
      findPassword: (text) => /^[ \t]*password[ \t]*=[ \t]*(.*?)[ \t]*$/m.exec(text)?.[1] ?? null,
      printPassword: `sed -n 's/^password *= *//p' ${databaseIni}`,
      canRunOn: (node) => getAgents().some(({ name, report }) => name === node && report?.isSetUp === true),
      useLoopback: true,
    }),
  );
  return {
    current: (hasPersisted) => {
      const databaseObservations = observePostgres();
      const agents = getAgents().map(({ name, answers, report, lastAnswerAt }): AgentFacts => ({
        node: name,
        answers,
        status: report,
        lastAnswerAt,
      }));
      const members = buildHostMembers(agents, (address) => lab.nodes.findByAddress(address));
      const findNodeByHostName = (host: string) => members.find(({ address }) => address === host)?.name ?? null;
      const storage = buildStorageEntities(agents, findNodeByHostName);
      const hasBeenPolled = (node: string) =>
        getAgents().some((one) => one.name === node && one.state === 'running' && !one.asking);
      const hosts = agents.filter(({ node }) => hasBeenPolled(node) && members.some(({ name }) => name === node));
      const [primary = null] = databaseObservations.databases.map((one) => getQuorum(one).leader);
      const warningsAboutHosts = buildHostWarnings(
        { lab: lab.request.name, hosts, primary, findNode: findNodeByHostName },
        hasPersisted,
      );
      const listServices = ({ node, answers, status }: AgentFacts) => [
        ...(answers ? ['openattic'] : []),
        ...(answers && status?.mirrors != null ? ['drbd'] : []),
        ...(databaseObservations.services.get(node) ?? []),
      ];
      return {
        ...databaseObservations,
        members,
        possibleMembers: listPossibleHosts(agents),
        clients: members.map(({ name }) => name),
        entities: { ...storage, entities: [...storage.entities, ...buildMirrorEntities(agents)] },
        services: new Map(agents.map((agent) => [agent.node, listServices(agent)])),
        warnings: [...warningsAboutHosts, ...databaseObservations.warnings, ...buildMirrorWarnings(agents)],
      };
    },
  };
}
