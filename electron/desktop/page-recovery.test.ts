import { expect, it } from 'vitest';
import { PageRecovery } from './page-recovery.ts';

/** A window whose user presses Reload, or else leaves the question open. */
function open(pressesReload: boolean) {
  const did: string[] = [];
  const recovery: PageRecovery = new PageRecovery({
    ask: async ({ detail, buttons, cancelChoice }, signal) => {
      did.push(detail);
      if (!pressesReload) await new Promise((resolve) => signal?.addEventListener('abort', resolve));
      const reload = buttons.find(([, label]) => pressesReload && label === 'Reload');
      return { choice: reload?.[0] ?? cancelChoice, isChecked: false };
    },
    reload: () => did.push('reload'),
    killPage: () => (did.push('kill'), void recovery.handleGone({ reason: 'killed', exitCode: 2 })),
    quit: () => did.push('quit'),
    log: () => undefined,
  });
  return { recovery, did };
}

it('says why the page has crashed, and reloads it', async () => {
  const { recovery, did } = open(true);
  await recovery.handleGone({ reason: 'oom', exitCode: 5 });
  expect(did).toEqual([expect.stringContaining('It ran out of memory (oom, code 5).'), 'reload']);
});

it('kills a hanging page before the reload, and does not report that as a crash', async () => {
  const { recovery, did } = open(true);
  await recovery.handleUnresponsive();
  expect(did).toEqual([expect.stringContaining('busy'), 'kill', 'reload']);
});

it('asks once about a hanging page, and withdraws the question when it responds', async () => {
  const { recovery, did } = open(false);
  const questions = [recovery.handleUnresponsive(), recovery.handleUnresponsive()];
  recovery.handleResponsive();
  await Promise.all(questions);
  expect(did).toHaveLength(1);
});
