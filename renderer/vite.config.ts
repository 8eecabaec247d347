import { svelte } from '@sveltejs/vite-plugin-svelte';
import { readFile } from 'node:fs/promises';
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

/** ELK's licence asks that it is shipped with a copy of the licence, and a note on where its source is. */
const elkLicence: Plugin = {
  name: 'elk-licence',
  async generateBundle() {
    const read = (file: string) => readFile(new URL(`../node_modules/elkjs/${file}`, import.meta.url), 'utf8');
    const { version } = JSON.parse(await read('package.json')) as { version: string };
    const note = [
      `assets/elk-worker.min-*.js is lib/elk-worker.min.js of elkjs ${version}, unchanged.`,
      'Copyright Kiel University and others. Quorate uses it under the Eclipse Public License 2.0, which follows.',
      'Its source code is at https://github.com/kieler/elkjs and https://github.com/eclipse-elk/elk.',
    ];
    const source = `${note.join('\n')}\n\n${await read('LICENSE.md')}`;
    this.emitFile({ type: 'asset', fileName: 'elkjs-LICENSE.txt', source });
  },
};

/** The Open Font License asks that each font is shipped with its copyright and the licence. */
const fontLicences: Plugin = {
  name: 'font-licences',
  async generateBundle() {
    for (const font of ['inter', 'jetbrains-mono']) {
      const source = await readFile(new URL(`../node_modules/@fontsource-variable/${font}/LICENSE`, import.meta.url));
      this.emitFile({ type: 'asset', fileName: `${font}-LICENSE.txt`, source });
    }
  },
};

/**
 * The page, as static files under `dist/renderer`: relative addresses, so that the same files serve from 127.0.0.1 and
 * from the window's own scheme; nothing inline but what the content security policy names.
 */
export default defineConfig({
  root: fileURLToPath(new URL('.', import.meta.url)),
  base: './',
  plugins: [
    manual,
    elkLicence,
    fontLicences,
    svelte({ compilerOptions: { runes: (file) => (file.filename.includes('node_modules') ? undefined : true) } }),
  ],
  build: {
    outDir: fileURLToPath(new URL('../dist/renderer', import.meta.url)),
    emptyOutDir: true,
    target: 'chrome120',
    // Fonts are part of the style sheet, which is loaded again if its request is cancelled (lib/styles.ts).
    assetsInlineLimit: (file) => file.endsWith('.woff2'),
    // The page comes from this machine, and contains the manual.
    chunkSizeWarningLimit: 3500,
    rolldownOptions: {
      // How long plugins take is nobody's news at a start.
      checks: { pluginTimings: false },
      // No module is loaded later: browsers cancel requests while a lab starts, and never ask for a failed module again
      // (see index.html). ELK is a worker, which can be started again (lab/network/picture/elk.ts).
      output: { codeSplitting: false },
    },
  },
  worker: { format: 'es' },
  cacheDir: fileURLToPath(new URL('../node_modules/.cache/vite', import.meta.url)),
});
