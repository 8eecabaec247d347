import type { RecordedMoment } from './recording.ts';

/** The minimum length of a random id. Shorter ids are counters, such as dqlite's, which are the same in every lab. */
const minRandomIdLength = 4;

/**
 * Maps each random server or cluster id to a stable name, such as `nb-on-node-1`. A further id for the same server or
 * cluster gets a numeric suffix.
 */
function assignStableNames(moments: readonly RecordedMoment[]): ReadonlyMap<string, string> {
  const names = new Map<string, string>();
  const counts = new Map<string, number>();
  const assignName = (id: string | null, name: string) => {
    if (id === null || id.length < minRandomIdLength || names.has(id) || id.startsWith('node-')) return;
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    names.set(id, count === 1 ? name : `${name}-${count}`);
  };
  for (const { id, replicas } of moments.flatMap(({ observed }) => observed.databases)) {
    for (const { clusterId } of replicas) assignName(clusterId, `${id}-cluster`);
    for (const { serverId, node } of replicas) assignName(serverId, `${id}-on-${node}`);
    for (const server of replicas.flatMap(({ servers }) => servers)) assignName(server.id, `${id}-on-${server.node}`);
  }
  return names;
}

/**
 * Replaces the random ids in recorded moments by stable names, and sorts the lists of servers and peers, so that a
 * renewed recording only differs where the behaviour does.
 */
export function withStableIds(moments: readonly RecordedMoment[]): readonly RecordedMoment[] {
  const names = assignStableNames(moments);
  const getId = (entry: string | { id: string }) => (typeof entry === 'string' ? entry : entry.id);
  const isListOfIds = (key: string, value: unknown): value is (string | { id: string })[] =>
    ['servers', 'peers'].includes(key) && Array.isArray(value);
  return JSON.parse(JSON.stringify(moments), (key, value: unknown) => {
    if (typeof value === 'string') return names.get(value) ?? value;
    return isListOfIds(key, value) ? value.toSorted((a, b) => getId(a).localeCompare(getId(b))) : value;
  }) as RecordedMoment[];
}
