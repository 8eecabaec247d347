import { nodeLines } from '../../../../shared/node-lines.ts';
import { nodeVerbs } from '../../../../shared/text/node-verbs.ts';
import { actOnFound } from '../../../engines/node-actions.ts';
import { editLinks } from '../../../core/links/change-links.ts';
import { labelledAddresses } from '../../../engines/nodes/addresses.ts';
import type { RunsDeps } from '../../../core/runs/deps.ts';
import type { Breakable } from './faults.ts';
import type { Timeline } from './timeline.ts';

/** Breaks a lab through its engine, and records when. A cancel never stops a fault halfway. */
export const engineLab = (deps: RunsDeps, lab: string, timeline: Timeline): Breakable => ({
  putLinks: async (links, onCommand) => timeline.onLinks(await editLinks(deps, lab, () => links, { onCommand })),
  node: async (node) => {
    const found = (await deps.labs.find(lab)).nodes.find((one) => one.node === node);
    if (found === undefined) return null;
    const addresses = [...labelledAddresses(found)].map(([network, address]) => ({
      network,
      address,
      connected: found.attached.some((one) => one.network === network),
    }));
    return {
      state: found.state,
      cut: addresses.some(({ connected }) => !connected),
      act: async (action, onCommand) => {
        const from = Date.now();
        const acting = actOnFound(deps, found, action);
        for (const line of nodeLines(deps.engine.traits.lines.actions, action, found.name, addresses))
          onCommand(line, acting);
        await acting;
        timeline.onNode(node, action, `${nodeVerbs[action]} ${node}`, from);
      },
    };
  },
});
