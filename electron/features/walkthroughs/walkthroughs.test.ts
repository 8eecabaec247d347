import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { WalkthroughView } from '../../../shared/walkthrough/view.ts';
import type { WalkthroughCard } from '../../../shared/walkthrough/walkthrough.ts';
import { ToyLab } from '../../../test/fakes/walkthroughs/toy-lab.ts';

const text = `---
title: Toys
minutes: 1
recipe: toy
---

A toy cluster.

## Begin

\`\`\`bash node-1
join
\`\`\`

- [ ] node-1 is a member \`members.node-1\`

## Grow

\`\`\`bash node-1 save=token
token
\`\`\`

- [ ] node-2 is a member \`members.node-2\`

<details><summary>Solution</summary>

\`\`\`bash node-2
join $token
\`\`\`

</details>

## Lose one

\`\`\`bash quorate
quorate kill $lab node-2
\`\`\`

- [ ] node-2 is down \`nodes.node-2.state = stopped\`

## How many are left?

- [ ] Two: one is down.
- [x] One
`;

let toy: ToyLab;
let lab: string;

beforeEach(async () => {
  toy = await ToyLab.open();
  await writeFile(join(toy.folder, '10-toys.md'), text);
});

const seen = (wanted: (view: WalkthroughView) => boolean) => toy.waitForView(lab, wanted);

async function start(): Promise<void> {
  ({ lab } = await toy.client.call('walkthrough.start', { name: 'toys' }));
  await seen(({ work, steps }) => work === null && steps[0]?.hasSnapshot === true);
}

const states = ({ checks }: WalkthroughView) => Object.values(checks).map(({ state }) => state);

