import { nodeLimits } from '../../../../shared/model/request.ts';
import { optional } from '../../../lib/files/shape/section.ts';
import { listOf, mapOf, mapped, type Shape } from '../../../lib/files/shape/shape.ts';
import { integer, line, numberOr, oneOf, settingValue, word } from '../../../lib/files/shape/values.ts';
import { generalWords } from '../../../../shared/model/role-words.ts';
import { variableName } from './settings.ts';

/** Follows "Use". */
export const nameRule = 'at most 24 lower-case letters, digits and `-`, with a letter first and no `-` last';

/**
 * Of a recipe, a database, a service, a log or an action. The names of labs begin with that of their recipe, and have
 * 32 characters.
 */
export const namePattern = /^[a-z](?:[a-z0-9-]{0,22}[a-z0-9])?$/;

export const name = word('name', namePattern, nameRule);
export const title = line(80);
export const sentence = line(300);
export const texts = listOf(line(200), 'a list of texts', { least: 1, most: 20 });
/** Of a file in a node. */
export const path = word(
  'path',
  /^(?:\/[\w@+-][\w.@+-]{0,99}){1,12}$/,
  'an absolute path of one file, e.g. `/var/log/server.log`',
);
export const port = integer(1, 65535);
export const nodeCount = integer(nodeLimits.min, nodeLimits.usual);
const userName = word('user name', /^[a-z_][a-z0-9_-]{0,31}$/, 'the name of a user in the image, e.g. `nobody`');

/** The key `user`, which is null for root. @param of what runs as that user */
export const user = (of: string) =>
  optional(
    mapped(userName, (one) => (one === 'root' ? null : one)),
    null,
    `The user of ${of}. Default: root.`,
  );

/** One of these words, or another one for the same role, e.g. `primary` for `leader`. */
export function withRoleWords<const W extends string>(...words: readonly [W, ...W[]]): Shape<W> {
  const meant = (word: string) => words.find((one) => one === (generalWords[word] ?? word));
  const more = Object.keys(generalWords).filter((word) => ![undefined, word].includes(meant(word)));
  return mapped(oneOf<string>(...words, ...more), (word) => meant(word) ?? words[0]);
}

/** Settings by name, as texts. */
export const values = mapped(mapOf(variableName, settingValue, 'values by name', { most: 30 }), (all) =>
  Object.fromEntries(all),
);

/** What a verdict has to say. */
export const expectation = numberOr(integer(0, nodeLimits.usual - 1), oneOf('followers', 'no-writes', 'split'));
