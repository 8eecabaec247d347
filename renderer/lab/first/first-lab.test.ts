import { beforeEach, expect, it } from 'vitest';
import { dismissFirstLab, isFirstLab, rememberDeploy } from './first-lab.ts';

let storage: Storage;
beforeEach(() => {
  const map = new Map<string, string>();
  const getItem = (key: string) => map.get(key) ?? null;
  storage = { getItem, setItem: (key: string, value: string) => map.set(key, value) } as unknown as Storage;
});

it('the first lab is that of the first deploy, not of a later one', () => {
  expect(isFirstLab(storage, 'a')).toBe(false);
  rememberDeploy(storage, 'a', true);
  rememberDeploy(storage, 'b', true);
  expect(['a', 'b'].map((lab) => isFirstLab(storage, lab))).toEqual([true, false]);
});

it('there is no first lab if the user already had labs', () => {
  rememberDeploy(storage, 'a', false);
  rememberDeploy(storage, 'b', true);
  expect(['a', 'b'].map((lab) => isFirstLab(storage, lab))).toEqual([false, false]);
});

it('there is no first lab after it was dismissed, also for a new lab of the same name', () => {
  rememberDeploy(storage, 'a', true);
  dismissFirstLab(storage);
  rememberDeploy(storage, 'a', true);
  expect(isFirstLab(storage, 'a')).toBe(false);
});

it('there is no first lab if the browser has no storage', () => {
  const barred = {
    getItem: () => {
      throw new Error('denied');
    },
  } as unknown as Storage;
  expect(isFirstLab(barred, 'a')).toBe(false);
});
