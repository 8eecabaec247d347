import { LabError } from '../../../../shared/errors.ts';
import type { ActionRequest } from '../../../recipes/recipe.ts';
import { membersOf } from './facts.ts';

/** Explains the format of {@link perMember}. */
export const perMemberHelp = (example: string): string =>
  `One value for all members, or one for each, e.g. \`node-1=${example} node-2=${example}\`.`;

/**
 * A setting that can differ between members: one value for all, or e.g. `node-1=/srv/a node-2=/srv/b`. Returns the value of a member, or null if it
 * has none.
 * @throws LabError 'input/invalid' with field `settings.KEY`
 */
export function perMember(lab: ActionRequest, key: string): (member: string) => string | null {
  const words = String(lab.settings[key] ?? '')
    .split(/\s+/)
    .filter((word) => word !== '');
  const members = membersOf(lab);
  const given = words.map((word) => /^([\w.-]+)=(.+)$/.exec(word));
  const [only] = words;
  if (words.length === 1 && given[0] === null) return () => only ?? null;
  const values = new Map<string, string>();
  for (const [index, match] of given.entries()) {
    const [, member = '', value = ''] = match ?? [];
    if (!members.includes(member) || values.has(member)) {
      const message =
        match === null
          ? `"${words[index] ?? ''}" does not name a member.`
          : values.has(member)
            ? `There are two values for ${member}.`
            : `There is no member ${member}.`;
      throw new LabError('input/invalid', message, {
        field: `settings.${key}`,
        fix: `Give one value for all, or one for each: ${members.map((name) => `${name}=…`).join(' ')}`,
      });
    }
    values.set(member, value);
  }
  return (member) => values.get(member) ?? null;
}
