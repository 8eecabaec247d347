import { createRequire } from 'node:module';
import svelte from 'eslint-plugin-svelte';
import tseslint from 'typescript-eslint';
import quorate from './own-rules.js';

const oxlint = createRequire(import.meta.url)('../../.oxlintrc.json');

/**
 * The ESLint configuration, which only covers Svelte files. Oxlint checks everything else: it is much faster, but
 * understands neither Svelte's markup nor its runes.
 */
export default tseslint.config(...tseslint.configs.recommended, ...svelte.configs.recommended, {
  files: ['**/*.svelte', '**/*.svelte.ts'],
  languageOptions: { parserOptions: { parser: tseslint.parser, extraFileExtensions: ['.svelte'] } },
  plugins: { quorate },
  rules: {
    ...oxlint.overrides.find(({ files }) => files.includes('renderer/**/*.ts')).rules,
    'max-lines': oxlint.rules['max-lines'],
    'quorate/comment-width': 'error',
    'quorate/literal-spread': 'error',
    'quorate/own-words': 'error',
  },
});
