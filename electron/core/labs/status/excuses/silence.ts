import type { LabView } from '../../../../../shared/model/lab.ts';
import type { NodeView } from '../../../../../shared/model/node.ts';
import { hasFailed } from '../../../../../shared/model/observed.ts';
import { hasTrait, type Warning } from '../../../../../shared/model/warning.ts';
import { formatList, plural } from '../../../../../shared/text/sentences.ts';
import { getTally } from '../../../../../shared/verdict/quorum.ts';
import { describeObservedFault } from '../../../../../shared/verdict/unobserved-headline.ts';
import { listSilentNodes } from '../../../../../shared/verdict/unobserved.ts';
import { wasThereBefore, type Excuse } from './excuse.ts';

/** Hides what a product concludes from the old reports of silent nodes, and names these nodes in a notice. */
export class Silence {
  #lastHeardView: LabView | null = null;

  /** The notice is an excuse of its own, because it depends on the warnings that the first one leaves. */
  listExcuses(view: LabView): readonly Excuse[] {
    const silentNodes = listSilentNodes(view);
    if (silentNodes.length === 0) {
      this.#lastHeardView = view;
      return [];
    }
    // If the other servers miss a node too, what they say about it is evidence.
    const isMissed = (node: string) =>
      view.databases.some(({ replicas }) =>
        replicas.some((one) => one.node === node && one.impaired && hasFailed(one)),
      );
    const isAboutUnknownState = (warning: Warning) =>
      hasTrait(warning, 'effect') &&
      view.databases.some((one) => one.id === warning.database && getTally(one).state === 'unknown');
    const hiding: Excuse = {
      nodes: silentNodes.filter((node) => !isMissed(node)),
      explains: (warning, isCausedByNodes) =>
        (isCausedByNodes && !wasThereBefore(warning, this.#lastHeardView)) || isAboutUnknownState(warning),
    };
    // A run says by itself that the machine is slow, and so do the warnings about an engine or a host that is away.
    const isAway = ({ state, host }: NodeView) => state === 'unreachable' && host !== undefined;
    const unexplained = silentNodes.filter((node) => !view.nodes.some((one) => one.name === node && isAway(one)));
    if (view.runId !== null || unexplained.length === 0 || view.nodes.every(({ state }) => state === 'unreachable'))
      return [hiding];
    const announce = (shown: LabView) => ({ ...shown, warnings: [...shown.warnings, buildNotice(shown, unexplained)] });
    return [hiding, { announce, explains: () => false }];
  }
}

function buildNotice(view: LabView, silentNodes: readonly string[]): Warning {
  return {
    code: 'computer/overloaded',
    message: `Quorate hears nothing from ${formatList(silentNodes)}. ${plural(silentNodes.length, 'It', 'They')} may well work as usual. A busy computer or engine delays ${plural(silentNodes.length, 'its', 'their')} responses.`,
    fix: 'If this lasts, stop other labs or programs, or give the engine more processors and memory.',
    // Beside a fault that was observed, the silence is only a remark.
    ...(describeObservedFault(view) !== null && { informational: true }),
  };
}
