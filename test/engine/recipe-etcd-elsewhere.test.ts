import { expect, it, onTestFinished } from 'vitest';
import type { Inspection } from '../../shared/public/inspection.ts';
import { setUpFolderLab } from './folder-lab.ts';
import { quorateJson, startQuorate } from './quorate.ts';
import { until } from './until.ts';

const lab = setUpFolderLab('etcd', 'elsewhere');

it('advises to finish a deploy of another process only after that process has ended', async () => {
  const { child, ended } = startQuorate(['deploy', 'etcd', '--name', lab.name]);
  onTestFinished(() => void child.kill('SIGKILL'));
  let progress = '';
  child.stderr.on(
    'data',
    (bytes: Buffer) => /Start 3 nodes/.test((progress += String(bytes))) && child.kill('SIGSTOP'),
  );
  await until(
    () => child.killed || null,
    () => progress,
    120_000,
  );
  const advice = async () => {
    const { state, warnings, repairs } = await quorateJson<Inspection>('inspect', lab.name);
    return [state, [...new Set(warnings.map(({ code }) => code))], repairs.map(({ command }) => command)];
  };
  expect(await advice()).toEqual(['incomplete', ['change/running'], []]);
  child.kill('SIGKILL');
  await ended;
  expect(await advice()).toEqual(['incomplete', ['node/unfinished'], [`quorate finish ${lab.name}`]]);
});
