import type { Warning } from '../../../../shared/model/warning.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { advise, quoteRemedy, type AdviceWithRemedy, type Remedy } from '../../../../shared/verdict/remedy.ts';
import type { PostgresServerFacts } from './server-facts.ts';

/**
 * Lists the responding servers whose data is no copy of the lab's database, e.g. after `initdb`. The lab's database is
 * the one with the most servers. In a tie, it is the one with the clients' role, and then the one with a primary. The
 * list is empty if that leaves several.
 */
export function listForeignServers(servers: readonly PostgresServerFacts[]): readonly string[] {
  const reports = servers.flatMap(({ node, answers, report }) =>
    answers && report !== null ? [{ node, report }] : [],
  );
  const weigh = (system: string) => {
    const copies = reports.map(({ report }) => report).filter((report) => report.system === system);
    const hasClientRole = copies.some(({ client }) => client.exists);
    return 4 * copies.length + 2 * Number(hasClientRole) + Number(copies.some(({ recovery }) => !recovery));
  };
  const [first, second] = [...new Set(reports.map(({ report }) => report.system))].toSorted(
    (a, b) => weigh(b) - weigh(a),
  );
  if (first === undefined || second === undefined || weigh(first) === weigh(second)) return [];
  return reports.filter(({ report }) => report.system !== first).map(({ node }) => node.name);
}

/** Returns the advice for a replica whose data is of no use: copy the primary's again, or replace the whole node. */
export function adviseOnUnusableData(lab: string, node: string, primary: string): AdviceWithRemedy {
  const copy = advise(
    lab,
    `Copy everything from ${primary}. This asks for force if ${node} may have writes of its own`,
    {
      do: 'action',
      action: 'rejoin',
      node,
      settings: { how: 'copy' },
    },
  );
  const replacement: Remedy = { do: 'replace-member', node };
  return {
    fix: `${copy.fix}. Or replace the node: ${quoteRemedy(lab, replacement)}`,
    remedies: [...copy.remedies, replacement],
  };
}

/** Warns of a server with another database than the lab's. Returns null for any other server. */
export function warnOfForeignData(
  { node: { name }, report }: PostgresServerFacts,
  { lab, servers }: { readonly lab: string; readonly servers: readonly PostgresServerFacts[] },
): Warning | null {
  const foreignNodes = listForeignServers(servers);
  if (!foreignNodes.includes(name)) return null;
  const others = servers.filter(({ node, answers }) => answers && !foreignNodes.includes(node.name));
  const otherNodes = formatList(others.map(({ node }) => node.name));
  const primary = others.find((server) => server.report?.recovery === false)?.node.name;
  return {
    code: 'replica/foreign',
    message: `The server on ${name} has another database than ${otherNodes}: its system identifier is ${report?.system}, not ${others[0]?.report?.system}.`,
    ...(primary === undefined
      ? {
          fix: `Decide which database to keep. For that of ${otherNodes}, promote a standby there, and replace ${name}.`,
        }
      : adviseOnUnusableData(lab, name, primary)),
  };
}
