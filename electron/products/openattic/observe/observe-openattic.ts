import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import type { ObservedLab, ProductWatch } from '../../../core/observers/observed-lab.ts';
import { pollNodes } from '../../../core/observers/poll-nodes.ts';
import { watchPostgres, type PostgresDatabaseIdentity } from '../../postgres/observe/observe-postgres.ts';
import { openatticDatabaseName, databaseIniFile } from '../commands.ts';
import { agentPoll } from './agent-source.ts';
import { buildHostWarnings, findFailedPort } from './host-warnings.ts';
import { listPossibleHosts, buildStorageEntities, buildHostMembers, type AgentFacts } from './inventory.ts';
import { buildMirrorEntities, buildMirrorWarnings } from './mirrors.ts';

/**
 * Starts observing an openATTIC lab, whose nodes share one PostgreSQL database. It merges two kinds of observations:
 * - openATTIC's management agent on each node reports the cluster's members (which openATTIC calls hosts), the storage
 *   objects and the DRBD mirrors.
 * - A nested watch observes the database, and tests whether openATTIC, as its client, can use it.
 */
export function watchOpenattic(lab: ObservedLab, databaseIdentity: PostgresDatabaseIdentity): ProductWatch {
  const getAgents = pollNodes(lab, agentPoll);
  const observePostgres = lab.nestWatch((innerLab) =>
    watchPostgres(innerLab, databaseIdentity, {
      // How openATTIC connects to the database.
      name: openatticDatabaseName,
      passwordFile: databaseIniFile,
      // Extracts `secret` from the line `password = secret`.
      findPassword: (text) => /^[ \t]*password[ \t]*=[ \t]*(.*?)[ \t]*$/m.exec(text)?.[1] ?? null,
      printPasswordCommand: `sed -n 's/^password *= *//p' ${databaseIniFile}`,
      // It only connects from hosts that are set up. On the database's own node, it connects to `localhost`.
      canRunOn: (node) => getAgents().some(({ name, report }) => name === node && report?.isSetUp === true),
      usesLoopback: true,
      lacksTls: true,
      findConfiguredPort: (node) => findFailedPort(getAgents().find(({ name }) => name === node)?.report?.error),
    }),
  );
  return {
    getObservations: (hasPersisted) => {
      const databaseObservations = observePostgres();
      const agents = getAgents().map(({ name, answers, report, lastAnswerAt }): AgentFacts => ({
        node: name,
        answers,
        status: report,
        lastAnswerAt,
      }));
      const members = buildHostMembers(agents, (address) => lab.nodes.findNameByAddress(address));
      // A member is named after its node, and has openATTIC's name for the host as its `address`.
      const findNodeByHostName = (host: string) => members.find(({ address }) => address === host)?.name ?? null;
      const storage = buildStorageEntities(agents, findNodeByHostName);
      const hasBeenPolled = (node: string) =>
        getAgents().some(({ name, state, asking }) => name === node && state === 'running' && !asking);
      const polledMemberAgents = agents.filter(
        ({ node }) => hasBeenPolled(node) && members.some(({ name }) => name === node),
      );
      // There is only one database.
      const [primary = null] = databaseObservations.databases.map((database) => getQuorum(database).leader);
      const hostWarnings = buildHostWarnings(
        {
          lab: lab.request.name,
          nodes: lab.nodes.all,
          hosts: polledMemberAgents,
          primary,
          primaryPort: databaseObservations.databases[0]?.ports?.clients ?? null,
          findNode: findNodeByHostName,
        },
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
        // Unresponsive nodes that may be members, while the list of hosts cannot be read.
        possibleMembers: listPossibleHosts(agents),
        // Every host belongs to the cluster, whether or not it runs a database server.
        nodesWithoutServer: members.map(({ name }) => name),
        entities: { ...storage, entities: [...storage.entities, ...buildMirrorEntities(agents)] },
        services: new Map(agents.map((agent) => [agent.node, listServices(agent)])),
        warnings: [...hostWarnings, ...databaseObservations.warnings, ...buildMirrorWarnings(agents)],
      };
    },
  };
}
