import type { LabView } from '../../../../shared/model/lab.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import type { Step } from '../../steps/step.ts';
import { procedureStep } from '../commands.ts';
import type { LossConsent } from '../losses.ts';
import { requireConsentForLosses } from './accept.ts';

/**
 * Guards the removal of a node against losing entities that only this node stores, e.g. LXD instances. The check uses
 * the lab's view and runs no command, so it can refuse before a run begins.
 * @param nodeLocalKinds the kinds of entities that exist only on their node
 * @param advice a sentence that says how to avoid the loss
 * @returns a step that reports what is lost, or no steps if nothing is
 * @throws LabError 'input/invalid' if something is lost without consent
 */
export function guardNodeLocalEntities(
  { view, node }: { readonly view: LabView | null; readonly node: string },
  nodeLocalKinds: readonly string[],
  consent: LossConsent,
  advice: string,
): readonly Step[] {
  const labEntities = view?.entities?.entities ?? [];
  const descriptions = nodeLocalKinds.flatMap((kind) => {
    const names = labEntities
      .filter(
        ({ kind: entityKind, on: locations }) =>
          entityKind === kind && locations.some((location) => location.node === node),
      )
      .map(({ name }) => name);
    return names.length === 0
      ? []
      : [`${names.length} ${plural(names.length, kind, `${kind}s`)} (${names.join(', ')})`];
  });
  const losses =
    descriptions.length === 0
      ? []
      : [{ description: `${node} has the only copy of ${formatList(descriptions)}`, advice }];
  const overridingAdvice = null;
  const lossReport = requireConsentForLosses(losses, consent, overridingAdvice);
  return lossReport === null
    ? []
    : [procedureStep('stored', `Check what only ${node} has`, () => Promise.resolve(lossReport))];
}
