import type { LabDocument } from '../../../shared/model/recipe.ts';
import { label } from '../../engines/labels.ts';
import { ended } from '../../core/steps/here-document.ts';
import { placeOf } from '../../core/recipes/lab-objects.ts';
import type { Lab } from '../../core/recipes/lab.ts';
import type { Dialect } from './dialect.ts';
import { fillBootstrap, fillJoin, templateForAdded, withPlaceholders } from './fill-preseed.ts';
import { placeholders, uses, type Placeholder } from './preseed.ts';
import { readSettings, type LxdSettings } from './settings.ts';

/** Explanations for placeholders whose values are not stored. */
const explanations: Partial<Record<Placeholder, (node: string) => string>> = {
  TOKEN: (node) => `\`$TOKEN\`: created for ${node} by \`cluster add\`. It worked only once and is not stored.`,
  PASSWORD: () => '`$PASSWORD`: generated during the deploy. The cluster stores only its hash.',
  CERTIFICATE: () =>
    '`$CERTIFICATE`: the certificate of the cluster with doubled line breaks, as in the documentation.',
  BOOTSTRAP_ADDRESS: () => '`$BOOTSTRAP_ADDRESS`: the address of the member that it contacted, which is not stored.',
};

/**
 * The preseeds of a lab: a pair of templates that deploys the same lab again, and the preseed of each node. They come
 * from the functions that the plans use. Empty if the nodes do not form a cluster, because then there were no preseeds.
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
    template('bootstrap.yaml', 'bootstrapPreseed', settings.bootstrap),
    template('join.yaml', 'joinPreseed', settings.join),
    given('bootstrap', first.node, bootstrap),
    ...joined.map(({ node, labels }) => {
      const isAdded = labels[label.added] !== undefined || placeOf(node, subnets).number > request.nodes;
      const words = fillJoin(joinOf(settings, isAdded), placeOf(node, subnets), isAdded ? null : first);
      const asks = !isAdded && uses(settings.join, 'BOOTSTRAP_ADDRESS');
      return given('join', node, withPlaceholders(words, node), asks ? [finished(first.node)] : []);
    }),
  ];
}

const joinOf = (settings: LxdSettings, isAdded: boolean) => (isAdded ? templateForAdded(settings) : settings.join);

/** If a lab was finished after a crash, a member contacted the leader at that time, which is not stored. */
const finished = (node: string) =>
  `It contacted ${node}, as in every deploy, or another member if the lab was finished later.`;

function template(name: string, setting: string, text: string): LabDocument {
  const used = placeholders.filter((word) => uses(text, word)).map((word) => `\`$${word}\``);
  const note = used.length === 0 ? '' : `Filled in on each node: ${used.join(', ')}.`;
  return { name, node: null, text: ended(text), note, setting };
}

function given(verb: 'bootstrap' | 'join', node: string, text: string, notes: readonly string[] = []): LabDocument {
  const gone = placeholders.filter((word) => uses(text, word)).map((word) => explanations[word]?.(node) ?? '');
  const note = [...gone, ...notes].filter((sentence) => sentence !== '').join(' ');
  return { name: `${verb}-${node}.yaml`, node, text: ended(text), note };
}
