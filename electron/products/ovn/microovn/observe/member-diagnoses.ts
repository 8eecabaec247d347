import { listSubjects, type Warning } from '../../../../../shared/model/warning.ts';
import type { ObservedLab, ProductWatch } from '../../../../core/observers/observed-lab.ts';
import { adviseUnknownCause } from '../../../../core/recipes/causes.ts';
import { listDetachedAddresses } from '../../../../engines/nodes/addresses.ts';

/** A daemon that restarts is unreachable in one poll of the statuses. That of a node that starts needs longer. */
const debounceMs = { usual: 7000, afterStart: 30_000 };
const daemonTraffic = { port: 6686 };

/**
 * Wraps the observer of a MicroOVN lab, to pass on each status in `microovn cluster list` other than `ONLINE`, unless
 * a fault of that node or of a link explains it.
 */
export const withMemberDiagnoses = (lab: ObservedLab, watch: ProductWatch): ProductWatch => ({
  reactToChange: () => watch.reactToChange?.(),
  getObservations: (hasPersisted) => {
    const observations = watch.getObservations(hasPersisted);
    const { members = [], warnings } = observations;
    const { nodes, links } = lab;
    const diagnoses = members.flatMap(({ name, status, answers, joining }): readonly Warning[] => {
      const node = nodes.findByName(name);
      if (!answers || status === null || status === 'ONLINE' || joining === true || node?.state !== 'running')
        return [];
      const isExplained =
        listDetachedAddresses(node).length > 0 ||
        warnings.some((one) => one.informational !== true && listSubjects(one).includes(name)) ||
        nodes.names.some(
          (other) => links.isCut(other, name, daemonTraffic) || links.isSlow(other, name, daemonTraffic),
        );
      const isStarting = lab.now() - (node.since ?? 0) < debounceMs.afterStart;
      const delayMs = debounceMs[isStarting ? 'afterStart' : 'usual'] * (node.timeoutFactor ?? 1);
      if (isExplained || !hasPersisted(`status ${name} ${status}`, delayMs)) return [];
      return [
        {
          code: 'product/diagnosis',
          message: `\`microovn cluster list\` shows ${name} as ${status}.`,
          ...adviseUnknownCause(
            `The daemons reach each other on port ${daemonTraffic.port}, with the cluster's certificates.`,
          ),
          node: name,
        },
      ];
    });
    return diagnoses.length === 0 ? observations : { ...observations, warnings: [...warnings, ...diagnoses] };
  },
});
