import { expect, it } from 'vitest';
import { getQuoteKind, shortenQuote } from './quote-text.ts';

it('takes the lines of two processes for one, but not those about two nodes', () => {
  expect(getQuoteKind('[757] FATAL: shutting down')).toBe(getQuoteKind('[1652] FATAL: shutting down'));
  expect(getQuoteKind('node-1 is lost')).not.toBe(getQuoteKind('node-2 is lost'));
});

it('keeps whole words from both ends of a long quote', () => {
  expect(shortenQuote(`discovery failed: ${'x'.repeat(300)} count is unequal`)).toBe(
    'discovery failed: … count is unequal',
  );
});
