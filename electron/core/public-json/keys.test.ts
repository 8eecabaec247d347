import { expect, expectTypeOf, it } from 'vitest';
import { computedKey, fromModelKey, toPublicJson, type JsonKeys } from './keys.ts';

interface Model {
  readonly name: string;
  readonly kind: 'new' | 'other';
  readonly parts?: readonly { readonly size: number | null; readonly hidden: true }[];
}

interface Json {
  readonly name: string;
  readonly kind: 'old' | 'other';
  readonly pieces?: readonly { readonly size: number | null }[];
}

it('keeps the keys and words that the model has renamed', () => {
  const keys: JsonKeys<Model, Json> = {
    name: 'text',
    kind: computedKey('text', ({ kind }: Model) => (kind === 'new' ? 'old' : kind)),
    pieces: fromModelKey('parts', [{ size: 'number' }]),
  };
  const json = toPublicJson<Model, Json>(keys, { name: 'a', kind: 'new', parts: [{ size: null, hidden: true }] });
  expect(json).toStrictEqual({ name: 'a', kind: 'old', pieces: [{ size: null }] });
});

it('does not compile if the model would break a promise', () => {
  type Copied = { a: 'text' };
  expectTypeOf<Copied>().toExtend<JsonKeys<{ a: 'x'; more: 1 }, { a?: string | null }>>();
  expectTypeOf<Copied>().not.toExtend<JsonKeys<{ renamed?: string }, { a?: string }>>();
  expectTypeOf<Copied>().not.toExtend<JsonKeys<{ a: 'x' | 'new word' }, { a: 'x' }>>();
  expectTypeOf<Copied>().not.toExtend<JsonKeys<{ a: string | null }, { a: string }>>();
  expectTypeOf<Copied>().not.toExtend<JsonKeys<{ a?: string }, { a: string }>>();
  expectTypeOf<Copied>().not.toExtend<JsonKeys<{ a: string; b?: string }, { a: string; b?: string }>>();
  expectTypeOf<{ a: 'any' }>().not.toExtend<JsonKeys<{ a: { b: string } }, { a: { b: string } }>>();
});
