import type { CommandArgument } from '../../core/steps/step.ts';
import { getTokenCaptureName } from './commands.ts';
import { getApiAddress, getClusterAddress, type LxdNode } from './nodes.ts';
import { fillPlaceholders, joinTemplate, usesPlaceholder, type PreseedPlaceholder } from './preseed.ts';
import type { LxdSettings } from './settings.ts';

/**
 * A reference to the trust password. While a plan runs, it captures the password from the output of a command. The
 * password, the certificate and the tokens only exist during a deploy, and are not stored.
 */
export const capturedTrustPassword = { captured: 'password' } as const satisfies CommandArgument;
/** A reference to the captured cluster certificate. */
export const capturedClusterCertificate = { captured: 'certificate' } as const satisfies CommandArgument;
const capturedToken = (node: string) => ({ captured: getTokenCaptureName(node) });

/**
 * Fills in the placeholders, such as `$NODE`, in the preseed (the YAML input of `lxd init --preseed`) of the first
 * node, which creates the cluster. The result is a list of text parts and references to captured values.
 */
export function fillBootstrapPreseed(
  { bootstrapPreseed }: Pick<LxdSettings, 'bootstrapPreseed'>,
  firstNode: LxdNode,
): readonly CommandArgument[] {
  return fillPlaceholders(bootstrapPreseed, { ...getNodeValues(firstNode), PASSWORD: capturedTrustPassword });
}

/**
 * Fills in the preseed of a joining node.
 * @param peer the member that the node contacts. If it is null, `$BOOTSTRAP_ADDRESS` stays in the text.
 */
export function fillJoinPreseed(template: string, labNode: LxdNode, peer: LxdNode | null): readonly CommandArgument[] {
  return fillPlaceholders(template, {
    ...getNodeValues(labNode),
    ...(peer === null ? {} : { BOOTSTRAP_ADDRESS: getClusterAddress(peer) }),
    TOKEN: capturedToken(labNode.node),
    CERTIFICATE: capturedClusterCertificate,
    PASSWORD: capturedTrustPassword,
  });
}

/**
 * Returns the join template for a node that is added to a running lab. It always uses a token, because only a hash of
 * the trust password is stored.
 */
export const getJoinTemplateForAddedNode = ({ joinPreseed }: Pick<LxdSettings, 'joinPreseed'>): string =>
  usesPlaceholder(joinPreseed, 'TOKEN') ? joinPreseed : joinTemplate('token');

/** Turns a filled-in preseed into text for display, with placeholders instead of the captured values. */
export function formatWithPlaceholders(parts: readonly CommandArgument[], node: string): string {
  const captures: readonly (readonly [PreseedPlaceholder, { readonly captured: string }])[] = [
    ['TOKEN', capturedToken(node)],
    ['CERTIFICATE', capturedClusterCertificate],
    ['PASSWORD', capturedTrustPassword],
  ];
  return parts
    .map((part) => {
      if (typeof part === 'string') return part;
      const [placeholder] = captures.find(([, reference]) => reference.captured === part.captured) ?? [];
      return placeholder === undefined ? '' : `$${placeholder}`;
    })
    .join('');
}

/** Returns the placeholder values that are known before the plan runs: the node's name and addresses. */
const getNodeValues = (labNode: LxdNode): Partial<Record<PreseedPlaceholder, CommandArgument>> => ({
  NODE: labNode.node,
  ADDRESS: getClusterAddress(labNode),
  ...(getApiAddress(labNode) === null ? {} : { API_ADDRESS: getApiAddress(labNode) ?? '' }),
});
