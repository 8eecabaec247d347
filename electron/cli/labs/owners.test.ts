import { expect, it } from 'vitest';
import type { LabSummary } from '../../../shared/model/lab.ts';
import { runCommandLineInProcess } from '../../../test/fakes/cli/command-line.ts';

const unowned: LabSummary = {
  name: 'old',
  recipe: 'ovn-raft',
  recipeTitle: 'OVN on Raft',
  createdAt: null,
  runId: null,
  state: 'complete',
  nodes: [{ name: 'node-1', state: 'running', cut: false }],
  databases: [],
  warnings: [],
};
const mine = { ...unowned, name: 'mine', owner: { name: 'me@desk', isYou: true } };
const hers = { ...unowned, name: 'hers', owner: { name: 'ada@desk', isYou: false } };

/** Runs a command line on an engine with these labs. */
async function quorate(labs: readonly LabSummary[], ...words: readonly string[]) {
  const destroyed: string[] = [];
  const call = (name: string, { lab }: { readonly lab: string }) => {
    if (name === 'lab.destroy') destroyed.push(lab);
    if (name === 'lab.inspect') return Promise.resolve(unowned);
    return Promise.resolve(name === 'snapshot.list' ? [] : { state: 'ready' });
  };
  const subscribe = (topic: string, _input: unknown, onValue: (value: unknown) => void) => {
    queueMicrotask(() => onValue(topic === 'labs' ? labs : { state: 'done', steps: [] }));
    return () => undefined;
  };
  return { ...(await runCommandLineInProcess({ client: { call, subscribe } }, ...words)), destroyed };
}

it('destroy --mine keeps the labs of others, and those without a known owner', async () => {
  expect(await quorate([hers, mine, unowned], 'destroy', '--mine', '--yes')).toMatchObject({
    code: 0,
    destroyed: ['mine'],
  });
  expect(await quorate([hers, unowned], 'destroy', '--mine', '--yes')).toMatchObject({
    stdout: 'None of the labs is yours.\n',
    destroyed: [],
  });
  expect(await quorate([hers, mine], 'destroy', '--mine', '--all', '--yes')).toMatchObject({
    error: { code: 'input/invalid' },
    destroyed: [],
  });
});

it('destroy --all names the other owners in its question', async () => {
  const result = await quorate([hers, mine], 'destroy', '--all');
  expect(result.stderr).toContain('hers (1 node, deployed by ada@desk), mine (1 node)?');
  expect(result).toMatchObject({ error: { code: 'cancelled' }, destroyed: [] });
});

it('list shows owners only if a lab belongs to somebody else', async () => {
  expect((await quorate([hers, mine], 'list')).stdout).toMatch(
    /OWNER +HEADLINE\nhers .* ada@desk +Unknown\nmine .* complete +Unknown\n$/,
  );
  expect((await quorate([mine, unowned], 'list')).stdout).not.toContain('OWNER');
});
