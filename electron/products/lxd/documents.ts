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
import type { LxdNode } from './nodes.ts';
import { preseedPlaceholders, usesPlaceholder, type PreseedPlaceholder } from './preseed.ts';
import { readLxdSettings, type LxdSettings } from './settings.ts';

/** The notes for placeholders that stay in a node's preseed because their values are not stored. */
const notesByPlaceholder: Partial<Record<PreseedPlaceholder, (node: string) => string>> = {
  TOKEN: (node) => `\`$TOKEN\`: created for ${node} by \`cluster add\`. It worked only once and is not stored.`,
  PASSWORD: () => '`$PASSWORD`: generated during the deploy. The cluster stores only its hash.',
  CERTIFICATE: () =>
    '`$CERTIFICATE`: the certificate of the cluster with doubled line breaks, as in the documentation.',
  BOOTSTRAP_ADDRESS: () => '`$BOOTSTRAP_ADDRESS`: the address of the member that it contacted, which is not stored.',
};

/**
 * Returns the preseeds of an LXD or Incus lab as documents for the user:
 * - the two templates, with placeholders such as `$NODE`
 * - the preseed that each node received: `node-1` bootstraps the cluster, and the others join it
 *
 * The preseeds are not stored, so they are rebuilt in the same way as during the deploy. That fills in names and
 * addresses. Values that only existed during the deploy, such as `$TOKEN`, are shown as placeholders again
 * (`formatWithPlaceholders`), each with a note. A lab that is not formed has no preseeds.
 */
export function buildPreseedDocuments(
  dialect: LxdDialect,
  { request, subnets, resources }: Pick<LabContext, 'request' | 'subnets' | 'resources'>,
): readonly LabDocument[] {
  const settings = readLxdSettings(dialect, request);
  if (!settings.formsCluster) return [];
  const bootstrapNode = getNodeAddresses('node-1', subnets);
  const bootstrapText = formatWithPlaceholders(fillBootstrapPreseed(settings, bootstrapNode), bootstrapNode.node);
  const joinedNodes = resources.nodes.filter(({ node }) => node !== bootstrapNode.node);
  return [
    buildTemplateDocument('bootstrap.yaml', 'bootstrapPreseed', settings.bootstrapPreseed),
    buildTemplateDocument('join.yaml', 'joinPreseed', settings.joinPreseed),
    buildNodeDocument('bootstrap', bootstrapNode.node, bootstrapText),
    ...joinedNodes.map(({ node, labels }) => {
      const joinedNode = getNodeAddresses(node, subnets);
      // A node that was added after the deploy has a label that says so, or a number beyond the lab's original size.
      const wasAddedLater = labels[labelKeys.isAddedLater] !== undefined || joinedNode.number > request.nodes;
      return wasAddedLater
        ? buildAddedNodeDocument(settings, joinedNode)
        : buildDeployedNodeDocument(settings, joinedNode, bootstrapNode);
    }),
  ];
}

/**
 * Builds the join preseed of a node of the original deploy, which contacts the bootstrap node. The note admits one
 * exception: a deploy that was interrupted and resumed contacts the leader of that time, which is not stored.
 */
function buildDeployedNodeDocument(settings: LxdSettings, joinedNode: LxdNode, bootstrapNode: LxdNode): LabDocument {
  const { node } = joinedNode;
  const preseed = fillJoinPreseed(settings.joinPreseed, joinedNode, bootstrapNode);
  const notes = usesPlaceholder(settings.joinPreseed, 'BOOTSTRAP_ADDRESS')
    ? [`It contacted ${bootstrapNode.node}, as in every deploy, or another member if the lab was finished later.`]
    : [];
  return buildNodeDocument('join', node, formatWithPlaceholders(preseed, node), notes);
}

/**
 * Builds the join preseed of a node that was added to the running lab. The member that it contacted is not stored, so
 * `$BOOTSTRAP_ADDRESS` stays in the text.
 */
function buildAddedNodeDocument(settings: LxdSettings, addedNode: LxdNode): LabDocument {
  const { node } = addedNode;
  const preseed = fillJoinPreseed(getJoinTemplateForAddedNode(settings), addedNode, /* peer */ null);
  return buildNodeDocument('join', node, formatWithPlaceholders(preseed, node));
}

function buildTemplateDocument(name: string, settingKey: string, text: string): LabDocument {
  const usedPlaceholders = preseedPlaceholders
    .filter((placeholder) => usesPlaceholder(text, placeholder))
    .map((placeholder) => `\`$${placeholder}\``);
  const note = usedPlaceholders.length === 0 ? '' : `Filled in on each node: ${usedPlaceholders.join(', ')}.`;
  return { name, node: null, text: ensureTrailingNewline(text), note, setting: settingKey };
}

/** Builds the document with the preseed that one node received, with a note on each placeholder that is left in it. */
function buildNodeDocument(
  preseedKind: 'bootstrap' | 'join',
  node: string,
  text: string,
  notes: readonly string[] = [],
): LabDocument {
  const placeholderNotes = preseedPlaceholders
    .filter((placeholder) => usesPlaceholder(text, placeholder))
    .map((placeholder) => notesByPlaceholder[placeholder]?.(node) ?? '');
  const note = [...placeholderNotes, ...notes].filter((sentence) => sentence !== '').join(' ');
  return { name: `${preseedKind}-${node}.yaml`, node, text: ensureTrailingNewline(text), note };
}
