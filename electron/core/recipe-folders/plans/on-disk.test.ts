import { expect, it } from 'vitest';
import { activeBackup } from '../../../../test/fakes/shared/replicas.ts';
import { LabError } from '../../../../shared/errors.ts';
import type { Operator } from '../../steps/step.ts';
import { explainMissingPersistence } from './on-disk.ts';

/** @param files the text of the settings by node. Those of other nodes cannot be read */
function why(files: Readonly<Record<string, string | null>>) {
  const file: Operator['readFile'] = async (node) => {
    const text = files[node];
    if (text === undefined) throw new LabError('engine/refused', 'The machine is off.');
    return text;
  };
  const database = activeBackup(['dead', 'backup']);
  return explainMissingPersistence(
    { readFile: file } as Operator,
    { onDisk: [['/etc/a', 'log yes']] },
    database,
    'node-1',
  );
}

it.each(['log yes', 'log no\n  log   yes always\nlogs no\n'])('accepts %j', async (text) => {
  expect(await why({ 'node-1': text, 'node-2': null })).toBeNull();
});

it.each(['', '# log yes', 'log yesterday', 'log yes\nlog no\n'])('does not accept %j', async (text) => {
  expect(await why({ 'node-1': text, 'node-2': 'log yes' })).toContain('(/etc/a does not say "log yes")');
});

it('names a file that is missing', async () => {
  expect(await why({ 'node-1': null })).toContain('(/etc/a is missing)');
});

it('goes by another copy if the node cannot be read', async () => {
  expect(await why({ 'node-2': 'log no' })).toContain('/etc/a on node-2 does not say');
  expect(await why({ 'node-2': 'log yes' })).toBeNull();
});
