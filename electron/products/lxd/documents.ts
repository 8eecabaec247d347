import type { LabDocument } from '../../../shared/model/recipe.ts';
import { labelKeys } from '../../engines/labels.ts';
import { ensureTrailingNewline } from '../../core/steps/here-document.ts';
import { getNodeAddresses } from '../../core/recipes/lab-objects.ts';
import type { LabContext } from '../../core/recipes/lab.ts';
import type { LxdDialect } from './dialect.ts';
import {
  fillBootstrapPreseed,
  fillJoinPreseed,
  getJoinTemplateForAddedNode,
  formatWithPlaceholders,
} from './fill-preseed.ts';
import { preseedPlaceholders, usesPlaceholder, type PreseedPlaceholder } from './preseed.ts';
import { readLxdSettings, type LxdSettings } from './settings.ts';

/** The notes for placeholders that stay in a node's preseed because their values are not stored. */
const explanations: Partial<Record<PreseedPlaceholder, (node: string) => string>> = {
  TOKEN: (node) => `\`$TOKEN\`: created for ${node} by \`cluster add\`. It worked only once and is not stored.`,
  PASSWORD: () => '`$PASSWORD`: generated during the deploy. The cluster stores only its hash.',
  CERTIFICATE: () =>
    '`$CERTIFICATE`: the certificate of the cluster with doubled line breaks, as in the documentation.',
  BOOTSTRAP_ADDRESS: () => '`$BOOTSTRAP_ADDRESS`: the address of the member that it contacted, which is not stored.',
};

/**
 * Returns the preseeds (the YAML inputs of `lxd init --preseed`) of an LXD or Incus lab as documents for the user.
 * These are the two templates that deploy the same lab again, and the preseed that each node received, with
 * placeholders such as `$NODE` filled in. The preseeds are not stored, but rebuilt with the functions that the plans
 * use. Returns none if the nodes do not form a cluster, because no preseeds were used then.
 */
export function buildPreseedDocuments(
  dialect: LxdDialect,
  { request, subnets, found }: Pick<LabContext, 'request' | 'subnets' | 'found'>,
): readonly LabDocument[] {
  const settings = readLxdSettings(dialect, request);
  if (!settings.form) return [];
  const first = getNodeAddresses('node-1', subnets);
  const bootstrap = formatWithPlaceholders(fillBootstrapPreseed(settings, first), first.node);
  const joinedNodes = found.nodes.filter(({ node }) => node !== first.node);
  return [
    templateDocument('bootstrap.yaml', 'bootstrapPreseed', settings.bootstrap),
    templateDocument('join.yaml', 'joinPreseed', settings.join),
    nodeDocument('bootstrap', first.node, bootstrap),
    ...joinedNodes.map(({ node, labels }) => {
      // Whether the node was added after the deploy. The member that such a node contacted is not known.
      const wasAddedLater =
        labels[labelKeys.added] !== undefined || getNodeAddresses(node, subnets).number > request.nodes;
      const filled = fillJoinPreseed(
        getJoinTemplate(settings, wasAddedLater),
        getNodeAddresses(node, subnets),
        wasAddedLater ? null : first,
      );
      const usesPeerAddress = !wasAddedLater && usesPlaceholder(settings.join, 'BOOTSTRAP_ADDRESS');
      return nodeDocument(
        'join',
        node,
        formatWithPlaceholders(filled, node),
        usesPeerAddress ? [describeContactedMember(first.node)] : [],
      );
    }),
  ];
}

const getJoinTemplate = (settings: LxdSettings, wasAddedLater: boolean) =>
  wasAddedLater ? getJoinTemplateForAddedNode(settings) : settings.join;

/**
 * Returns the note on which member a node contacted. If a deployment was finished after a crash, the node contacted the
 * leader of that time, which is not stored.
 */
const describeContactedMember = (node: string) =>
  `It contacted ${node}, as in every deploy, or another member if the lab was finished later.`;

function templateDocument(name: string, setting: string, text: string): LabDocument {
  const usedPlaceholders = preseedPlaceholders
    .filter((placeholder) => usesPlaceholder(text, placeholder))
    .map((placeholder) => `\`$${placeholder}\``);
  const note = usedPlaceholders.length === 0 ? '' : `Filled in on each node: ${usedPlaceholders.join(', ')}.`;
  return { name, node: null, text: ensureTrailingNewline(text), note, setting };
}

/** Builds the document with the preseed that one node received, with a note on each placeholder that is left in it. */
function nodeDocument(
  verb: 'bootstrap' | 'join',
  node: string,
  text: string,
  notes: readonly string[] = [],
): LabDocument {
  const placeholderNotes = preseedPlaceholders
    .filter((placeholder) => usesPlaceholder(text, placeholder))
    .map((placeholder) => explanations[placeholder]?.(node) ?? '');
  const note = [...placeholderNotes, ...notes].filter((sentence) => sentence !== '').join(' ');
  return { name: `${verb}-${node}.yaml`, node, text: ensureTrailingNewline(text), note };
}
