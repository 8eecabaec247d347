import type { IncusApi } from './api.ts';

/**
 * What Quorate knows about a node, a network or a snapshot. Incus forgets the configuration of instances while their
 * host is away, and users of a restricted project cannot label networks. But profiles belong to the whole cluster, so
 * each object has one, which no other instance uses.
 */
export interface ObjectRecord {
  /** Name of the profile, and of the object. */
  readonly name: string;
  readonly kind: 'node' | 'network' | 'claim' | 'snapshot' | 'saved' | 'note' | 'links';
  /** Text by name, e.g. `host`. Each kind has its own. */
  readonly facts: Readonly<Record<string, string>>;
  readonly labels: Readonly<Record<string, string>>;
  /** Whether an instance has this profile. */
  readonly isUsed: boolean;
}

/** Part of `Profile` of Incus (shared/api/profile.go). */
interface ProfileAnswer {
  readonly name: string;
  readonly config: Readonly<Record<string, string>>;
  readonly used_by?: readonly string[] | null;
}

const factPrefix = 'user.quorate.';
const labelPrefix = 'user.quorate-label.';

const kinds: readonly ObjectRecord['kind'][] = ['node', 'network', 'claim', 'snapshot', 'saved', 'note', 'links'];

/** All records of the project. */
export async function listRecords(api: IncusApi): Promise<readonly ObjectRecord[]> {
  const profiles = await api.json<readonly ProfileAnswer[]>({
    method: 'GET',
    path: '/profiles',
    query: { recursion: 1 },
    timeout: 10_000,
    what: 'list the labs',
  });
  return profiles.map(readRecord).filter((record) => record !== null);
}

/** Null for a profile that is not a record of Quorate. */
export function readRecord({ name, config, used_by: usedBy }: ProfileAnswer): ObjectRecord | null {
  const { kind: found, ...facts } = startingWith(factPrefix, config);
  const kind = kinds.find((one) => one === found);
  if (kind === undefined) return null;
  return { name, kind, facts, labels: startingWith(labelPrefix, config), isUsed: (usedBy ?? []).length > 0 };
}

/** Removes the prefix of these keys, and leaves out all others. */
function startingWith(prefix: string, config: ProfileAnswer['config']): Readonly<Record<string, string>> {
  const entries = Object.entries(config).filter(([key]) => key.startsWith(prefix));
  return Object.fromEntries(entries.map(([key, value]) => [key.slice(prefix.length), value]));
}

/** @throws LabError 'engine/conflict' if there is a profile of that name */
export async function createRecord(
  api: IncusApi,
  { name, kind, facts, labels }: Omit<ObjectRecord, 'isUsed'>,
  signal?: AbortSignal,
): Promise<void> {
  const withPrefix = (prefix: string, values: Readonly<Record<string, string>>) =>
    Object.entries(values).map(([key, value]) => [prefix + key, value]);
  await api.json({
    method: 'POST',
    path: '/profiles',
    what: `create the record of ${name}`,
    body: {
      name,
      description: 'Belongs to a lab of Quorate',
      config: Object.fromEntries([...withPrefix(factPrefix, { kind, ...facts }), ...withPrefix(labelPrefix, labels)]),
    },
    ...(signal === undefined ? {} : { signal }),
  });
}

/** Changes these facts, and keeps the others. */
export async function setFacts(api: IncusApi, name: string, facts: ObjectRecord['facts']): Promise<void> {
  const config = Object.fromEntries(Object.entries(facts).map(([key, value]) => [factPrefix + key, value]));
  const path = `/profiles/${encodeURIComponent(name)}`;
  await api.json({ method: 'PATCH', path, body: { config }, what: `change the record of ${name}` });
}

/** Succeeds if there is none. */
export async function removeRecord(api: IncusApi, name: string): Promise<void> {
  const path = `/profiles/${encodeURIComponent(name)}`;
  await ignoreMissing(api.json({ method: 'DELETE', path, what: `remove the record of ${name}` }));
}

/** Null if there is no such object. */
export async function findRecord(api: IncusApi, name: string): Promise<ObjectRecord | null> {
  const path = `/profiles/${encodeURIComponent(name)}`;
  const found = await ignoreMissing(
    api.json<ProfileAnswer>({ method: 'GET', path, timeout: 10_000, what: `look for ${name}` }),
  );
  return found === null ? null : readRecord(found);
}

/** Null instead of the error that there is no such object. */
export async function ignoreMissing<T>(asked: Promise<T>): Promise<T | null> {
  try {
    return await asked;
  } catch (error) {
    if (isCode(error, 'engine/not-found')) return null;
    throw error;
  }
}

export const isCode = (error: unknown, code: string): boolean =>
  error instanceof Error && 'code' in error && error.code === code;
