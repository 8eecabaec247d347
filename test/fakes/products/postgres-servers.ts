import type { WatchedNode } from '../../../electron/core/observers/node-sources.ts';
import type { AddressBook } from '../../../electron/products/postgres/observe/database-view.ts';
import type { PostgresServerFacts } from '../../../electron/products/postgres/observe/server-facts.ts';
import type { ServerReport } from '../../../electron/products/postgres/observe/report.ts';

/** Maps between the nodes of the sample PostgreSQL lab and their addresses: `node-N` is 172.28.0.1N. */
export const postgresAddressBook: AddressBook = {
  findNodeByHost: (host) => (/^172\.28\.0\.1\d$/.test(host) ? `node-${host.slice(-1)}` : null),
  findNodeAddress: (node) => `172.28.0.1${node.slice(-1)}`,
};

const buildWatchedNode = (name: string, facts: Partial<WatchedNode>): WatchedNode => ({
  id: name,
  name,
  state: 'running',
  startedAt: 1,
  disconnectedAddresses: [],
  ...facts,
});

const defaultReport: ServerReport = {
  recovery: false,
  system: '77',
  timeline: 1,
  position: '0/3000060',
  receiver: null,
  primary: null,
  primaryPort: null,
  isRestoring: false,
  recoveryTarget: null,
  dataFolder: '/var/lib/postgresql/17/main',
  received: null,
  paused: false,
  limits: { max_connections: 100 },
  error: null,
  requiredSettings: {},
  settingTooLowQuote: null,
  isDeaf: false,
  readOnly: false,
  listen: '*',
  port: 5432,
  isStopping: false,
  expired: [],
  client: { exists: true, settings: [] },
  synchronous: '',
  commit: 'on',
  applyDelay: 0,
  standbys: [],
  roles: [],
  databases: [],
};

/** Builds what the observer knows about one PostgreSQL server. The default is a responsive primary without standbys. */
export function postgresServerFacts(
  name: string,
  reportOverrides: Partial<ServerReport>,
  facts: Partial<PostgresServerFacts> = {},
  node: Partial<WatchedNode> = {},
): PostgresServerFacts {
  return {
    node: buildWatchedNode(name, node),
    answers: true,
    asking: false,
    absenceReason: 'unknown',
    sessionRefusal: null,
    lastAnswerAt: 1,
    report: { ...defaultReport, ...reportOverrides },
    ...facts,
  };
}

/** Builds a primary that streams to these standbys, given by their node numbers. */
export const postgresPrimaryFacts = (
  name: string,
  standbys: readonly number[],
  reportOverrides: Partial<ServerReport> = {},
) =>
  postgresServerFacts(name, {
    standbys: standbys.map((number) => ({
      address: `172.28.0.1${number}`,
      name: `node-${number}`,
      state: 'streaming',
      sync: reportOverrides.synchronous === undefined ? 'async' : 'quorum',
      bytes: 100 * number,
      seconds: 0.5,
    })),
    ...reportOverrides,
  });

/** Builds a standby that streams from the server on `node-<source>`. */
export const postgresStandbyFacts = (
  name: string,
  source: number,
  reportOverrides: Partial<ServerReport> = {},
  facts: Partial<PostgresServerFacts> = {},
) =>
  postgresServerFacts(
    name,
    { recovery: true, receiver: 'streaming', primary: `172.28.0.1${source}`, ...reportOverrides },
    facts,
  );
