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
 * - the preseed that each node received, with those placeholders filled in
 *
 * The preseeds are not stored, so they are rebuilt in the same way as during the deploy. A lab that is not formed has
 * none.
 */
export function buildPreseedDocuments(
  dialect: LxdDialect,
  { request, subnets, resources }: Pick<LabContext, 'request' | 'subnets' | 'resources'>,
): readonly LabDocument[] {
  const settings = readLxdSettings(dialect, request);
  const { formsCluster: isFormed } = settings;
  if (!isFormed) return [];
  const bootstrapNode = getNodeAddresses('node-1', subnets);
  const bootstrapText = formatWithPlaceholders(fillBootstrapPreseed(settings, bootstrapNode), bootstrapNode.node);
  const joinedNodes = resources.nodes.filter(({ node }) => node !== bootstrapNode.node);
  return [
    buildTemplateDocument('bootstrap.yaml', 'bootstrapPreseed', settings.bootstrapPreseed),
    buildTemplateDocument('join.yaml', 'joinPreseed', settings.joinPreseed),
    buildNodeDocument('bootstrap', bootstrapNode.node, bootstrapText),
    ...joinedNodes.map(({ node, labels }) => {
      // The member that a node contacted to join is only known for the nodes of the deploy.
      const wasAddedLater =
        labels[labelKeys.isAddedLater] !== undefined || getNodeAddresses(node, subnets).number > request.nodes;
      const contactedMember = wasAddedLater ? null : bootstrapNode;
      const joinPreseed = fillJoinPreseed(
        getJoinTemplate(settings, wasAddedLater),
        getNodeAddresses(node, subnets),
        contactedMember,
      );
      const namesContactedMember = !wasAddedLater && usesPlaceholder(settings.joinPreseed, 'BOOTSTRAP_ADDRESS');
      return buildNodeDocument(
        'join',
        node,
        formatWithPlaceholders(joinPreseed, node),
        namesContactedMember ? [describeContactedMember(bootstrapNode.node)] : [],
      );
    }),
  ];
}

const getJoinTemplate = (settings: LxdSettings, wasAddedLater: boolean) =>
  wasAddedLater ? getJoinTemplateForAddedNode(settings) : settings.joinPreseed;

/**
 * Returns the note on which member a node contacted to join. If an interrupted deploy was finished later, that was the
 * leader of the time, which is not stored.
 */
const describeContactedMember = (node: string) =>
  `It contacted ${node}, as in every deploy, or another member if the lab was finished later.`;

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
