import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Replica, ReplicaKind } from '../../../shared/model/replica.ts';
import type { TunnelView } from '../../../shared/model/lab-network.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeView } from '../../../shared/model/node.ts';
import type { RecipeCard } from '../../../shared/model/recipe-card.ts';
import { ovsdbRaft } from '../../fakes/shared/traits.ts';

/** Views of a lab in the form that the backend sends, to show its screen without containers. Only for tests. */

const now = (): number => Date.now();
const id = (index: number): string => `a${String(index).padStart(3, '0')}`;
const seen = (ageMs: number, answers = true) => ({
  source: 'ovn-appctl cluster/status',
  observedAt: now() - ageMs,
  answers,
});

/** The description of a fake MicroOVN lab, from which `labView` builds a view. */
export interface Shape {
  readonly name?: string;
  readonly nodes: number;
  /** What happened to a node, by its number. */
  readonly fate?: Readonly<Record<number, 'killed' | 'stopped' | 'paused' | 'cut' | 'silent' | 'waiting'>>;
  /** Number of the leading node, by database. Null if there is no leader. */
  readonly leaders?: Readonly<Record<string, number | null>>;
  readonly terms?: Readonly<Record<string, number>>;
  /** Number of the candidate, by database. */
  readonly candidates?: Readonly<Record<string, number>>;
  readonly nodeName?: (index: number) => string;
  readonly ports?: boolean;
}

const databases = [
  { id: 'cluster', title: 'MicroOVN cluster', short: 'MicroOVN', ...ovsdbRaft },
  { id: 'nb', title: 'OVN Northbound', short: 'OVN NB', ...ovsdbRaft },
  { id: 'sb', title: 'OVN Southbound', short: 'OVN SB', ...ovsdbRaft },
] as const;

