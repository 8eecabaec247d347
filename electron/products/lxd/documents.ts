import type { LabDocument } from '../../../shared/model/recipe.ts';
import { label } from '../../engines/labels.ts';
import { ended } from '../../core/steps/here-document.ts';
import { placeOf } from '../../core/recipes/lab-objects.ts';
import type { Lab } from '../../core/recipes/lab.ts';
import type { Dialect } from './dialect.ts';
import { fillBootstrap, fillJoin, templateForAdded, withPlaceholders } from './fill-preseed.ts';
import { placeholders, uses, type Placeholder } from './preseed.ts';
import { readSettings, type LxdSettings } from './settings.ts';

/** The notes for placeholders that stay in a node's preseed because their values are not stored. */
const explanations: Partial<Record<Placeholder, (node: string) => string>> = {
  TOKEN: (node) => `\`$TOKEN\`: created for ${node} by \`cluster add\`. It worked only once and is not stored.`,
  PASSWORD: () => '`$PASSWORD`: generated during the deploy. The cluster stores only its hash.',
  CERTIFICATE: () =>
    '`$CERTIFICATE`: the certificate of the cluster with doubled line breaks, as in the documentation.',
  BOOTSTRAP_ADDRESS: () => '`$BOOTSTRAP_ADDRESS`: the address of the member that it contacted, which is not stored.',
};

/**
 * Returns the preseeds of an LXD or Incus lab as documents for the user: the two templates that deploy the same lab
 * again, and the preseed that each node received. They are rebuilt with the functions that the plans use. Returns none
 * if the nodes do not form a cluster, because no preseeds were used then.
 */
export function documentsOf(
  dialect: Dialect,
  { request, subnets, found }: Pick<Lab, 'request' | 'subnets' | 'found'>,
): readonly LabDocument[] {
  const settings = readSettings(dialect, request);
  if (!settings.form) return [];
  const first = placeOf('node-1', subnets);
  const bootstrap = withPlaceholders(fillBootstrap(settings, first), first.node);
  const joined = found.nodes.filter(({ node }) => node !== first.node);
  return [
    templateDocument('bootstrap.yaml', 'bootstrapPreseed', settings.bootstrap),
    templateDocument('join.yaml', 'joinPreseed', settings.join),
    nodeDocument('bootstrap', first.node, bootstrap),
    ...joined.map(({ node, labels }) => {
      const isAdded = labels[label.added] !== undefined || placeOf(node, subnets).number > request.nodes;
      const filled = fillJoin(getJoinTemplate(settings, isAdded), placeOf(node, subnets), isAdded ? null : first);
      const usesPeerAddress = !isAdded && uses(settings.join, 'BOOTSTRAP_ADDRESS');
      return nodeDocument(
        'join',
        node,
        withPlaceholders(filled, node),
        usesPeerAddress ? [describeContactedMember(first.node)] : [],
      );
    }),
  ];
}

const getJoinTemplate = (settings: LxdSettings, isAdded: boolean) =>
  isAdded ? templateForAdded(settings) : settings.join;

/**
 * Returns the note on which member a node contacted. If a deployment was finished after a crash, the node contacted the
 * leader of that time, which is not stored.
 */
const describeContactedMember = (node: string) =>
  `It contacted ${node}, as in every deploy, or another member if the lab was finished later.`;

function templateDocument(name: string, setting: string, text: string): LabDocument {
  const used = placeholders
    .filter((placeholder) => uses(text, placeholder))
    .map((placeholder) => `\`$${placeholder}\``);
  const note = used.length === 0 ? '' : `Filled in on each node: ${used.join(', ')}.`;
  return { name, node: null, text: ended(text), note, setting };
}

/** Builds the document with the preseed that one node received, with a note on each placeholder that is left in it. */
function nodeDocument(
  verb: 'bootstrap' | 'join',
  node: string,
  text: string,
  notes: readonly string[] = [],
): LabDocument {
  const placeholderNotes = placeholders
    .filter((placeholder) => uses(text, placeholder))
    .map((placeholder) => explanations[placeholder]?.(node) ?? '');
  const note = [...placeholderNotes, ...notes].filter((sentence) => sentence !== '').join(' ');
  return { name: `${verb}-${node}.yaml`, node, text: ended(text), note };
}
