import { expect, test } from 'vitest';
import { findMemberNameProblem } from './names.ts';

test('accepts valid names', () => {
  expect(['node-1', 'a', 'n1.example.org', '1a', 'x'.repeat(63)].map(findMemberNameProblem)).toEqual(
    Array(5).fill(null),
  );
});

test('returns a message for each rule', () => {
  const long = Array(5).fill('x'.repeat(60)).join('.');
  expect(['', long, 'a..b', 'x'.repeat(64), '-a', 'a-', '12', 'n.7', 'a_b', 'ü'].map(findMemberNameProblem)).toEqual([
    'Name must be 1-255 characters long',
    'Name must be 1-255 characters long',
    'Name must be 1-63 characters long',
    'Name must be 1-63 characters long',
    'Name must not start with "-" character',
    'Name must not end with "-" character',
    'Name cannot be a number',
    'Name cannot be a number',
    'Name can only contain alphanumeric and hyphen characters',
    'Name can only contain alphanumeric and hyphen characters',
  ]);
});
