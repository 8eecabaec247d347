import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { browserFiles } from './browser-files.ts';
import { always, engineFiles, pacemakerFiles, type EngineFile } from './engine-files.ts';
import { budget, drawn, leftOut, leftOutOfBrowser, leftOutOfEngine, picked } from './sample.ts';

const commits = Array.from({ length: 400 }, (_, at) => `commit-${at}`);

it('draws the same for the same words, and all over time', () => {
  expect(drawn('6e241ea4d1', 'lxd')).toBe(drawn('6e241ea4d1', 'lxd'));
  const steps = new Set(commits.map((commit) => Math.ceil(drawn(commit, 'lxd') * 9)));
  expect([...steps].toSorted()).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9]);
  expect(new Set(commits.map((commit) => picked(['a', 'b', 'c'], commit))).size).toBe(3);
});

it('has three endurance files in each sample, and over time all but the longest', () => {
  const files = readdirSync(new URL('endurance', import.meta.url)).filter((file) => file.endsWith('.test.ts'));
  const samples = commits.map((commit) => {
    const left = leftOut(commit);
    return files.filter((file) => !left.includes(file));
  });
  for (const sample of samples)
    expect(sample).toEqual([expect.stringMatching(/^faults-/), expect.any(String), 'walkthroughs.test.ts']);
  const sampled = new Set(samples.flat());
  expect(files.filter((file) => !sampled.has(file))).toEqual([
    'jumps.test.ts',
    'large-lab.test.ts',
    'on-host-machines.test.ts',
    'on-hosts.test.ts',
    'on-machines.test.ts',
    'vm-contract.test.ts',
  ]);
});

it('has every recipe and, over time, every engine file in samples that take about equally long', () => {
  const files = readdirSync(new URL('engine', import.meta.url)).filter((file) => file.endsWith('.test.ts'));
  expect(files.toSorted()).toEqual(
    Object.keys(engineFiles)
      .map((name) => `${name}.test.ts`)
      .toSorted(),
  );
  const samples = commits.map((commit) => {
    const left = leftOutOfEngine(commit);
    return files.filter((file) => !left.includes(file));
  });
  for (const sample of samples) {
    expect(sample).toEqual(expect.arrayContaining(always.map((name) => `${name}.test.ts`)));
    expect(pacemakerFiles.filter((name) => sample.includes(`${name}.test.ts`))).toHaveLength(1);
    const seconds = sample.reduce((sum, file) => sum + engineFiles[file.replace('.test.ts', '') as EngineFile], 0);
    expect(seconds).toBeGreaterThan(budget.engine - 40);
    expect(seconds).toBeLessThanOrEqual(budget.engine);
  }
  expect(new Set(samples.flat()).size).toBe(files.length);
  expect(leftOutOfEngine(undefined)).toEqual([]);
});

it('has every end-to-end file in some samples', () => {
  const files = readdirSync(new URL('e2e', import.meta.url)).filter((file) => /(?<!electron)\.spec\.ts$/.test(file));
  expect(new Set(files)).toEqual(new Set(Object.keys(browserFiles).map((name) => `${name}.spec.ts`)));
  const left = commits.map((commit) => leftOutOfBrowser(commit));
  expect(files.filter((file) => left.every((names) => names.includes(file)))).toEqual([]);
  expect(left.filter((names) => names.length === 0)).toEqual([]);
});
