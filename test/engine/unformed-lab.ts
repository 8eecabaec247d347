import { expect } from 'vitest';
import type { Forming } from '../../shared/public/forming.ts';
import { deployOperatedLab, quorateOk } from './operated-lab.ts';
import { quorate } from './quorate.ts';

interface Inspection {
  readonly forming?: Forming;
  readonly verdict: { readonly healthy: boolean; readonly text: string };
  readonly warnings: readonly { readonly code: string; readonly followsFrom?: unknown }[];
}

/** Deploys a lab without a cluster, and returns helpers that form it with nothing but what `inspect` prints. */
export async function deployByHand(purpose: string, recipe: string, ...args: readonly string[]) {
  const lab = await deployOperatedLab(purpose, recipe, '--set', 'form=false', ...args);
  const inspect = async () => JSON.parse(await quorateOk('inspect', lab.name, '--json')) as Inspection;
  /** Follows `forming.next` until the lab is formed or `isEnough`, and returns the titles of the steps. */
  const follow = async (isEnough: (forming: Forming) => boolean = () => false, { mayReset = false } = {}) => {
    const titles: string[] = [];
    for (;;) {
      const { forming } = await inspect();
      if (forming === undefined || isEnough(forming)) return titles;
      const { kind, title, node, command } = forming.next;
      expect(titles.filter((one) => one === title).length, JSON.stringify(forming)).toBeLessThan(
        kind === 'wait' ? 8 : 5,
      );
      expect(kind === 'reset' && !mayReset, JSON.stringify(forming)).toBe(false);
      const { exitCode, stdout, stderr } = await (kind === 'reset'
        ? quorate(...command.split(' ').slice(1), '--yes')
        : quorate('exec', lab.name, node, '--', 'bash', '-c', command));
      // What a failed join has left in its node can show only in the next attempt, after which the reset is offered.
      const after = exitCode !== 0 && mayReset ? (await inspect()).forming : undefined;
      // The daemon goes on with an interrupted join, and can refuse a command meanwhile. That must be explained.
      const isAnswered = after?.next.kind === 'reset' || after?.mistake?.meaning !== undefined;
      if (kind !== 'wait' && !isAnswered) expect(exitCode, `${command}\n${stdout}${stderr}`).toBe(0);
      titles.push(title);
    }
  };
  return {
    ...lab,
    inspect,
    follow,
    finish: () => quorateOk('finish', lab.name, '--form'),
    /** Waits until the lab is formed and healthy. */
    async expectFormed(): Promise<void> {
      await quorateOk('wait', lab.name, '--timeout', '90');
      expect((await inspect()).forming).toBeUndefined();
    },
  };
}
