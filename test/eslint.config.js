import svelte from 'eslint-plugin-svelte';
import tseslint from 'typescript-eslint';
import { importOrder } from './import-order.js';
import { ownWords } from './own-words.js';

/** Packages a room may not use; files of other rooms are kept out by the compiler (tsconfig references). */
const room = (files, ...patterns) => ({
  files,
  rules: { 'no-restricted-imports': ['error', { patterns: patterns.map(([group, message]) => ({ group, message })) }] },
});
const noNode = [['node:*', 'electron', 'dockerode', 'ws'], 'This room runs in a page, too.'];
const noDocker = [['dockerode', 'docker-modem'], 'Only engines/docker/ imports dockerode. Use an Engine.'];
const noElectron = [['electron'], 'Only the shell imports electron.'];

/** `if (…) return;` directly in the function of `it(…)`, `test(…)` or their `each` and `for`. */
const earlyReturn = [
  'CallExpression:matches([callee.name=/^(it|test)$/], [callee.callee.object.name=/^(it|test)$/])',
  ':function > BlockStatement > IfStatement > ReturnStatement',
].join(' > ');

const literalSpread = {
  selector: ':matches(ObjectExpression > SpreadElement, SvelteSpreadAttribute) > ObjectExpression',
  message: 'Write the keys directly: TypeScript does not find misspelt keys in a spread.',
};

export default tseslint.config(
  { ignores: ['dist/', 'release/', '**/dist/', 'test/output/', 'test/fixtures/', 'node_modules/'] },
  ...tseslint.configs.recommended,
  ...svelte.configs.recommended,
  {
    languageOptions: { parserOptions: { extraFileExtensions: ['.svelte'] } },
    rules: {
      'no-undef': 'off',
      'no-restricted-syntax': ['error', literalSpread],
      'max-lines': ['error', { max: 400, skipBlankLines: true, skipComments: true }],
      '@typescript-eslint/no-explicit-any': 'error',
      '@typescript-eslint/ban-ts-comment': 'error',
    },
  },
  { files: ['**/*.svelte', '**/*.svelte.ts'], languageOptions: { parserOptions: { parser: tseslint.parser } } },
  {
    files: ['**/*.{test,spec}.ts', 'test/**/*.ts'],
    rules: {
      'no-restricted-syntax': [
        'error',
        literalSpread,
        { selector: earlyReturn, message: 'The test would count as passed. Call `skip(condition, reason)` instead.' },
      ],
    },
  },
  {
    files: ['electron/**/*.{ts,mjs}'],
    ignores: ['**/*.test.ts'],
    plugins: { quorate: { rules: { 'import-order': importOrder } } },
    rules: { 'quorate/import-order': 'error' },
  },
  {
    files: ['{electron,shared,renderer}/**/*.{ts,svelte}'],
    ignores: ['**/*.test.ts'],
    plugins: { words: { rules: { own: ownWords } } },
    rules: { 'words/own': 'error' },
  },
  room(['shared/**/*.ts'], noNode),
  {
    files: ['shared/public/*.ts'],
    rules: {
      'no-restricted-imports': [
        'error',
        {
          patterns: [
            { regex: '^(?!\\./|\\.\\./errors\\.ts$)', message: 'What is public must not change with the model.' },
          ],
        },
      ],
    },
  },
  { ...room(['renderer/**/*.{ts,svelte}'], noNode), ignores: ['renderer/**/*.test.ts', 'renderer/vite.config.ts'] },
  room(['electron/**/*.ts'], noDocker, noElectron),
  room(['electron/engines/docker/**/*.ts'], [['docker-modem'], 'It is not in package.json.'], noElectron),
  room(['electron/shell/**/*.ts'], noDocker),
);
