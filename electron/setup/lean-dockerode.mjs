import { readFile } from 'node:fs/promises';

/**
 * What dockerode loads for calls that Quorate never makes: BuildKit with gRPC, its own tunnel through SSH, packing of
 * folders, and streams in both directions without an upgrade.
 */
const unused = [
  /[\\/]dockerode[\\/]lib[\\/](session|buildkit)\.js$/,
  /[\\/]docker-modem[\\/]lib[\\/](ssh|http_duplex)\.js$/,
  /[\\/](tar-fs|@balena[\\/]dockerignore)[\\/].*\.js$/,
];

/**
 * A plugin of esbuild that leaves these files out: loading them takes ten times as long as the rest of dockerode.
 * @type {import('esbuild').Plugin}
 */
export const leanDockerode = {
  name: 'lean-dockerode',
  setup(build) {
    const contents = "module.exports = () => { throw new Error('This part of dockerode is not in the bundle.'); };";
    for (const filter of unused) build.onLoad({ filter }, () => ({ contents, loader: 'js' }));
    // It formats each request for its debug log, even if that is off.
    build.onLoad({ filter: /[\\/]docker-modem[\\/]lib[\\/]modem\.js$/ }, async ({ path }) => ({
      contents: (await readFile(path, 'utf8')).replace(/^( *)debug\(/gm, '$1debug.enabled && debug('),
    }));
  },
};
