import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { createRecipeStore } from '../../electron/backend/all-recipes.ts';
import { readWalkthrough } from '../../electron/features/walkthroughs/parsing/read-walkthrough.ts';
import {
  resolveWalkthroughPath,
  listShippedWalkthroughs,
  readWalkthroughText,
} from '../../electron/features/walkthroughs/storage/shipped.ts';
import { groupIntoTasks } from '../../electron/features/walkthroughs/tasks.ts';
import type { WalkthroughView } from '../../shared/walkthrough/view.ts';
import type { CommandBlock } from '../../shared/walkthrough/walkthrough.ts';
import { openSubject } from '../bench/subject.ts';
import { until } from '../engine/until.ts';
import { createLearnerTerminals } from './learner-terminals.ts';

const names = await listShippedWalkthroughs();
const recipes = createRecipeStore();

// The progress belongs to this test, not to the user.
const folder = mkdtempSync(join(tmpdir(), 'careless-'));
process.env['XDG_STATE_HOME'] = folder;
const subject = await openSubject();
const { client } = subject;
afterAll(async () => {
  await subject.close();
  rmSync(folder, { recursive: true });
});

/** Swaps two letters of the subcommand, or else of the program, e.g. `microovn lcuster add node-2`. */
function withTypo(command: string): string {
  const found = /^([\w.-]+ )?([a-z])(?!\2)([a-z])/.exec(command);
  return found === null ? `x${command}` : `${found[1] ?? ''}${found[3]}${found[2]}${command.slice(found[0].length)}`;
}

/** Somebody at the pane of a lab's walkthrough. */
function learnerIn(lab: string) {
  let view: WalkthroughView | null = null;
  onTestFinished(client.subscribe('walkthrough', { lab }, (next) => (view = next)));
  const terminals = createLearnerTerminals(client, lab);
  const seen = (isIt: (one: WalkthroughView) => boolean, limit = 120_000) =>
    until(
      () => (view !== null && isIt(view) ? view : null),
      () => view && { step: view.step.title, checks: view.checks, commands: view.commands, error: view.error },
      limit,
    );
  const expectDone = async ({ id, line }: CommandBlock, when: string, screen = '') => {
    const { commands } = await seen((one) => !['todo', 'running'].includes(one.commands[id]?.state ?? ''), 20_000);
    const said = `line ${line}, ${when}: ${JSON.stringify(commands[id])}\n${screen}`;
    expect(commands[id]?.state, said).toBe('done');
  };
  /** Mistypes a command, types it as it is shown, and then presses Run as well. */
  const carelessly = async (command: CommandBlock) => {
    const { id, node } = command;
    if (node === null) {
      for (const when of ['first run', 'second run']) {
        await client.call('walkthrough.run', { lab, command: id });
        await expectDone(command, when);
      }
      return;
    }
    const shown = (await seen(() => true)).commands[id]?.line ?? '';
    const { text } = await client.call('walkthrough.fill', { lab, command: id });
    await terminals.type(node, withTypo(shown));
    expect((await seen(() => true)).commands[id]?.state, `line ${command.line}, typo`).not.toBe('done');
    await expectDone(command, 'first run', await terminals.type(node, `clear; ${shown}`));
    await expectDone(command, 'second run', await terminals.type(node, text));
  };
  return { seen, carelessly };
}

it.for(names)(
  '%s can be finished with a typo before each command, run twice',
  { timeout: 900_000, tags: ['independent'] },
  async (name) => {
    const { walkthrough } = readWalkthrough(await readWalkthroughText(await resolveWalkthroughPath(name)), recipes);
    if (walkthrough === null) expect.fail(`${name} has mistakes.`);
    const lab = `careless-${process.pid}-${names.indexOf(name)}`;
    onTestFinished(async () => void (await subject.destroy(lab)), 120_000);
    await subject.deploy({ ...walkthrough.needs, name: lab });
    await client.call('walkthrough.start', { name, lab });
    const { seen, carelessly } = learnerIn(lab);
    for (const index of walkthrough.steps.keys()) {
      await client.call('walkthrough.show', { lab, step: index });
      const { step } = await seen(
        ({ at, work, isResolvingNodes }) => at === index && work === null && !isResolvingNodes,
      );
      for (const { commands, checks } of groupIntoTasks(step.blocks)) {
        for (const command of commands) await carelessly(command);
        await seen((view) => checks.every(({ id }) => view.checks[id]?.state === 'done'));
      }
      for (const question of step.blocks.filter((block) => block.type === 'question'))
        for (const choice of question.choices.keys())
          await client.call('walkthrough.answer', { lab, question: question.id, choice });
      await seen(({ complete }) => complete, 30_000);
      process.stdout.write(`${name}: ${step.title}\n`);
    }
    await client.call('walkthrough.finish', { lab });
    const { steps } = await seen(({ end }) => end !== null);
    expect(steps.filter(({ state }) => state !== 'done')).toEqual([]);
  },
);
