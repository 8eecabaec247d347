import { formatList } from '../../../../shared/text/sentences.ts';
import { nodeCommand, procedureStep } from '../../../core/recipes/commands.ts';
import type { Step } from '../../../core/steps/step.ts';
import { getRunScript, raftServices } from './commands.ts';

/** The scripts with the command lines of OVN's daemons. */
const runScripts = [
  ...[...raftServices.servers, ...raftServices.clients].map(getRunScript),
  '/usr/local/sbin/ovn-database',
];

/**
 * Returns the step that gives a new node those run scripts that were changed in the same way on all `peers`, e.g. for
 * a further listener. A change on only some of them belongs to these nodes.
 */
export const adoptRunScriptsStep = (peers: readonly string[], node: string): Step =>
  procedureStep(`scripts:${node}`, `Give ${node} the command lines of the other daemons`, async (operator) => {
    const copiedPaths: string[] = [];
    for (const path of runScripts) {
      const [own, shared, ...others] = await Promise.all([node, ...peers].map((one) => operator.readFile(one, path)));
      if (shared == null || shared === own || others.some((other) => other !== shared)) continue;
      await operator.run({
        ...nodeCommand(node, 'dd', 'status=none', `of=${path}`),
        input: { name: path, text: shared },
      });
      copiedPaths.push(path);
    }
    return copiedPaths.length === 0 ? 'They have no changes in common.' : `Copied ${formatList(copiedPaths)}.`;
  });
