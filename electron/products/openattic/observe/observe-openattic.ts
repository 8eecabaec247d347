import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import type { ObservedLab, Watch } from '../../../core/observers/observed-lab.ts';
import { pollNodes } from '../../../core/observers/poll-nodes.ts';
import { watchPostgres, type PostgresSubject } from '../../postgres/observe/observe-postgres.ts';
import { client, databaseIni } from '../commands.ts';
import { agentPoll } from './agent-source.ts';
import { hostWarnings } from './host-warnings.ts';
import { possibleHosts, readEntities, readMembers, type AgentFacts } from './inventory.ts';
import { mirrorEntities, mirrorWarnings } from './mirrors.ts';

/**
 * Starts observing an openATTIC lab: polls the management agent of each host, and merges the results with those of a
 * nested PostgreSQL watch on the shared database.
 */
export function watchOpenattic(lab: ObservedLab, subject: PostgresSubject): Watch {
  const agents = pollNodes(lab, agentPoll);
  const postgres = lab.nest((inner) =>
    watchPostgres(inner, subject, {
      name: client,
      passwordFile: databaseIni,
      passwordIn: (text) => /^[ \t]*password[ \t]*=[ \t]*(.*?)[ \t]*$/m.exec(text)?.[1] ?? null,
      printPassword: `sed -n 's/^password *= *//p' ${databaseIni}`,
      canRunOn: (node) => agents().some(({ name, report }) => name === node && report?.isSetUp === true),
      useLoopback: true,
    }),
  );
  return {
    current: (lasts) => {
      const database = postgres();
      const facts = agents().map(({ name, answers, report, lastAnswerAt }): AgentFacts => ({
        node: name,
        answers,
        status: report,
        lastAnswerAt,
      }));
      const members = readMembers(facts, (address) => lab.nodes.at(address));
      const findNodeByHostName = (host: string) => members.find(({ address }) => address === host)?.name ?? null;
      const objects = readEntities(facts, findNodeByHostName);
      const hasBeenPolled = (node: string) =>
        agents().some((one) => one.name === node && one.state === 'running' && !one.asking);
      const hosts = facts.filter(({ node }) => hasBeenPolled(node) && members.some(({ name }) => name === node));
      const [primary = null] = database.databases.map((one) => quorumOf(one).leader);
      const warningsAboutHosts = hostWarnings(
        { lab: lab.request.name, hosts, primary, nodeOf: findNodeByHostName },
        lasts,
      );
      const listServices = ({ node, answers, status }: AgentFacts) => [
        ...(answers ? ['openattic'] : []),
        ...(answers && status?.mirrors != null ? ['drbd'] : []),
        ...(database.services.get(node) ?? []),
      ];
      return {
        ...database,
        members,
        possibleMembers: possibleHosts(facts),
        clients: members.map(({ name }) => name),
        entities: { ...objects, entities: [...objects.entities, ...mirrorEntities(facts)] },
        services: new Map(facts.map((agent) => [agent.node, listServices(agent)])),
        warnings: [...warningsAboutHosts, ...database.warnings, ...mirrorWarnings(facts)],
      };
    },
  };
}
