import type { Word } from '../../core/steps/step.ts';
import { tokenOf } from './commands.ts';
import { apiAddress, clusterAddress, type LxdNode } from './nodes.ts';
import { fill, joinTemplate, uses, type Placeholder } from './preseed.ts';
import type { LxdSettings } from './settings.ts';

/** Values that only exist during a deploy. The plans capture them, and they are not stored. */
export const password = { captured: 'password' } as const satisfies Word;
export const certificate = { captured: 'certificate' } as const satisfies Word;
const token = (node: string) => ({ captured: tokenOf(node) });

/** The preseed of the first node, which creates the cluster. */
export function fillBootstrap({ bootstrap }: Pick<LxdSettings, 'bootstrap'>, first: LxdNode): readonly Word[] {
  return fill(bootstrap, { ...known(first), PASSWORD: password });
}

/**
 * The preseed of another node.
 * @param peer the member that it contacts; null if unknown, which keeps the placeholder
 */
export function fillJoin(join: string, place: LxdNode, peer: LxdNode | null): readonly Word[] {
  return fill(join, {
    ...known(place),
    ...(peer === null ? {} : { BOOTSTRAP_ADDRESS: clusterAddress(peer) }),
    TOKEN: token(place.node),
    CERTIFICATE: certificate,
    PASSWORD: password,
  });
}

/**
 * The template for a node that is added later. It always uses a token, because only a hash of the trust password is
 * stored.
 */
export const templateForAdded = ({ join }: Pick<LxdSettings, 'join'>): string =>
  uses(join, 'TOKEN') ? join : joinTemplate('token');

/** The text with placeholders instead of captured values. */
export function withPlaceholders(words: readonly Word[], node: string): string {
  const open: readonly (readonly [Placeholder, { readonly captured: string }])[] = [
    ['TOKEN', token(node)],
    ['CERTIFICATE', certificate],
    ['PASSWORD', password],
  ];
  return words
    .map((word) => {
      if (typeof word === 'string') return word;
      const named = open.find(([, one]) => one.captured === word.captured);
      return named === undefined ? '' : `$${named[0]}`;
    })
    .join('');
}

const known = (place: LxdNode): Partial<Record<Placeholder, Word>> => ({
  NODE: place.node,
  ADDRESS: clusterAddress(place),
  ...(apiAddress(place) === null ? {} : { API_ADDRESS: apiAddress(place) ?? '' }),
});
