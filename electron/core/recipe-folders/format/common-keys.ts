import { nodeLimits } from '../../../../shared/model/request.ts';
import { optional } from '../../../lib/files/shape/section.ts';
import { listShape, mapShape, transformShape, type YamlShape } from '../../../lib/files/shape/shape.ts';
import {
  integerShape,
  strictLineShape,
  numberOrWordShape,
  enumShape,
  settingValueShape,
  wordShape,
} from '../../../lib/files/shape/values.ts';
import { generalRoleNames } from '../../../../shared/model/role-words.ts';
import { variableNameShape } from './settings.ts';

/** Describes {@link namePattern} in error messages. */
export const nameRule = 'at most 24 lower-case letters, digits and `-`, with a letter first and no `-` last';

/**
 * The pattern for the name of a recipe, database, service, log or action. It allows only 24 characters, because a lab's
 * name begins with its recipe's name and is limited to 32.
 */
export const namePattern = /^[a-z](?:[a-z0-9-]{0,22}[a-z0-9])?$/;

/** The shape of a name. */
export const nameShape = wordShape('name', namePattern, nameRule);
/** A title of one line. */
export const titleShape = strictLineShape(80);
/** One or two sentences on one line. */
export const sentenceShape = strictLineShape(300);
/** A non-empty list of one-line texts. */
export const textListShape = listShape(strictLineShape(200), 'a list of texts', { min: 1, max: 20 });
/** The absolute path of a file in a node. */
export const nodePathShape = wordShape(
  'path',
  /^(?:\/[\w@+-][\w.@+-]{0,99}){1,12}$/,
  'an absolute path of one file, e.g. `/var/log/server.log`',
);
/** A TCP or UDP port number. */
export const portShape = integerShape(1, 65535);
/** The number of nodes in a lab of a recipe folder. */
export const nodeCountShape = integerShape(nodeLimits.min, nodeLimits.usualMax);
const userNameShape = wordShape(
  'user name',
  /^[a-z_][a-z0-9_-]{0,31}$/,
  'the name of a user in the image, e.g. `nobody`',
);

/** Declares the key `user`, whose value is null for root. @param subject what runs as that user, for the help text */
export const userKey = (subject: string) =>
  optional(
    transformShape(userNameShape, (name) => (name === 'root' ? null : name)),
    null,
    `The user of ${subject}. Default: root.`,
  );

/**
 * A shape that accepts one of these role names, or a synonym that it converts to one of them, e.g. `primary` to
 * `leader`.
 */
export function roleNameShape<const W extends string>(...roles: readonly [W, ...W[]]): YamlShape<W> {
  const resolveSynonym = (word: string) => roles.find((role) => role === (generalRoleNames[word] ?? word));
  const synonyms = Object.keys(generalRoleNames).filter((word) => {
    const resolved = resolveSynonym(word);
    return resolved !== undefined && resolved !== word;
  });
  return transformShape(enumShape<string>(...roles, ...synonyms), (word) => resolveSynonym(word) ?? roles[0]);
}

/** The values of settings by name, not yet converted from text. */
export const settingTextsShape = transformShape(
  mapShape(variableNameShape, settingValueShape, 'values by name', { max: 30 }),
  (entries) => Object.fromEntries(entries),
);

/**
 * The headline that a test or trouble expects: the number of nodes that the lab can lose, `followers` (it can lose a
 * follower but not the leader), `no-writes`, or `split` (a split brain).
 */
export const expectedVerdictShape = numberOrWordShape(
  integerShape(0, nodeLimits.usualMax - 1),
  enumShape('followers', 'no-writes', 'split'),
);
