import * as v from 'valibot';
import { sanitiseScriptText } from '../sanitise-script-text.ts';
import type { FileDatabase } from '../format/recipe-file.ts';

/** The maximum number of characters that a status script may print. */
export const maxStatusChars = 64 * 1024;

/** The values that `role` can have in a status line. */
export const statusRoles = ['none', 'stopped', 'joining', 'learner', 'candidate', 'follower', 'leader'] as const;

const text = (maxChars: number) =>
  v.pipe(
    v.string('must be a string'),
    v.transform((value) => sanitiseScriptText(value, maxChars)),
  );
/** A server or cluster id. It must be a string: JSON numbers lose digits above 2^53, so two ids could become equal. */
const id = v.pipe(v.string('must be a string; use `tostring` in jq'), text(80));
const sentence = v.pipe(
  text(300),
  v.transform((value) => value.replace(/\.$/, '')),
);
const flag = v.boolean('must be true or false');
const integerFrom = (least: number) => {
  const message = `must be a whole number from ${least} on`;
  return v.pipe(v.number(message), v.integer(message), v.minValue(least, message));
};

const member = v.pipe(
  v.strictObject({
    address: v.optional(text(200)),
    id: v.optional(id),
    votes: v.optional(flag),
    reachable: v.optional(flag),
  }),
  v.check((one) => one.address !== undefined || one.id !== undefined, 'needs an address or an id'),
);

const schema = v.strictObject({
  role: v.picklist(statusRoles, `must be one of ${statusRoles.join(', ')}`),
  word: v.optional(text(30)),
  version: v.optional(text(40)),
  id: v.optional(id),
  cluster: v.optional(id),
  term: v.optional(integerFrom(0)),
  index: v.optional(integerFrom(-1)),
  leader: v.optional(v.pipe(v.string('must be a string; use `tostring` in jq'), text(200))),
  members: v.optional(v.pipe(v.array(member, 'must be a list'), v.maxLength(64, 'must have at most 64 entries'))),
  needed: v.optional(integerFrom(1)),
  connected: v.optional(flag),
  passedOver: v.optional(sentence),
  needsFollowers: v.optional(integerFrom(0)),
  needsCandidates: v.optional(integerFrom(1)),
  failsafe: v.optional(flag),
  outage: v.optional(sentence),
  warning: v.optional(sentence),
  repair: v.optional(text(80)),
  facts: v.optional(
    v.pipe(
      v.record(text(40), v.union([text(200), v.number(), v.boolean()], 'must be a string, a number, true or false')),
      v.maxEntries(20, 'must have at most 20 entries'),
    ),
  ),
});

/**
 * The status line of a database: the JSON object that the recipe's status script printed on one node. Its texts are
 * sanitised for display, and its sentences have no full stop.
 */
export type StatusLine = v.InferOutput<typeof schema>;

/** The names of all fields that a status line can have. */
export const statusFieldNames: readonly string[] = Object.keys(schema.entries);

/**
 * Parses the output of a status script: one JSON object, optionally preceded by other lines. Null and the empty string
 * count as missing values.
 * @returns the status, or a `problem` that continues "The status script…" and has no full stop. `isInvalid` means that
 *   the JSON object is not a valid status
 */
export function parseStatusLine(
  output: string,
): { readonly status: StatusLine } | { readonly problem: string; readonly isInvalid?: true } {
  if (output.length > maxStatusChars) return { problem: 'printed more than 64 KiB' };
  // The object begins at the first line that starts with `{`.
  const start = output.search(/^[ \t]*\{/m);
  if (start < 0)
    return {
      problem: output.trim() === '' ? 'printed nothing' : `printed no JSON object: ${sanitiseScriptText(output, 100)}`,
    };
  let value: unknown;
  try {
    value = JSON.parse(output.slice(start), (_key, one: unknown) => (one === null || one === '' ? undefined : one));
  } catch {
    return { problem: `printed something other than one JSON object: ${sanitiseScriptText(output.slice(start), 100)}` };
  }
  const result = v.safeParse(schema, value, { abortEarly: true });
  return result.success
    ? { status: result.output }
    : { problem: `printed an invalid line: ${describeIssue(result.issues[0])}`, isInvalid: true };
}

/** For each kind of database, the fields of a status line that have no meaning. */
const ignoredByKind = {
  majority: ['connected', 'needsFollowers', 'needsCandidates', 'failsafe'],
  leaderless: ['connected', 'needsFollowers', 'needsCandidates', 'failsafe', 'leader', 'passedOver'],
  primary: ['members', 'needed'],
} as const;

/** Lists, each in quotes, the fields of a status line that have no meaning for its kind of database. */
export const listIgnoredFields = (
  { kind, leaderless }: Pick<FileDatabase, 'kind' | 'leaderless'>,
  status: StatusLine,
): readonly string[] =>
  ignoredByKind[leaderless ? 'leaderless' : kind]
    .filter((field) => status[field] !== undefined)
    .map((field) => `"${field}"`);

/** Describes a validation error of the schema in words, e.g. `"term" must be a whole number from 0 on`. */
function describeIssue(issue: v.BaseIssue<unknown>): string {
  const path = `"${sanitiseScriptText(v.getDotPath(issue) ?? '', 60)}"`;
  if (issue.type === 'record') return `${path} must be an object`;
  if (issue.type !== 'strict_object') return `${path} ${issue.message}`;
  // A strict object reports an unknown key as a value of the type `never`.
  if (issue.expected === 'never') return `there is no field ${path}`;
  return `${path} ${issue.expected === 'Object' ? 'must be an object' : 'is missing'}`;
}
