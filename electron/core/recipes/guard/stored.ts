import type { LabView } from '../../../../shared/model/lab.ts';
import { listed, plural } from '../../../../shared/text/sentences.ts';
import type { Step } from '../../steps/step.ts';
import { procedureStep } from '../commands.ts';
import type { Consent } from '../losses.ts';
import { acceptLosses } from './accept.ts';

/**
 * The guard for what a node that is about to be removed stores, e.g. instances, if the view lists that. It needs no
 * command, so it refuses before a run begins.
 * @param kinds of the entities that exist only on their node
 * @returns a step that says what is lost, if anything is
 * @throws LabError 'input/invalid' if something is lost without consent
 */
export function giveUpStored(
  { view, node }: { readonly view: LabView | null; readonly node: string },
  kinds: readonly string[],
  consent: Consent,
  instead: string,
): readonly Step[] {
  const stored = kinds.flatMap((kind) => {
    const all = view?.entities?.entities ?? [];
    const names = all
      .filter((one) => one.kind === kind && one.on.some((at) => at.node === node))
      .map(({ name }) => name);
    return names.length === 0
      ? []
      : [`${names.length} ${plural(names.length, kind, `${kind}s`)} (${names.join(', ')})`];
  });
  const losses = stored.length === 0 ? [] : [{ what: `${node} has the only copy of ${listed(stored)}`, instead }];
  const lost = acceptLosses(losses, consent, null);
  return lost === null ? [] : [procedureStep('stored', `Check what only ${node} has`, () => Promise.resolve(lost))];
}
