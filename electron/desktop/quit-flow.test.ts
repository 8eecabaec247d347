import { expect, it, vi } from 'vitest';
import { LabError } from '../../shared/errors.ts';
import type { DesktopNotice } from '../../shared/model/desktop-notice.ts';
import type { Work, WorkOutcome } from '../backend/work-in-progress.ts';
import { selectOwnRunningLabs } from './backend-queries.ts';
import type { LabsOnQuit } from './preferences.ts';
import type { Question } from './question.ts';
import { QuitFlow } from './quit-flow.ts';

const upgrade: Work = { lab: 'a', title: 'Upgrade a' };
const deploy: Work = { lab: 'new', title: 'Deploy new', effect: 'creates-lab' };

/** An app whose user gives these answers. With none left, the question stays open. `!` also ticks the checkbox. */
function open(answers: string[], work: readonly Work[] = [], labs: readonly string[] = []) {
  const app = {
    work,
    labsOnQuit: 'ask' as LabsOnQuit,
    notice: null as DesktopNotice | null,
    questions: [] as Question<string>[],
    did: [] as string[],
    onRollBack: async (): Promise<string | null> => null,
    endWork: (outcome: WorkOutcome) => {
      const ended = { work: app.work[0] as Work, outcome, durationMs: 1, isLabStillBusy: false };
      app.work = app.work.slice(1);
      return flow.handleWorkChange({ inProgress: app.work, ended });
    },
  };
  const flow: QuitFlow = new QuitFlow({
    listWork: () => app.work,
    listRunningLabs: async () => labs,
    stopLab: async (lab) => {
      if (lab === 'unsaved') throw new LabError('input/invalid', 'Its keys are only in memory.');
      app.did.push(`stop ${lab}`);
    },
    rollBack: () => (app.did.push('roll back'), app.onRollBack()),
    endBackend: async () => void app.did.push('end'),
    ask: async (question, signal) => {
      app.questions.push(question);
      const answer = answers.shift();
      if (answer === undefined) await new Promise((resolve) => signal?.addEventListener('abort', resolve));
      const button = question.buttons.find(
        ([choice]) => choice === (answer?.replace('!', '') ?? question.cancelChoice),
      );
      if (button === undefined) throw new Error(`"${question.message}" does not offer ${answer}`);
      return { choice: button[0], isChecked: answer?.endsWith('!') === true };
    },
    getLabsOnQuit: () => app.labsOnQuit,
    setLabsOnQuit: (choice) => (app.labsOnQuit = choice),
    showNotice: (notice) => (app.notice = notice),
    log: () => undefined,
    exit: () => app.did.push('exit'),
  });
  return { app, flow };
}

it('quits without a question if there is no work and no lab runs', async () => {
  const { app, flow } = open([]);
  await flow.request();
  expect([app.questions, app.did]).toEqual([[], ['end', 'exit']]);
});

it.each([[['stay']], [['roll-back', 'stay']]])('names the work, and changes nothing after %j', async (answers) => {
  const { app, flow } = open(answers, [upgrade, { lab: 'b', title: 'Destroy b', lacksRollback: true }], ['a']);
  await flow.request();
  expect(app.questions[0]?.detail).toContain('• Upgrade a\n• Destroy b (cannot be rolled back)');
  await app.endWork({ state: 'finished' });
  await app.endWork({ state: 'finished' });
  expect(app.did).toEqual([]);
});

it('waits for all work, and then also stops the lab that was being deployed', async () => {
  const { app, flow } = open(['wait', 'stop'], [upgrade, deploy], ['a']);
  await flow.request();
  await app.endWork({ state: 'finished' });
  expect([app.notice?.text, app.did]).toEqual(['Quorate will quit when this has ended: Deploy new.', []]);
  await app.endWork({ state: 'finished' });
  expect(app.did).toEqual(['stop a', 'stop new', 'end', 'exit']);
});

it('stays open if the awaited work fails, or if the user withdraws', async () => {
  const { app, flow } = open(['wait', 'wait'], [upgrade, upgrade]);
  await flow.request();
  await app.endWork({ state: 'failed', message: 'No.' });
  expect(app.notice?.text).toBe('Quorate did not quit, because this has failed: Upgrade a.');
  await flow.request();
  flow.stay();
  await app.endWork({ state: 'finished' });
  expect([app.notice, app.did]).toEqual([null, []]);
});

it('rolls back before it stops labs, and does not mention the lab that the rollback removes', async () => {
  const { app, flow } = open(['roll-back', 'stop'], [deploy], ['a', 'new']);
  await flow.request();
  expect(app.questions[1]?.message).toBe('A lab keeps running after Quorate quits.');
  expect(app.did).toEqual(['roll back', 'stop a', 'end', 'exit']);
});

it('reports a rollback that has failed', async () => {
  const { app, flow } = open(['roll-back', 'quit'], [upgrade]);
  app.onRollBack = () => app.endWork({ state: 'failed', message: 'Not everything could be undone.' }).then(() => null);
  await flow.request();
  expect(app.questions[1]).toMatchObject({
    detail: 'Upgrade a: Not everything could be undone.',
    buttons: [['quit', 'Quit']],
  });
  expect(app.did).toEqual(['roll back', 'end', 'exit']);
});

it('reports a stop that the guard refuses, and lets the user stay', async () => {
  const { app, flow } = open(['stop', 'stay'], [], ['unsaved', 'a']);
  await flow.request();
  expect(app.questions[1]?.detail).toBe('unsaved was not stopped. Its keys are only in memory.');
  expect(app.did).toEqual(['stop a']);
});

it.each([
  ['keep', ['end', 'exit']],
  ['stop', ['stop a', 'end', 'exit']],
] as const)('does not ask again after "%s" with the checkbox', async (choice, did) => {
  const first = open([`${choice}!`], [], ['a']);
  await first.flow.request();
  const { app, flow } = open([], [], ['a']);
  app.labsOnQuit = first.app.labsOnQuit;
  await flow.request();
  expect([app.questions, app.did]).toEqual([[], did]);
});

it('asks once for repeated requests, and closes the question when the session ends', async () => {
  const { app, flow } = open([], [upgrade], ['a']);
  const requests = [flow.request(), flow.request()];
  await vi.waitFor(() => expect(app.questions).toHaveLength(1));
  await Promise.all([flow.quitUnattended(), flow.quitUnattended(), ...requests]);
  expect([app.questions.length, app.did]).toEqual([1, ['end', 'exit']]);
});

it('does not act on an answer that arrives after the session has ended', async () => {
  const { app, flow } = open(['roll-back'], [upgrade], ['a']);
  await Promise.all([flow.request(), flow.quitUnattended()]);
  expect(app.did).toEqual(['end', 'exit']);
});

it("offers to stop neither stopped labs nor other people's", () => {
  const buildLab = (name: string, state: 'running' | 'stopped', isYou: boolean) => ({
    name,
    owner: { name: 'user@host', isYou },
    nodes: [{ name: 'node-1', state, cut: false }],
  });
  const labs = [
    buildLab('mine', 'running', true),
    buildLab('off', 'stopped', true),
    buildLab('theirs', 'running', false),
  ];
  expect(selectOwnRunningLabs(labs)).toEqual(['mine']);
});
