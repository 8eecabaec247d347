import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import type { WalkthroughView } from '../../../../shared/walkthrough/view.ts';
import { ToyLab } from '../../../../test/fakes/walkthroughs/toy-lab.ts';

const fence = (words: string, text: string) => `\n\`\`\`bash ${words}\n${text}\n\`\`\`\n`;
const text = [
  '---\ntitle: Toys\nminutes: 1\nrecipe: toy\n---\n\n## Grow\n',
  fence('node-1 save=token', 'token'),
  fence('node-2', 'join $token'),
  '\n- [ ] node-2 is a member `members.node-2`\n',
  fence('node-1', 'status'),
  '\n## Try\n',
  fence('node-1 fails', 'create'),
  fence('node-1', 'one\n# A comment\ntwo'),
  fence('node-1', 'create'),
  fence('node-2', 'join $token'),
  '\n## Break\n',
  fence('quorate', 'quorate restart $lab node-2'),
].join('');

let toy: ToyLab;
let lab: string;
const secret = 'a-secret-token';

const seen = (fits: (view: WalkthroughView) => boolean = () => true) => toy.waitForView(lab, fits);
const commands = async () => Object.values((await seen()).commands);
const states = async () => (await commands()).map(({ state }) => state);
const show = (step: number) => toy.client.call('walkthrough.show', { lab, step });

beforeEach(async () => {
  toy = await ToyLab.open();
  await writeFile(join(toy.folder, '10-toys.md'), text);
  ({ lab } = await toy.client.call('walkthrough.start', { name: 'toys' }));
  await seen(({ work, steps }) => work === null && steps[0]?.hasSnapshot === true);
});

it('ticks a typed command and saves its output only if it succeeded, and keeps both after a failed second run', async () => {
  toy.type('node-1', 'token', { exitCode: 1, output: 'Error: no' });
  expect(await commands()).toMatchObject([
    { state: 'failed', note: 'It failed with exit code 1.', output: 'Error: no' },
    { values: [{ name: 'token', maskedValue: null, step: 0 }] },
    {},
  ]);
  toy.type('node-1', 'token');
  expect((await commands())[0]).toMatchObject({ state: 'failed', note: 'It printed nothing to save as `$token`.' });
  toy.type('node-1', 'clear;  token', { output: secret });
  toy.type('node-1', 'token', { exitCode: 1, output: 'Error: it exists\nFailed' });
  expect(await commands()).toMatchObject([
    { state: 'done', note: 'The last run failed. `$token` keeps its value from the earlier one.' },
    { state: 'todo', line: 'join $token', values: [{ maskedValue: '••••••' }] },
    {},
  ]);
  expect(toy.variables.get('token')).toBe(secret);
});

it.each(['join $token', 'join "${token}"', `join ${secret}`])('recognises %s, on its own node only', async (line) => {
  toy.type('node-2', line);
  toy.type('node-1', 'token', { output: secret });
  toy.type('node-1', line);
  toy.type('node-1', 'status || true');
  expect(await states()).toEqual(['done', 'todo', 'todo']);
  toy.type('node-2', line);
  expect(await states()).toEqual(['done', 'done', 'todo']);
});

it('tells a command that is meant to fail from the same one that is not, and follows a block line by line', async () => {
  await show(1);
  toy.type('node-1', 'create', { exitCode: 130 });
  expect((await commands())[0]).toMatchObject({ state: 'failed', note: 'It was interrupted.' });
  toy.type('node-1', 'create', { exitCode: 1 });
  toy.type('node-1', 'create', { exitCode: 1 });
  expect((await commands())[0]?.note).toBe('It failed, with exit code 1 and without a message.');
  toy.type('node-1', 'two');
  toy.type('node-1', 'one');
  expect(await states()).toEqual(['done', 'todo', 'todo', 'todo']);
  toy.type('node-1', 'two', { exitCode: 1 });
  expect(await states()).toEqual(['done', 'failed', 'todo', 'todo']);
  toy.type('node-1', 'two');
  toy.type('node-1', 'create');
  expect(await states()).toEqual(['done', 'done', 'done', 'todo']);
});

it('does only what is left, and shows the output that no terminal showed', async () => {
  toy.type('node-1', 'token', { output: secret });
  await toy.client.call('walkthrough.solve', { lab });
  expect(toy.typed).toEqual([`node-2: join ${secret}`, 'node-1: status']);
  await toy.client.call('walkthrough.jump', { lab, step: 0 });
  expect(await commands()).toMatchObject([{ state: 'todo' }, { values: [{ maskedValue: null }] }, {}]);
  expect(toy.variables.has('token')).toBe(false);
  await toy.client.call('walkthrough.solve', { lab });
  expect((await commands())[0]).toMatchObject({ state: 'done', output: '••••••' });
});

it('gets a new value if the command that used the old one failed', async () => {
  toy.type('node-1', 'token', { output: 'spent' });
  toy.type('node-2', 'join $token', { exitCode: 1 });
  await toy.client.call('walkthrough.solve', { lab });
  expect(await states()).toEqual(['done', 'done', 'done']);
});

