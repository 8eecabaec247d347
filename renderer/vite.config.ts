import { svelte } from '@sveltejs/vite-plugin-svelte';
import { fileURLToPath } from 'node:url';
import { defineConfig, type Plugin } from 'vite';
import { buildPage } from './shell/manual/build-page.ts';

/** Converts the Markdown files that `shell/manual/pages.ts` imports. */
const manual: Plugin = {
  name: 'manual',
  transform: {
    filter: { id: /\.md\?manual$/ },
    handler: (text) => ({ code: `export default ${JSON.stringify(buildPage(text))};`, map: null, moduleType: 'js' }),
  },
};

/**
 * The page, as static files under `dist/renderer`: relative addresses, so that the same files serve from 127.0.0.1 and from the
 * window's own scheme; nothing inline but what the content security policy names.
 */
export default defineConfig({
  root: fileURLToPath(new URL('.', import.meta.url)),
  base: './',
  plugins: [
    manual,
    svelte({ compilerOptions: { runes: (file) => (file.filename.includes('node_modules') ? undefined : true) } }),
  ],
  build: {
    outDir: fileURLToPath(new URL('../dist/renderer', import.meta.url)),
    emptyOutDir: true,
    target: 'chrome120',
    assetsInlineLimit: 0,
    chunkSizeWarningLimit: 2000,
    rolldownOptions: {
      // How long plugins take is nobody's news at a start.
      checks: { pluginTimings: false },
      // Nothing is loaded later: the first terminal opens while a lab starts, when browsers cancel requests (see index.html).
      output: { codeSplitting: false },
    },
  },
  worker: { format: 'es' },
  cacheDir: fileURLToPath(new URL('../node_modules/.cache/vite', import.meta.url)),
});
