import { nodeLimits } from '../../../../shared/model/request.ts';
import { optional } from '../../../lib/files/shape/section.ts';
import { listOf, mapOf, mapped, type Shape } from '../../../lib/files/shape/shape.ts';
import { integer, line, numberOr, oneOf, settingValue, word } from '../../../lib/files/shape/values.ts';
import { generalWords } from '../../../../shared/model/role-words.ts';
import { variableName } from './settings.ts';

/** Describes {@link namePattern} in messages, after the word "Use". */
export const nameRule = 'at most 24 lower-case letters, digits and `-`, with a letter first and no `-` last';

/**
 * The pattern for the name of a recipe, database, service, log or action. It allows 24 characters, because a lab's name
 * begins with that of its recipe, and can have at most 32.
 */
export const namePattern = /^[a-z](?:[a-z0-9-]{0,22}[a-z0-9])?$/;

/** The shape of a name. This and the following shapes are shared by several sections of `recipe.yaml`. */
export const name = word('name', namePattern, nameRule);
/** A title of one line. */
export const title = line(80);
/** One or two sentences on one line. */
export const sentence = line(300);
/** A non-empty list of one-line texts. */
export const texts = listOf(line(200), 'a list of texts', { least: 1, most: 20 });
/** The absolute path of a file in a node. */
export const path = word(
  'path',
  /^(?:\/[\w@+-][\w.@+-]{0,99}){1,12}$/,
  'an absolute path of one file, e.g. `/var/log/server.log`',
);
/** A TCP or UDP port number. */
export const port = integer(1, 65535);
/** The number of nodes in a lab. */
export const nodeCount = integer(nodeLimits.min, nodeLimits.usual);
const userName = word('user name', /^[a-z_][a-z0-9_-]{0,31}$/, 'the name of a user in the image, e.g. `nobody`');

/** Declares the key `user`, whose value is null for root. @param subject what runs as that user, for the help text */
export const user = (subject: string) =>
  optional(
    mapped(userName, (one) => (one === 'root' ? null : one)),
    null,
    `The user of ${subject}. Default: root.`,
  );

/** A shape that accepts one of these words, or a synonym for the same role, e.g. `primary` for `leader`. */
export function withRoleWords<const W extends string>(...words: readonly [W, ...W[]]): Shape<W> {
  const resolveSynonym = (word: string) => words.find((one) => one === (generalWords[word] ?? word));
  const synonyms = Object.keys(generalWords).filter((word) => ![undefined, word].includes(resolveSynonym(word)));
  return mapped(oneOf<string>(...words, ...synonyms), (word) => resolveSynonym(word) ?? words[0]);
}

/** Setting values by name, still as texts. */
export const values = mapped(mapOf(variableName, settingValue, 'values by name', { most: 30 }), (all) =>
  Object.fromEntries(all),
);

/** The verdict that a test or trouble expects: the number of nodes that the lab can lose, or a special state. */
export const expectation = numberOr(integer(0, nodeLimits.usual - 1), oneOf('followers', 'no-writes', 'split'));
