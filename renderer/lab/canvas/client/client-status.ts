import { listNodesCutFromClient, type ClientNodeView } from '../../../../shared/model/client-node.ts';
import { formatNodeList } from '../../../../shared/text/link-summary.ts';
import { canvasWords } from '../words.ts';
import { listLiveConnections } from './client-nodes.ts';

const words = canvasWords.clientNode;

/** What the canvas says about a client node. */
export interface ClientNodeDescription {
  /** A few words, e.g. `connected to node-2`. */
  readonly status: string;
  /** The details for its menu, without full stops. */
  readonly sentences: readonly string[];
  /** Whether it reaches no node. */
  readonly isCutOff: boolean;
}

/** Describes a client node of a lab with these nodes. */
export function describeClientNode(client: ClientNodeView, nodes: readonly string[]): ClientNodeDescription {
  const { name, image, state, proxy, addresses, links, connections } = client;
  const cutNodes = listNodesCutFromClient(client);
  const isCutOff = nodes.length > 0 && nodes.every((node) => cutNodes.includes(node));
  const servers = listLiveConnections(client);
  const otherEnds = links.map(({ from, to }) => (from === name ? to : from));
  const impairedNodes = [...new Set(otherEnds)].filter((node) => !cutNodes.includes(node));
  const getStatus = () => {
    if (state !== 'running') return words.states[state];
    if (isCutOff) return words.cutOff;
    if (servers.length > 0) return words.connectedTo(servers.map(({ node }) => node));
    // Without a timeout, an application waits on such a connection for as long as the cut lasts.
    const lostServer = connections?.[0]?.node;
    if (lostServer !== undefined) return words.cutOffFrom(lostServer);
    return connections === undefined ? words.states.running : words.noConnection;
  };
  const sentences = [
    words.runsImage(image, addresses[0]?.address ?? ''),
    ...(proxy === undefined ? [] : [words.hasProxy(proxy)]),
    ...servers.map(({ node, count }) => words.connectionCount(count, node)),
    ...(cutNodes.length === 0 ? [] : [words.isCutFrom(formatNodeList(cutNodes))]),
    ...(impairedNodes.length === 0 ? [] : [words.hasFaultyLinks(formatNodeList(impairedNodes))]),
  ];
  return { status: getStatus(), sentences, isCutOff };
}
