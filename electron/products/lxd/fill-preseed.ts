import type { Word } from '../../core/steps/step.ts';
import { tokenOf } from './commands.ts';
import { apiAddress, clusterAddress, type LxdNode } from './nodes.ts';
import { fill, joinTemplate, uses, type Placeholder } from './preseed.ts';
import type { LxdSettings } from './settings.ts';

/**
 * A reference to the trust password. The password, the certificate and the tokens only exist during a deployment: the
 * plan captures them from commands, and they are not stored.
 */
export const password = { captured: 'password' } as const satisfies Word;
/** A reference to the captured cluster certificate. */
export const certificate = { captured: 'certificate' } as const satisfies Word;
const token = (node: string) => ({ captured: tokenOf(node) });

/** Fills in the preseed of the first node, which creates the cluster. */
export function fillBootstrap({ bootstrap }: Pick<LxdSettings, 'bootstrap'>, first: LxdNode): readonly Word[] {
  return fill(bootstrap, { ...getNodeValues(first), PASSWORD: password });
}

/**
 * Fills in the preseed of a joining node.
 * @param join the template
 * @param peer the member that the node contacts; null if unknown, which leaves the placeholder in the text
 */
export function fillJoin(join: string, addresses: LxdNode, peer: LxdNode | null): readonly Word[] {
  return fill(join, {
    ...getNodeValues(addresses),
    ...(peer === null ? {} : { BOOTSTRAP_ADDRESS: clusterAddress(peer) }),
    TOKEN: token(addresses.node),
    CERTIFICATE: certificate,
    PASSWORD: password,
  });
}

/**
 * Returns the join template for a node that is added to a running lab. It always uses a token, because only a hash of
 * the trust password is stored.
 */
export const templateForAdded = ({ join }: Pick<LxdSettings, 'join'>): string =>
  uses(join, 'TOKEN') ? join : joinTemplate('token');

/** Turns a filled-in preseed into text for display, with placeholders instead of the captured values. */
export function withPlaceholders(words: readonly Word[], node: string): string {
  const captures: readonly (readonly [Placeholder, { readonly captured: string }])[] = [
    ['TOKEN', token(node)],
    ['CERTIFICATE', certificate],
    ['PASSWORD', password],
  ];
  return words
    .map((word) => {
      if (typeof word === 'string') return word;
      const match = captures.find(([, one]) => one.captured === word.captured);
      return match === undefined ? '' : `$${match[0]}`;
    })
    .join('');
}

/** Returns the placeholder values that are known before the plan runs: the node's name and addresses. */
const getNodeValues = (addresses: LxdNode): Partial<Record<Placeholder, Word>> => ({
  NODE: addresses.node,
  ADDRESS: clusterAddress(addresses),
  ...(apiAddress(addresses) === null ? {} : { API_ADDRESS: apiAddress(addresses) ?? '' }),
});
