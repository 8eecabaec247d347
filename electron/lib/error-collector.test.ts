import { expect, it } from 'vitest';
import { LabError } from '../../shared/errors.ts';
import { validateWithFallback } from './error-collector.ts';

const invalid = (...fields: string[]) => {
  const [first = '', ...more] = fields;
  const others = more.map((field) => ({ code: 'input/invalid', message: field, field }) as const);
  return new LabError('input/invalid', first, { field: first, ...(others.length === 0 ? {} : { others }) });
};
const reject = (error: Error) => () => Promise.reject(error);
const refuse = (error: Error) => () => {
  throw error;
};

it('adds the invalid values that a check with an engine did not get to', async () => {
  const taken = new LabError('input/taken', 'taken', { field: 'name' });
  const error = await validateWithFallback(reject(taken), refuse(invalid('name', 'nodes'))).catch(
    (thrown: unknown) => thrown,
  );
  expect(error).toMatchObject({ code: 'input/taken', field: 'name', others: [{ field: 'nodes' }] });
});

it('reports invalid values rather than a missing engine', async () => {
  const away = new LabError('engine/unreachable', 'No engine.');
  await expect(validateWithFallback(reject(away), refuse(invalid('nodes')))).rejects.toMatchObject({ field: 'nodes' });
  await expect(validateWithFallback(reject(away), () => undefined)).rejects.toBe(away);
  await expect(validateWithFallback(() => Promise.resolve(7), refuse(away))).resolves.toBe(7);
});
