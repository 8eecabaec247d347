import { readFile } from 'node:fs/promises';

/**
 * The files that dockerode loads for calls that Quorate never makes: BuildKit with gRPC, its own SSH tunnel, the
 * packing of folders, and bidirectional streams without an HTTP upgrade.
 */
const unusedFiles = [
  /[\\/]dockerode[\\/]lib[\\/](session|buildkit)\.js$/,
  /[\\/]docker-modem[\\/]lib[\\/](ssh|http_duplex)\.js$/,
  /[\\/](tar-fs|@balena[\\/]dockerignore)[\\/].*\.js$/,
];

/**
 * An esbuild plugin that replaces the unused files of dockerode with stubs. Loading them takes ten times as long as the
 * rest of dockerode.
 * @type {import('esbuild').Plugin}
 */
export const leanDockerode = {
  name: 'lean-dockerode',
  setup(build) {
    const contents = "module.exports = () => { throw new Error('This part of dockerode is not in the bundle.'); };";
    for (const filter of unusedFiles) build.onLoad({ filter }, () => ({ contents, loader: 'js' }));
    // docker-modem formats each request for its debug log even if that is off, so guard those calls.
    build.onLoad({ filter: /[\\/]docker-modem[\\/]lib[\\/]modem\.js$/ }, async ({ path }) => ({
      contents: (await readFile(path, 'utf8')).replace(/^( *)debug\(/gm, '$1debug.enabled && debug('),
    }));
  },
};
