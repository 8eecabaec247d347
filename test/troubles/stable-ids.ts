import type { RecordedMoment } from './recording.ts';

/** Shorter ids are counters, such as dqlite's, which are the same in every lab. */
const shortestRandomId = 4;

/** A name for each random id of a server or a cluster. A second id for the same thing gets a number. */
function namesOfIds(moments: readonly RecordedMoment[]): ReadonlyMap<string, string> {
  const names = new Map<string, string>();
  const counts = new Map<string, number>();
  const give = (id: string | null, name: string) => {
    if (id === null || id.length < shortestRandomId || names.has(id) || id.startsWith('node-')) return;
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    names.set(id, count === 1 ? name : `${name}-${count}`);
  };
  for (const { id, replicas } of moments.flatMap(({ observed }) => observed.databases)) {
    for (const { clusterId } of replicas) give(clusterId, `${id}-cluster`);
    for (const { serverId, node } of replicas) give(serverId, `${id}-on-${node}`);
    for (const server of replicas.flatMap(({ servers }) => servers)) give(server.id, `${id}-on-${server.node}`);
  }
  return names;
}

/**
 * Replaces the random ids by names, and sorts what products list by id, so that a renewed recording only differs in
 * what happened.
 */
export function withStableIds(moments: readonly RecordedMoment[]): readonly RecordedMoment[] {
  const names = namesOfIds(moments);
  const idOf = (entry: string | { id: string }) => (typeof entry === 'string' ? entry : entry.id);
  const isListOfIds = (key: string, value: unknown): value is (string | { id: string })[] =>
    ['servers', 'peers'].includes(key) && Array.isArray(value);
  return JSON.parse(JSON.stringify(moments), (key, value: unknown) => {
    if (typeof value === 'string') return names.get(value) ?? value;
    return isListOfIds(key, value) ? value.toSorted((a, b) => idOf(a).localeCompare(idOf(b))) : value;
  }) as RecordedMoment[];
}