export function labView(shape: Shape): LabView {
  const name = shape.name ?? 'microovn-1';
  const nameOf = shape.nodeName ?? ((index: number): string => `node-${String(index)}`);
  const numbers = Array.from({ length: shape.nodes }, (_, index) => index + 1);
  const fate = (index: number) => shape.fate?.[index];
  const isUnresponsive = (index: number): boolean =>
    ['killed', 'stopped', 'paused', 'silent'].includes(fate(index) ?? '');
  const voters = Math.min(3, shape.nodes);

  const replicaOf = (database: (typeof databases)[number], index: number): Replica => {
    const votes = index <= voters && fate(index) !== 'waiting';
    const asked = shape.leaders?.[database.id];
    const leader = asked === undefined ? 1 : asked;
    const leads = leader === index && !isUnresponsive(index);
    const candidate = shape.candidates?.[database.id] === index;
    const kind: ReplicaKind =
      fate(index) === 'killed' || fate(index) === 'stopped'
        ? 'gone'
        : fate(index) === 'paused'
          ? 'frozen'
          : fate(index) === 'silent'
            ? 'unknown'
            : fate(index) === 'waiting'
              ? 'none'
              : !votes
                ? database.id === 'cluster'
                  ? index === voters + 1
                    ? 'standby'
                    : 'spare'
                  : 'none'
                : leads
                  ? 'leader'
                  : candidate
                    ? 'candidate'
                    : 'voter';
    const peers = numbers.filter((other) => other <= voters && other !== index);
    const term = (shape.terms?.[database.id] ?? 3) - (leader === null && !candidate ? 1 : 0);
    return {
      // Node 20 takes many times as long for an object that begins with a spread, and simulated labs make thousands of
      // these.
      node: nameOf(index),
      ...seen(isUnresponsive(index) ? 4200 : 300 + index * 40, !isUnresponsive(index)),
      kind,
      role: leads
        ? 'leader'
        : candidate
          ? 'candidate'
          : kind === 'standby'
            ? 'stand-by'
            : kind === 'spare'
              ? 'spare'
              : votes
                ? 'follower'
                : null,
      status: fate(index) === 'cut' ? 'disconnected from the cluster (election timeout)' : 'cluster member',
      connected: fate(index) !== 'cut',
      leads,
      votes,
      term: votes ? term : null,
      index: votes ? 1402 : null,
      leader: !votes || candidate ? null : leader === null ? nameOf(1) : nameOf(leader),
      vote: votes ? id(leader ?? 1) : null,
      serverId: votes ? id(index) : null,
      clusterId: votes ? '075e' : null,
      address: votes ? `ssl:172.28.31.${String(10 + index)}:6643` : null,
      log: votes ? '[2, 1403]' : null,
      notCommitted: votes ? 0 : null,
      connections: votes
        ? peers.flatMap((other) =>
            isUnresponsive(other) || fate(other) === 'cut' || fate(index) === 'cut'
              ? [`(->${id(other)})`]
              : [`->${id(other)}`, `<-${id(other)}`],
          )
        : [],
      ...(votes
        ? {
            peers: peers
              .filter((other) => !isUnresponsive(other) && fate(other) !== 'cut' && fate(index) !== 'cut')
              .map(id),
          }
        : {}),
      servers: votes
        ? numbers
            .filter((other) => other <= voters)
            .map((other) => ({
              id: id(other),
              address: `ssl:172.28.31.${String(10 + other)}:6643`,
              node: nameOf(other),
            }))
        : [],
    };
  };

  const nodes = numbers.map((index): NodeView => {
    const what = fate(index);
    const ended = what === 'killed' || what === 'stopped';
    return {
      name: nameOf(index),
      id: `${String(index)}f00dfeed`.repeat(4),
      state: ended ? 'stopped' : what === 'paused' ? 'paused' : 'running',
      since: now() - (what === undefined || what === 'waiting' ? 840_000 : 4200),
      exitCode: what === 'killed' ? 137 : what === 'stopped' ? 0 : null,
      ended: ended ? what : null,
      cut: what === 'cut',
      addresses: [
        { network: `${name}-mgmt`, address: `172.28.31.${String(10 + index)}`, connected: what !== 'cut' },
        { network: `${name}-underlay`, address: `172.28.32.${String(10 + index)}`, connected: what !== 'cut' },
      ],
      services: what === 'waiting' ? [] : index <= 3 ? ['central', 'chassis', 'switch'] : ['chassis', 'switch'],
      usage: ended ? null : { cpuPercent: 0.2 + index / 10, memoryMiB: 28 + (index % 3), observedAt: now() },
      memoryLimitMiB: 256,
      answers: seen(isUnresponsive(index) ? 4200 : 200, !isUnresponsive(index)),
    };
  });
  const isUnreachable = (index: number): boolean => isUnresponsive(index) || fate(index) === 'cut';
  const tunnels = numbers.flatMap((a) =>
    numbers
      .filter((b) => b > a)
      .map((b): TunnelView => ({
        from: nameOf(a),
        to: nameOf(b),
        type: 'geneve',
        state: isUnreachable(a) || isUnreachable(b) ? 'down' : 'up',
      })),
  );
  const electing = databases.map((database) => database.id).filter((key) => shape.leaders?.[key] === null);
  return {
    name,
    request: { name, recipe: 'microovn', nodes: shape.nodes, memoryMiB: 256, settings: { electionTimer: 1000 } },
    recipeTitle: 'MicroOVN',
    createdAt: now() - 900_000,
    state: 'complete',
    runId: null,
    observed: true,
    nodes,
    networks: [
      { name: `${name}-mgmt`, id: 'm', role: 'mgmt', title: 'Management', subnet: '172.28.31.0/24' },
      { name: `${name}-underlay`, id: 'u', role: 'underlay', title: 'Underlay', subnet: '172.28.32.0/24' },
    ],
    tunnels,
    members: nodes.map((node, index) => ({
      source: 'microovn cluster list',
      observedAt: now() - 900,
      answers: true,
      name: node.name,
      address: `172.28.31.${String(11 + index)}:6686`,
      role: index < 3 ? 'voter' : index === 3 ? 'stand-by' : 'spare',
      status: isUnreachable(index + 1) ? 'UNREACHABLE' : 'ONLINE',
    })),
    databases: databases.map((database): DatabaseView => ({
      ...database,
      electionTimer: 1000,
      ...(electing.includes(database.id) ? { leaderlessSince: now() - 940 } : {}),
      replicas: numbers.map((index) => replicaOf(database, index)),
    })),
    logical: {
      switches: shape.ports === false ? [] : [{ name: 'ls0', ports: Math.min(3, shape.nodes) }],
      routers: [],
      ports:
        shape.ports === false
          ? []
          : numbers.slice(0, 3).map((index) => ({
              name: `vm${String(index)}`,
              parent: 'ls0',
              type: '',
              addresses: [`00:00:00:00:00:0${String(index)} 10.0.0.${String(index)}`],
              node: nameOf(index),
              up: !isUnreachable(index),
            })),
      chassis: nodes.map((node, index) => ({
        name: node.name,
        hostname: node.name,
        encapType: 'geneve',
        encapIp: `172.28.32.${String(11 + index)}`,
      })),
      nb: seen(300),
      sb: seen(300),
    },
    entities: null,
    warnings: [],
    at: now(),
  };
}

export const recipe: RecipeCard = {
  kind: 'microovn',
  title: 'MicroOVN',
  summary: 'OVN and Open vSwitch with one command.',
  defaultNodes: 3,
  databases: databases.map(({ id: key, title, short, protocol, traits }) => ({
    id: key,
    title,
    short,
    protocol,
    traits,
  })),
  parameters: [
    {
      key: 'electionTimer',
      title: 'Election timer',
      help: '',
      type: 'integer',
      default: 1000,
      min: 100,
      max: 60000,
      unit: 'ms',
    },
  ],
  console: [
    'microovn cluster list',
    'microovn.ovn-nbctl show',
    'microovn.ovn-sbctl show',
    'microovn certificates list',
  ],
  privileges: [],
  canResize: true,
  actions: [],
  drills: { database: 'nb' },
  image: 'ready',
};
