import type { IncusApi } from './api.ts';

/**
 * The metadata that Quorate stores in Incus about a node, a network, a snapshot or another object of a lab. Each record
 * is an Incus profile, a named set of settings, because profiles are stored cluster-wide. The objects themselves are
 * unsuitable: the configuration of an instance is unavailable while its host is offline, and users of a restricted
 * project cannot label networks.
 */
export interface IncusRecord {
  /** The name of the profile, which is also that of the object. */
  readonly name: string;
  /** What the record describes. */
  readonly kind:
    | 'node'
    | 'network'
    | 'claim' // A bridge that a lab network has reserved.
    | 'snapshot'
    | 'saved' // A node in a snapshot.
    | 'note' // A snapshot operation in progress.
    | 'links'; // The link faults of a node.
  /** String properties, e.g. `host`. Which ones exist depends on `kind`. */
  readonly facts: Readonly<Record<string, string>>;
  readonly labels: Readonly<Record<string, string>>;
  /** Whether an instance uses this profile. Only the instance that the record describes ever does. */
  readonly isUsedByInstance: boolean;
}

/** Part of `Profile` of Incus (shared/api/profile.go). */
interface ProfileResponse {
  readonly name: string;
  readonly config: Readonly<Record<string, string>>;
  readonly used_by?: readonly string[] | null;
}

const factPrefix = 'user.quorate.';
const labelPrefix = 'user.quorate-label.';

const recordKinds: readonly IncusRecord['kind'][] = ['node', 'network', 'claim', 'snapshot', 'saved', 'note', 'links'];

/** Lists all records of the project. */
export async function listRecords(api: IncusApi): Promise<readonly IncusRecord[]> {
  const profiles = await api.requestJson<readonly ProfileResponse[]>({
    method: 'GET',
    path: '/profiles',
    query: { recursion: 1 },
    timeout: 10_000,
    purpose: 'list the labs',
  });
  return profiles.map(parseRecord).filter((record) => record !== null);
}

/** Parses a profile into a record. Returns null for a profile that Quorate did not create. */
export function parseRecord({ name, config, used_by: usedBy }: ProfileResponse): IncusRecord | null {
  const { kind: storedKind, ...facts } = pickPrefixed(factPrefix, config);
  const kind = recordKinds.find((knownKind) => knownKind === storedKind);
  if (kind === undefined) return null;
  return { name, kind, facts, labels: pickPrefixed(labelPrefix, config), isUsedByInstance: (usedBy ?? []).length > 0 };
}

/** Returns the entries whose keys have the prefix, with the prefix removed. */
function pickPrefixed(prefix: string, config: ProfileResponse['config']): Readonly<Record<string, string>> {
  const entries = Object.entries(config).filter(([key]) => key.startsWith(prefix));
  return Object.fromEntries(entries.map(([key, value]) => [key.slice(prefix.length), value]));
}

/** Stores a new record. @throws LabError 'engine/conflict' if a profile of that name exists */
export async function createRecord(
  api: IncusApi,
  { name, kind, facts, labels }: Omit<IncusRecord, 'isUsedByInstance'>,
  signal?: AbortSignal,
): Promise<void> {
  const withPrefix = (prefix: string, values: Readonly<Record<string, string>>) =>
    Object.entries(values).map(([key, value]) => [prefix + key, value]);
  await api.requestJson({
    method: 'POST',
    path: '/profiles',
    purpose: `create the record of ${name}`,
    body: {
      name,
      description: 'Belongs to a lab of Quorate',
      config: Object.fromEntries([...withPrefix(factPrefix, { kind, ...facts }), ...withPrefix(labelPrefix, labels)]),
    },
    ...(signal === undefined ? {} : { signal }),
  });
}

/** Updates the given facts of a record, and leaves the others unchanged. */
export async function updateRecordFacts(api: IncusApi, name: string, facts: IncusRecord['facts']): Promise<void> {
  const config = Object.fromEntries(Object.entries(facts).map(([key, value]) => [factPrefix + key, value]));
  const path = `/profiles/${encodeURIComponent(name)}`;
  await api.requestJson({ method: 'PATCH', path, body: { config }, purpose: `change the record of ${name}` });
}

/** Removes a record. Succeeds if there is none. */
export async function removeRecord(api: IncusApi, name: string): Promise<void> {
  const path = `/profiles/${encodeURIComponent(name)}`;
  await nullIfNotFound(api.requestJson({ method: 'DELETE', path, purpose: `remove the record of ${name}` }));
}

/** Fetches a record by name, or returns null if there is none. */
export async function findRecord(api: IncusApi, name: string): Promise<IncusRecord | null> {
  const path = `/profiles/${encodeURIComponent(name)}`;
  const profile = await nullIfNotFound(
    api.requestJson<ProfileResponse>({ method: 'GET', path, timeout: 10_000, purpose: `look for ${name}` }),
  );
  return profile === null ? null : parseRecord(profile);
}

/** Awaits a request, and returns null if it fails with `engine/not-found`. */
export async function nullIfNotFound<T>(request: Promise<T>): Promise<T | null> {
  try {
    return await request;
  } catch (error) {
    if (isErrorWithCode(error, 'engine/not-found')) return null;
    throw error;
  }
}

/** Checks whether an error has the given code. */
export const isErrorWithCode = (error: unknown, code: string): boolean =>
  error instanceof Error && 'code' in error && error.code === code;
