import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { awaitFirstValue } from '../../electron/cli/first-value.ts';
import { openSubject } from '../bench/subject.ts';

// The progress belongs to this test, not to the user.
const folder = mkdtempSync(join(tmpdir(), 'jumps-'));
process.env['XDG_STATE_HOME'] = folder;
const subject = await openSubject();
const { client } = subject;
afterAll(async () => {
  await subject.close();
  rmSync(folder, { recursive: true });
});

it.for(['first-lab', 'active-backup', 'lxd-quorum', 'shared-database'])(
  'jumps to the last step of %s, and then back to each step',
  { timeout: 900_000 },
  async (name, { signal }) => {
    const { lab } = await client.call('walkthrough.start', { name });
    const idle = () =>
      awaitFirstValue(
        { client, signal },
        'walkthrough',
        { lab },
        {
          subject: 'its step',
          timeoutMs: 300_000,
          isWanted: (view) => view?.work === null && view.steps[0]?.hasSnapshot === true,
        },
      );
    try {
      const { steps } = (await idle()) ?? expect.fail('It has ended.');
      for (const [step, { title }] of [...steps.entries()].toReversed()) {
        await client.call('walkthrough.jump', { lab, step });
        expect(await idle()).toMatchObject({ error: null, step: { title } });
      }
    } finally {
      await subject.destroy(lab);
    }
  },
);
