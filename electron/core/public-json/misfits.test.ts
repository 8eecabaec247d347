import { expectTypeOf, it } from 'vitest';
import type { NodeView } from '../../../shared/model/node.ts';
import type * as Json from '../../../shared/public/index.ts';
import type { Misfits } from './misfits.ts';

interface Tree<Leaf> {
  readonly leaf: Leaf;
  readonly children?: readonly Tree<Leaf>[];
}

it('accepts a model that has more fields or narrower types', () => {
  expectTypeOf<Misfits<{ a: 'x'; more: 1 }, { a?: string | null }>>().toBeNever();
  expectTypeOf<Misfits<Tree<'x'>, Tree<string>>>().toBeNever();
});

it('names each key at which the model would break a promise', () => {
  expectTypeOf<Misfits<{ renamed?: string }, { a?: string }>>().toEqualTypeOf<'.a'>();
  expectTypeOf<Misfits<{ a: 'x' | 'new word' }, { a: 'x' }>>().toEqualTypeOf<'.a'>();
  expectTypeOf<Misfits<{ a: string | null; b?: string }, { a: string; b: string }>>().toEqualTypeOf<'.a' | '.b'>();
  expectTypeOf<Misfits<{ a: { b: 1 }[] }, { a: { b: string }[] }>>().toEqualTypeOf<'.a[].b'>();
  expectTypeOf<Misfits<{ a: string }, { a: string[] }>>().toEqualTypeOf<'.a'>();
  expectTypeOf<Misfits<{ a: { b?: 1 } }, { a: Record<string, string> }>>().toEqualTypeOf<'.a'>();
  expectTypeOf<Misfits<Tree<number>, Tree<string>>>().toEqualTypeOf<'.leaf'>();
});

it('applies a computed key only to its own type', () => {
  expectTypeOf<Misfits<NodeView, Json.Node>>().toBeNever();
  expectTypeOf<Misfits<NodeView, Pick<Json.Node, 'name' | 'aside'>>>().toEqualTypeOf<'.aside'>();
});