it('names the step that prints a missing value', async () => {
  await show(1);
  await expect(toy.client.call('walkthrough.solve', { lab })).rejects.toMatchObject({
    message: 'The value of $token is not known yet.',
    fix: 'First run the command in step 1 that prints it, or restart this step.',
  });
});

it("runs one of Quorate's own commands once, however often it is asked for", async () => {
  await show(2);
  const [command = ''] = Object.keys((await seen()).commands);
  const events: string[] = [];
  const watching = new AbortController();
  void toy.engine.events(
    ({ kind, action }) => events.push(`${kind} ${action}`),
    () => undefined,
    watching.signal,
  );
  const run = () => toy.client.call('walkthrough.run', { lab, command });
  await Promise.all([run(), run()]);
  await run();
  watching.abort();
  expect(await states()).toEqual(['done']);
  expect(events.filter((event) => event === 'node start')).toHaveLength(1);
});

it('completes a step whose second task undoes the check of its first', async () => {
  const tasks = `${fence('node-1', 'join')}\n- [ ] In \`members.node-1\`\n${fence('node-1', 'leave')}\n- [ ] Out \`not members.node-1\`\n`;
  const changed = seen(({ step }) => step.title === 'Both');
  await writeFile(join(toy.folder, '10-toys.md'), text.replace('## Grow', `## Both\n${tasks}\n## Other`));
  await changed;
  await Promise.all([seen(({ complete }) => complete), toy.client.call('walkthrough.solve', { lab })]);
});

it('finishes a jump whose caller has gone', async () => {
  const caller = new AbortController();
  const jumping = toy.client.call('walkthrough.jump', { lab, step: 1 }, caller.signal).catch(() => undefined);
  await seen(({ work }) => work?.kind === 'jump');
  caller.abort();
  await jumping;
  expect(await seen(({ work }) => work === null)).toMatchObject({ at: 1, error: null });
});

it('does not count what a jump does to the lab as the work of the learner', async () => {
  const changed = seen(({ steps }) => steps[0]?.title === 'In');
  const steps = `## In\n${fence('node-1', 'join')}\n- [ ] In \`members.node-1\`\n\n## Out\n${fence('node-1', 'leave')}\n- [ ] Out \`not members.node-1\`\n\n## Other`;
  await writeFile(join(toy.folder, '10-toys.md'), text.replace('## Grow', steps));
  await changed;
  await toy.client.call('walkthrough.jump', { lab, step: 1 });
  onTestFinished(toy.client.subscribe('walkthrough', { lab }, () => undefined));
  await toy.client.call('walkthrough.jump', { lab, step: 0 });
  expect((await seen()).steps[1]?.state).toBe('todo');
});

it('stops "Do it for me" when it is asked to', async () => {
  const changed = seen(({ step }) => step.title === 'Never');
  const never = `## Never\n${fence('node-1', 'status')}\n- [ ] In \`members.node-1\`\n\n## Other`;
  await writeFile(join(toy.folder, '10-toys.md'), text.replace('## Grow', never));
  await changed;
  const solving = expect(toy.client.call('walkthrough.solve', { lab })).rejects.toMatchObject({ code: 'cancelled' });
  await seen(({ work }) => work?.message === 'Waiting for the checks');
  await toy.client.call('walkthrough.stop', { lab });
  await solving;
});

it('keeps the saved values when the walkthrough is continued from Home', async () => {
  toy.type('node-1', 'token', { output: secret });
  await toy.progress.flush();
  await toy.client.call('walkthrough.start', { name: 'toys' });
  expect(await states()).toEqual(['done', 'todo', 'todo']);
});

it('names the skipped steps that the lab lacks, until a jump has played them', async () => {
  await show(1);
  expect((await seen()).missedStepIndices).toEqual([0]);
  await toy.client.call('walkthrough.jump', { lab, step: 1 });
  expect((await seen()).missedStepIndices).toEqual([]);
});

it('drops the error of "Do it for me" once the learner has done the step', async () => {
  const changed = seen(({ step }) => step.title === 'Hard');
  await writeFile(
    join(toy.folder, '10-toys.md'),
    text.replace('## Grow', `## Hard\n${fence('node-1', 'no')}\n## Other`),
  );
  await changed;
  await expect(toy.client.call('walkthrough.solve', { lab })).rejects.toThrow('`no` failed.');
  expect((await seen()).error).not.toBeNull();
  toy.type('node-1', 'no');
  expect((await seen()).error).toBeNull();
});

it('ends with the steps that were done, and starts again in a new lab', async () => {
  await show(2);
  await toy.client.call('walkthrough.finish', { lab });
  expect(await seen()).toMatchObject({
    end: { next: null },
    steps: [{ state: 'skipped' }, { state: 'skipped' }, { state: 'done' }],
  });
  const again = await toy.client.call('walkthrough.start', { name: 'toys' });
  expect(again.lab).not.toBe(lab);
  await toy.client.call('walkthrough.leave', { lab });
  ({ lab } = again);
  await seen(({ work }) => work === null);
  expect((await toy.progress.readAll())['toys']?.lab).toBe(lab);
});
