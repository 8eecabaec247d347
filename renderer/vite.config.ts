import { svelte } from '@sveltejs/vite-plugin-svelte';
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { defineConfig, type Plugin } from 'vite';
import { buildManualPage } from './shell/manual/build-page.ts';

/** A plugin that converts the manual's Markdown files, which `shell/manual/pages.ts` imports, into page objects. */
const manualPlugin: Plugin = {
  name: 'manual',
  transform: {
    filter: { id: /\.md\?manual$/ },
    handler: (text) => ({
      code: `export default ${JSON.stringify(buildManualPage(text))};`,
      map: null,
      moduleType: 'js',
    }),
  },
};

/**
 * A plugin that emits the licence of the graph layout library ELK and a note on where its source is, as that licence
 * requires.
 */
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

/** A plugin that emits each font's copyright and licence, as the Open Font License requires. */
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
 * Builds the renderer as static files in `dist/renderer`. URLs are relative, so that the same files work from 127.0.0.1
 * and from the desktop app's own URL scheme. Only what the content security policy allows is inlined.
 */
export default defineConfig({
  root: fileURLToPath(new URL('.', import.meta.url)),
  base: './',
  plugins: [
    manualPlugin,
    elkLicence,
    fontLicences,
    // Our components always use runes. For those of dependencies, the compiler detects the mode.
    svelte({ compilerOptions: { runes: (file) => (file.filename.includes('node_modules') ? undefined : true) } }),
  ],
  build: {
    outDir: fileURLToPath(new URL('../dist/renderer', import.meta.url)),
    emptyOutDir: true,
    target: 'chrome120',
    // Inline the fonts in the style sheet. The app retries a cancelled request for the style sheet (lib/styles.ts), but
    // not one for a font.
    assetsInlineLimit: (file) => file.endsWith('.woff2'),
    // A large bundle is acceptable: it is served locally, and it contains the manual.
    chunkSizeWarningLimit: 5000,
    rolldownOptions: {
      // Do not print plugin timings: they are noise for a user who is starting Quorate.
      checks: { pluginTimings: false },
      // Emit a single bundle. Browsers cancel requests when a starting lab changes the network, and never retry a
      // module that failed to load (see index.html). Only the graph layout library ELK is separate: it runs in a
      // worker, which can be restarted (lab/network/picture/elk.ts).
      output: { codeSplitting: false },
    },
  },
  worker: { format: 'es' },
  cacheDir: fileURLToPath(new URL('../node_modules/.cache/vite', import.meta.url)),
});