describe('a walkthrough', () => {
  it('deploys its lab, saves the start, and sees what is done and undone', async () => {
    await start();
    expect(await seen((view) => states(view).includes('open'))).toMatchObject({ at: 0, complete: false, error: null });
    const id = (await toy.engine.list(lab)).nodes[0]?.id ?? '';
    await toy.engine.exec(id, ['bash', '-ec', 'join'], { timeoutMs: 1000 });
    expect(await seen(({ complete }) => complete)).toMatchObject({
      steps: [{ state: 'done' }, { state: 'todo' }, {}, {}],
    });
    await toy.engine.exec(id, ['bash', '-ec', 'leave'], { timeoutMs: 1000 });
    await seen((view) => states(view).includes('open'));
  });

  it('takes a saved output from a terminal, and masks it', async () => {
    await start();
    await toy.client.call('walkthrough.show', { lab, step: 1 });
    const view = await seen(() => true);
    const [add, use] = Object.keys(view.commands);
    await expect(toy.client.call('walkthrough.fill', { lab, command: use ?? '' })).rejects.toMatchObject({
      message: 'The value of $token is not known yet.',
    });
    toy.type('node-1', 'token', { output: 'a-secret-token' });
    const after = await seen(() => true);
    expect(after.commands[add ?? '']?.state).toBe('done');
    expect(JSON.stringify(after)).not.toContain('secret');
    expect(await toy.client.call('walkthrough.fill', { lab, command: use ?? '' })).toEqual({
      node: 'node-2',
      text: 'join a-secret-token',
    });
    await toy.progress.flush();
    expect(await readFile(join(toy.folder, 'walkthroughs.json'), 'utf8')).not.toContain('secret');
  });

  it('solves a step', async () => {
    await start();
    await toy.client.call('walkthrough.show', { lab, step: 1 });
    await toy.client.call('walkthrough.solve', { lab });
    expect(toy.typed).toEqual(['node-1: token', 'node-2: join a-secret-token']);
    await seen(({ complete }) => complete);
  });

  it('jumps to a step by playing those before it, and the next time by its snapshot', async () => {
    await start();
    await toy.walkthroughs.jumpToStep({ lab, step: 2 });
    expect(toy.typed).toEqual(['node-1: join', 'node-1: token', 'node-2: join a-secret-token']);
    expect(await seen(({ at }) => at === 2)).toMatchObject({
      steps: [{ hasSnapshot: true }, { hasSnapshot: false }, { hasSnapshot: true }, {}],
    });
    const { commands } = await seen(() => true);
    await toy.client.call('walkthrough.run', { lab, command: Object.keys(commands)[0] ?? '' });
    await seen(({ complete }) => complete);
    await toy.walkthroughs.jumpToStep({ lab, step: 2 });
    expect(toy.typed).toHaveLength(3);
    expect(states(await seen((view) => states(view).includes('open')))).toEqual(['open']);
  });

  it('fails a jump if a check stays open in the restored lab, and plays the steps the next time', async () => {
    await writeFile(join(toy.folder, '10-toys.md'), text.replace('`members.node-1`', '`node-1$ probe`'));
    await start();
    await toy.walkthroughs.jumpToStep({ lab, step: 1 });
    const { onExec } = toy.engine;
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldAdvanceTime: true });
    onTestFinished(() => void vi.useRealTimers());
    toy.engine.onExec = (exec) => {
      if (!exec.command.includes('probe')) return onExec(exec);
      setImmediate(() => vi.isFakeTimers() && vi.advanceTimersByTime(30_000));
      return { exitCode: 1, stderr: 'It is gone.' };
    };
    await expect(toy.walkthroughs.jumpToStep({ lab, step: 1 })).rejects.toThrow('open after 30 s: It is gone.');
    vi.useRealTimers();
    toy.engine.onExec = onExec;
    await toy.walkthroughs.jumpToStep({ lab, step: 1 });
    expect(toy.typed.filter((line) => line === 'node-1: join')).toHaveLength(2);
  });

  it('does not wait after a jump for a check that its own step undid, also after a restart of Quorate', async () => {
    await writeFile(join(toy.folder, '10-toys.md'), text.replace('## Grow', '```bash node-1\nleave\n```\n\n## Grow'));
    await start();
    await toy.walkthroughs.jumpToStep({ lab, step: 1 });
    await toy.walkthroughs.jumpToStep({ lab, step: 1 });
    await cards(([card]) => card?.progress?.at === 1);
    await toy.restart();
    await toy.walkthroughs.jumpToStep({ lab, step: 1 });
    expect(toy.typed).toEqual(['node-1: join', 'node-1: leave']);
  });

  it('plays a volatile command at every jump, because no snapshot can keep its effect', async () => {
    await writeFile(join(toy.folder, '10-toys.md'), text.replace('bash node-1', 'bash node-1 volatile'));
    await start();
    await toy.walkthroughs.jumpToStep({ lab, step: 1 });
    await toy.walkthroughs.jumpToStep({ lab, step: 1 });
    expect(toy.typed).toEqual(['node-1: join', 'node-1: join']);
    expect(await toy.client.call('snapshot.list', { lab })).toHaveLength(1);
  });

  it('is complete only once its questions are answered correctly', async () => {
    await start();
    await toy.client.call('walkthrough.show', { lab, step: 3 });
    const { answers } = await seen(() => true);
    const question = Object.keys(answers)[0] ?? '';
    await toy.client.call('walkthrough.answer', { lab, question, choice: 0 });
    expect((await seen(() => true)).complete).toBe(false);
    await toy.client.call('walkthrough.answer', { lab, question, choice: 1 });
    expect(await seen(() => true)).toMatchObject({ complete: true, answers: { [question]: [0, 1] } });
  });

  it('continues after a restart of Quorate, in the same lab and step', async () => {
    await start();
    await toy.client.call('walkthrough.show', { lab, step: 1 });
    await cards(([card]) => card?.progress?.at === 1);
    await toy.restart();
    expect(await seen(() => true)).toMatchObject({ at: 1 });
    expect(await toy.client.call('walkthrough.start', { name: 'toys' })).toEqual({ lab, runId: null });
  });

  /**
   * Starts the walkthrough, restarts Quorate, and destroys the lab. Returns the request for a new lab with its name.
   */
  async function destroyAfterRestart() {
    await start();
    await cards(([card]) => card?.progress?.at === 0);
    const { request } = await toy.client.call('lab.inspect', { lab });
    await toy.restart();
    await done(await toy.client.call('lab.destroy', { lab }));
    return { recipe: request.recipe, name: lab };
  }

  const done = ({ runId }: { runId: string }) =>
    new Promise<void>((resolve) =>
      toy.client.subscribe('run', { runId }, ({ state }) => state === 'done' && resolve()),
    );

  it('does not continue in a new lab that has the name of its old one', async () => {
    const started = await toy.client.call('lab.deploy', await destroyAfterRestart());
    await done(started);
    await expect(toy.client.call('walkthrough.show', { lab, step: 1 })).rejects.toThrow('has no walkthrough');
  });

  it('shows a changed file at once, and its mistakes', async () => {
    await start();
    // While the file is written, it can also be seen empty.
    const wrong = seen(({ problems }) => problems.some(({ line }) => line === 15));
    await seen(() => true);
    await writeFile(join(toy.folder, '10-toys.md'), text.replace('members.node-1', 'member.node-1'));
    expect(await wrong).toMatchObject({ title: 'Toys', problems: [{}] });
    const right = seen(({ title }) => title === 'New');
    await writeFile(join(toy.folder, '10-toys.md'), text.replace('Toys', 'New'));
    expect((await right).problems).toEqual([]);
  });

  it('asks before it starts one that is not part of Quorate', async () => {
    const name = join(toy.folder, '10-toys.md');
    await expect(toy.client.call('walkthrough.start', { name })).rejects.toMatchObject({ field: 'confirmed' });
    expect((await toy.engine.list()).nodes).toEqual([]);
    ({ lab } = await toy.client.call('walkthrough.start', { name, confirmed: true }));
    await seen(({ work }) => work === null);

    const added = seen(({ checks }) => Object.keys(checks).length === 2);
    await writeFile(name, text.replace('## Grow', '- [ ] It was confirmed `node-1$ true`\n\n## Grow'));
    expect(Object.values((await added).checks)[1]).toMatchObject({
      state: 'unknown',
      message: 'Its command is new in the file. Start the walkthrough again to confirm it.',
    });
    await toy.client.call('walkthrough.start', { name, confirmed: true });
    expect(states(await seen((view) => states(view)[1] === 'done'))).toEqual(['open', 'done']);
  });

  it('starts a file that a browser brought, and follows the next one with its name', async () => {
    const keep = (content: string) =>
      toy.client.call('walkthrough.keepFile', {
        fileName: 'my toys.md',
        base64: Buffer.from(content).toString('base64'),
      });
    const { name } = await keep(text);
    ({ lab } = await toy.client.call('walkthrough.start', { name, confirmed: true }));
    const right = seen(({ title }) => title === 'New');
    await seen(({ work }) => work === null);
    expect(await keep(text.replace('Toys', 'New'))).toEqual({ name });
    await right;
    const elsewhere = { fileName: '../toys.md', base64: '' };
    expect((await toy.client.call('walkthrough.keepFile', elsewhere)).name).toBe(
      join(toy.folder, 'kept', '.._toys.md'),
    );
  });

  it('records what is done in a lab, and keeps the draft as a file', async () => {
    await start();
    const since: (number | null)[] = [];
    toy.client.subscribe('recording', { lab }, (value) => since.push(value));
    await toy.client.call('walkthrough.record', { lab });
    await toy.client.call('node.act', { lab, node: 'node-2', action: 'kill' });
    await new Promise<void>((resolve) => {
      toy.client.subscribe('lab', { lab }, ({ nodes }) => {
        if (nodes[1]?.state === 'stopped') resolve();
      });
    });
    const { text: draft, path } = await toy.client.call('walkthrough.endRecording', { lab });
    expect(draft).toContain('quorate kill $lab node-2');
    expect(draft).toContain('`nodes.node-2.state = stopped`');
    expect(await readFile(path, 'utf8')).toBe(draft);
    expect(since).toEqual([null, expect.any(Number), null]);
    for (const call of ['walkthrough.endRecording', 'walkthrough.record'] as const)
      await expect(toy.client.call(call, { lab: 'none' })).rejects.toMatchObject({ code: 'input/unknown' });
  });

  it('refuses a lab that does not fit, and says why', async () => {
    await toy.client.call('lab.deploy', { recipe: 'toy', name: 'b', nodes: 1 });
    await expect(toy.client.call('walkthrough.start', { name: 'toys', lab: 'b' })).rejects.toMatchObject({
      message: 'b cannot be used for this walkthrough: it was deployed with 1 node instead of 2.',
    });
  });
});

/** Waits for the cards on Home. */
function cards(wanted: (cards: readonly WalkthroughCard[]) => boolean): Promise<readonly WalkthroughCard[]> {
  return new Promise((resolve) => {
    const unwatch = toy.client.subscribe('walkthroughs', {}, (all) => {
      if (!wanted(all)) return;
      resolve(all);
      queueMicrotask(() => unwatch());
    });
  });
}
