import type { Trouble } from '../../core/recipes/troubles/trouble.ts';
import type { TestedLab } from '../trials/scripted/tested-lab.ts';
import type { ChallengeSetUp } from './record.ts';

const timeoutMs = 10_000;

/**
 * Runs the `repairCheck` of each staged trouble, and describes the first that fails, e.g. because a server was started
 * by hand beside its broken service. Returns null if all pass. It names the node, so call it only once the lab works.
 */
export async function describeWorkaround(
  troubles: readonly Trouble[],
  lab: Pick<TestedLab, 'usableNodes' | 'runScript'>,
  setUp: Pick<ChallengeSetUp, 'troubles'>,
): Promise<string | null> {
  for (const { cause, about } of setUp.troubles) {
    const text = troubles.find(({ name }) => name === cause.name)?.challenge?.repairCheck;
    if (text === undefined) continue;
    for (const node of about.filter((name) => lab.usableNodes.includes(name))) {
      const { exitCode } = await lab.runScript(node, { text, user: null, variableScope: 'node' }, timeoutMs);
      if (exitCode !== 0) return `It works for now, but the fault is still there: \`${text}\` fails on ${node}.`;
    }
  }
  return null;
}
