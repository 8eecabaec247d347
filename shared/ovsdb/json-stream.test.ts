import { expect, test } from 'vitest';
import { JsonStream } from './json-stream.ts';

test('splits objects that arrive in pieces, with braces and quotes inside strings', () => {
  const stream = new JsonStream();
  expect(stream.push('{"a":"}{\\""')).toEqual([]);
  expect(stream.push('}{"b":[1,{"c":2}]} {"d"')).toEqual([{ a: '}{"' }, { b: [1, { c: 2 }] }]);
  expect(stream.push(':null}')).toEqual([{ d: null }]);
});

test('refuses a message that is too long or too deep before it ends', () => {
  const stream = new JsonStream();
  const mebibyte = 'x'.repeat(1024 * 1024);
  expect(stream.push(`{"earlier":"${mebibyte}"}{"a":"`)).toHaveLength(1);
  for (let count = 1; count < 64; count++) stream.push(mebibyte);
  expect(() => stream.push(mebibyte)).toThrow('more than 64 MiB');

  const deep = new JsonStream();
  deep.push('{"a":['.repeat(50));
  expect(() => deep.push('[')).toThrow('more than 100 levels');
});
