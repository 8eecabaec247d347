import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { buildHereDocument, type HereDocumentPiece } from './here-document.ts';

/** Returns what `cat` reads from this here-document in a real shell. */
function read(pieces: readonly HereDocumentPiece[], env: Readonly<Record<string, string>> = {}): string {
  const { redirection, body } = buildHereDocument(pieces);
  return execFileSync('sh', ['-euc', `cat ${redirection}\n${body}\n`], {
    encoding: 'utf8',
    env: { ...process.env, ...env },
  });
}

it.each([
  ['plain text', 'cluster:\n  enabled: true\n'],
  ['text that a shell would expand', 'a: $HOME `id` $(id) \\ \\n "it\'s" ${x}\n'],
  ['text with the delimiter in it', 'EOF\nEOF_\nb\n'],
  ['an empty text', ''],
])('passes %s unchanged', (_what, text) => {
  expect(read([text])).toBe(text);
});

it('adds a newline at the end of the text', () => {
  expect(read(['a: 1'])).toBe('a: 1\n');
});

it('expands variables, but neither the text around them nor their values', () => {
  const token = 'eyJ$(id)`id`\\=="';
  expect(read(['a: $HOME \\ `id`\ntoken: ', { variable: 'token' }, 'x\n'], { token })).toBe(
    `a: $HOME \\ \`id\`\ntoken: ${token}x\n`,
  );
});

it('quotes the delimiter only if necessary', () => {
  expect(buildHereDocument(['a: 1\n'])).toEqual({ redirection: '<<EOF', body: 'a: 1\nEOF' });
  expect(buildHereDocument(['a: $b\n']).redirection).toBe("<<'EOF'");
});
