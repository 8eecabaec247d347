import { expect, it } from 'vitest';
import { checkGivenSecrets } from './request-secrets.ts';

it.each(['<secrets:pw>', '<secret:my pass>', '<Secret:pw>'])('does not take %s for a password', (requirepass) => {
  expect(() => checkGivenSecrets({ config: { requirepass } })).toThrow('requirepass has a misspelt marker');
});

it.each(['<secret:pw>', 'a <secrets:pw> tag'])('accepts %s', (requirepass) => {
  expect(() => checkGivenSecrets({ config: { requirepass } })).not.toThrow();
});
