import { expect, test } from 'vitest';
import type { Parameter } from '../../shared/model/request.ts';
import {
  getParameterDefaults,
  findErrorField,
  omitEmptyValues,
  replaceKeysWithTitles,
  listParameterTitles,
} from './parameters.ts';

const parameters: readonly Parameter[] = [
  { key: 'voters', title: 'Voters', help: '', type: 'integer', default: 3, min: 3, max: 9, unit: '' },
  { key: 'name', title: 'Name', help: '', type: 'text', default: 'c1', max: 63 },
  { key: 'preseed', title: 'Preseed', help: '', type: 'text', default: '', max: 4096, lines: true },
];

test('an empty number gets its default, but an empty text stays empty', () => {
  expect(getParameterDefaults(parameters)).toEqual({ voters: 3, name: 'c1', preseed: '' });
  expect(omitEmptyValues({ voters: '', name: '', preseed: '' }, parameters)).toEqual({ name: '' });
  expect(omitEmptyValues({ voters: '5', name: 'c2', preseed: 'a: b\n' }, parameters)).toEqual({
    voters: '5',
    name: 'c2',
    preseed: 'a: b\n',
  });
});

test('an error is assigned to its field, and contains the title of the field', () => {
  const error = (field: string) => ({ code: 'input/invalid', message: 'm', field }) as const;
  expect(findErrorField(error('settings.voters'), ['voters'])).toBe('voters');
  expect(findErrorField(error('line 3: settings.voters'), ['voters'])).toBe('voters');
  expect(findErrorField(error('node'), ['voters'])).toBeNull();
  for (const key of ['voters', 'settings.voters'])
    expect(replaceKeysWithTitles(`\`${key}\` must be at least 3.`, listParameterTitles(parameters))).toBe(
      'Voters must be at least 3.',
    );
});
