import { expect, test } from 'vitest';
import { OutputRecorder, outputLimits } from './output-recorder.ts';
import { createVariableMasker } from './secrets.ts';

function record(chunks: readonly (readonly [text: string, at: number])[], variables: Record<string, string> = {}) {
  const recorder = new OutputRecorder(createVariableMasker(variables), () => undefined);
  for (const [text, at] of chunks) recorder.add('stdout', Buffer.from(text), at);
  recorder.end(chunks.at(-1)?.[1] ?? 0);
  return recorder.listLines(0);
}
const listTexts = (text: string, variables?: Record<string, string>) =>
  record([[text, 0]], variables).map((line) => line.text);

test('accepts every line end, and drops colours', () => {
  expect(listTexts('a\r\n\u001b[31mb\u001b[0m\rc\n\nd')).toEqual(['a', 'b', 'c', 'd']);
});

test('a flood is thinned out, but keeps its ends, its pause and its count', () => {
  const lines = record(Array.from({ length: 50_000 }, (_, n) => [`${n}\n`, n < 20_000 ? n : n + 30_000] as const));
  expect(lines.length).toBeLessThanOrEqual(outputLimits.lines);
  expect(lines.map(({ text }) => text)).toEqual(expect.arrayContaining(['0', '19999', '20000', '49999']));
  expect(lines.reduce((sum, { omittedBefore = 0 }) => sum + 1 + omittedBefore, 0)).toBe(50_000);
});

test('a short secret is masked as a word, and any secret in its usual encodings', () => {
  const variables = { PIN_SECRET: 'x7', USE_AUTH: '1', PASSWORD: 'a/b "c"' };
  expect(listTexts('x7 0x7f 1 a%2Fb%20%22c%22 a/b \\"c\\" YS9iICJjIg==', variables)).toEqual([
    '$PIN_SECRET 0x7f 1 $PASSWORD $PASSWORD $PASSWORD',
  ]);
});

test('a long line is shortened after its secret was masked', () => {
  const [text] = listTexts(`${'x '.repeat(195)}hunter2hunter2hunter2${' y'.repeat(100_000)}`, {
    API_TOKEN: 'hunter2hunter2hunter2',
  });
  expect(text).toBe(`${'x '.repeat(195)}$API_TOKEN…`);
});

test('masks secret variables, the password of a URL and a private key, but not other variables', () => {
  const variables = { PGPASSWORD: 'swordfish', PGUSER: 'shop', QUEUE: 'amqp://shop:opensesame@queue' };
  expect(listTexts('shop swordfish opensesame', variables)).toEqual(['shop $PGPASSWORD $PASSWORD']);
  const texts = listTexts('-----BEGIN PRIVATE KEY-----\nMIIEvQ\n-----END PRIVATE KEY-----\nafter');
  expect([texts.join('\n').includes('MIIEvQ'), texts.at(-1)]).toEqual([false, 'after']);
});

test('masks short names of passwords, and those of the command', () => {
  const variables = { DB_PASS: 'first', MYSQL_PWD: 'second', BYPASS: 'cache' };
  const mask = createVariableMasker(variables, ['shop', '--password', 'third', '--token=fourth', '--user', 'fifth']);
  expect(mask('first second cache third fourth fifth')).toBe('$DB_PASS $MYSQL_PWD cache $PASSWORD $PASSWORD fifth');
});
