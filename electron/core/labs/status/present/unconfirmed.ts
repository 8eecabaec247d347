import { listLabLinks } from '../../../../../shared/links/reach.ts';
import { listInconsistencies } from '../../../../../shared/model/inconsistencies/list-inconsistencies.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { hasTrait, isSameProblem, type Warning } from '../../../../../shared/model/warning.ts';
import { isInformationalWarning } from '../../../../../shared/verdict/health.ts';
import { isLinkSymptom } from '../../../../../shared/verdict/link-warnings.ts';
import { traceRootCauses } from '../../../../../shared/verdict/root-causes.ts';
import { isLeftToItself } from '../../../evidence/troubled-nodes.ts';
import { suspicionMs } from '../../../observers/problem-debouncer.ts';
import { listUnintended } from '../collect/observed-warnings.ts';
import type { PassContext } from '../pass.ts';

/**
 * Names the conditions that are still being timed, unless a known fault or an excuse explains them. They get no advice,
 * since they may pass by themselves.
 */
export function withUnconfirmedWarnings(view: LabView, context: PassContext): LabView {
  const { observations, hasPersisted } = context;
  if (!isLeftToItself(view) || view.recovering !== undefined) return view;
  const hasLinkFaults = listLabLinks(view).length > 0;
  const isNews = (warning: Warning) =>
    !isInformationalWarning(warning) &&
    !(hasLinkFaults && (isLinkSymptom(warning) || hasTrait(warning, 'effect'))) &&
    !view.warnings.some((known) => isSameProblem(known, warning));
  const inconsistencies = listInconsistencies(view).filter(({ message }) => hasPersisted(message, suspicionMs));
  const suspects = [...listUnintended(observations?.unconfirmed ?? [], view, context), ...inconsistencies].filter(
    isNews,
  );
  if (suspects.length === 0) return view;
  const rootCauses = traceRootCauses({ ...view, warnings: [...view.warnings, ...suspects] });
  const unconfirmed = suspects
    .filter((warning) => !rootCauses.has(warning))
    .map(({ code, message, node, database }) => ({
      code,
      message,
      ...(node && { node }),
      ...(database && { database }),
    }));
  return unconfirmed.length === 0 ? view : { ...view, unconfirmed };
}
