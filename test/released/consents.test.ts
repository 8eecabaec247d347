import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { TopicValue } from '../../shared/rpc/topics.ts';
import { getReleasedLab, releasedLabName, useCompatibilityBackend } from './stored-lab.ts';

const release = '7ede9b109';
const backend = useCompatibilityBackend('consents', { isApp: true });

it('knows which need the user has allowed in the app of 7ede9b109', async () => {
  const readConsent = () =>
    new Promise((resolve) => {
      backend.client.subscribe('recipes', {}, (cards) =>
        resolve(cards.find(({ kind }) => kind === 'incus-ovn')?.consent),
      );
    });
  expect(await readConsent()).toEqual({ need: 'containers', isGiven: false });
  await backend.restartWithState(undefined, release);
  expect(await readConsent()).toEqual({ need: 'containers', isGiven: true });
});

/** Opens the lab of the recorded walkthrough, and returns the latest view of that walkthrough. */
async function resumeWalkthrough(edit = (progress: string) => progress) {
  await backend.load(getReleasedLab('ovn-raft', release, 'namespaces=true'));
  await backend.restartWithState(async (folder) => {
    const path = join(folder, 'walkthroughs.json');
    const name = JSON.stringify(join(folder, 'walkthroughs', 'rights.md'));
    await writeFile(path, edit((await readFile(path, 'utf8')).replace(/"\/home\/user\/.*rights\.md"/, () => name)));
  }, release);
  let view: TopicValue<'walkthrough'> | undefined;
  backend.client.subscribe('walkthrough', { lab: releasedLabName }, (value) => (view = value));
  return () => view;
}

const unconfirmedText = 'Start the walkthrough again to confirm it.';

it('continues a walkthrough of 7ede9b109 with the rights and the command that the user has confirmed', async () => {
  const getView = await resumeWalkthrough();
  await expect.poll(() => getView()?.checks, { timeout: 10_000 }).toHaveProperty(['add-a-namespace.check-1']);
  expect(getView()?.problems).toEqual([]);
  expect(JSON.stringify(getView())).not.toContain(unconfirmedText);
});

it('does not run that command without its confirmation', async () => {
  const getView = await resumeWalkthrough((progress) => progress.replace('node-1$ test', 'another'));
  await expect.poll(() => JSON.stringify(getView()), { timeout: 10_000 }).toContain(unconfirmedText);
});

it.each(['(rights over the host)', '(open network)'])('does not continue it without the mark %s', async (mark) => {
  const getView = await resumeWalkthrough((progress) => progress.replace(mark, 'another'));
  await expect.poll(getView, { timeout: 10_000 }).toBeNull();
});
