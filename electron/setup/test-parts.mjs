import { readdirSync } from 'node:fs';
import { join, sep } from 'node:path';

/**
 * @typedef {object} Part a named group of test files that use real containers and run together
 * @property {string} name
 * @property {string} files patterns for paths below `test/` without `.test.ts` or `.spec.ts`, separated by white space.
 *   `*` matches any text
 * @property {string} [images] folders in `resources/images` or `resources/recipes` whose images are built beforehand.
 *   The default is the images of all built-in recipes
 * @property {string} [packages] the Debian packages that it needs, apart from those for node images and the browser
 * @property {'one file' | 'some tests'} [shortenedTo] what remains of it in a run of all parts of `test:long`
 */

const podman = 'podman netavark aardvark-dns runc catatonit';
/** The keyring verifies the packages from which the engines of `test/other-engines/` are unpacked. */
const keyring = 'debian-archive-keyring';
/** The Debian packages that virtual machines need. */
export const qemu = 'qemu-system-x86 qemu-utils';

/**
 * The container tests that `npm test` runs for every commit. Each file that is added here delays every run by half its
 * duration.
 * @type {Part}
 */
export const everyCommit = {
  name: 'npm test',
  files: `
    engine/cli-lab engine/terminals engine/troubles engine/node-base
    engine/recipe-ovn-raft engine/recipe-lxd engine/recipe-postgres engine/recipe-openattic engine/recipe-etcd
    e2e/first-lab e2e/first-run e2e/electron e2e/electron-package`,
  images: 'ovn microovn lxd postgres openattic etcd valkey net',
};

const imagesByRecipe = {
  'ovn-raft': 'ovn ovn-previous',
  microovn: 'ovn microovn',
  'ovn-active-backup': 'ovn ovn-active-backup',
  'ovn-pacemaker': 'pacemaker haproxy',
  lxd: 'lxd',
  incus: 'incus',
  'incus-ovn': 'ovn incus-ovn uplink-host',
  postgres: 'postgres',
  openattic: 'openattic',
  etcd: 'etcd',
  patroni: 'patroni',
  valkey: 'valkey',
};

/** The names of the built-in and shipped recipes. */
export const recipeNames = Object.keys(imagesByRecipe);

/**
 * Builds the part that runs the cases of `quorate recipe test` for these recipes: troubles, operations and the life
 * cycle of a lab.
 * @param {readonly string[]} recipes
 * @returns {Part}
 */
export const buildRecipeCasesPart = (recipes) => ({
  name: `cases-${recipes.join('-')}`,
  files: recipes.map((recipe) => `endurance/cases-${recipe}`).join(' '),
  images: `${recipes.map((recipe) => imagesByRecipe[recipe]).join(' ')} net`,
});

/**
 * The products' own recoveries and switchovers, with the safe repairs after each command.
 * @type {Part}
 */
const procedures = { ...buildRecipeCasesPart(recipeNames), name: 'procedures', files: 'endurance/procedures-*' };

/**
 * Every state of the incident card from a fault to the recovery, on an idle machine and with all processors busy.
 * @type {Part}
 */
const story = { ...buildRecipeCasesPart(recipeNames), name: 'story', files: 'e2e/story' };

/**
 * Wine, a reboot, a user who is not root on the newest Node, rootless Docker, and Debian 13 in QEMU.
 * @type {Part}
 */
const platforms = {
  name: 'platforms',
  files: 'engine/platform-*',
  images: 'ovn net valkey',
  packages: `${keyring} mmdebstrap e2fsprogs`,
};

/**
 * The user's packages and builds in a lab, and upgrades to them.
 * @type {Part}
 */
const layers = {
  name: 'layers',
  files: 'engine/layers* engine/config',
  images: Object.values(imagesByRecipe).join(' '),
  packages: keyring,
};

/**
 * Every verb that changes a lab, interrupted at a random step while a client writes.
 * @type {Part}
 */
const interruptions = {
  name: 'interruptions',
  files: 'endurance/interrupted-verbs',
  images: 'postgres etcd ovn microovn net',
};

/**
 * A healthy lab of each recipe, watched through an engine that is slow for some of its nodes.
 * @type {Part}
 */
const slowEngine = { ...buildRecipeCasesPart(recipeNames), name: 'slow-engine', files: 'endurance/slow-engine' };

/**
 * The parts of `npm run test:long`. Their files also belong to {@link parts}, but here they run only a sample of their
 * repetitive cases (`test/runner/sample.ts`).
 * @type {readonly Part[]}
 */
export const longParts = [
  { ...buildRecipeCasesPart(recipeNames), name: 'cases', shortenedTo: 'some tests' },
  {
    name: 'operations',
    files: `engine/recipe-microovn engine/recipe-ovn-active-backup engine/recipe-ovn-pacemaker engine/recipe-incus
      engine/recipe-incus-ovn
      engine/postgres-safety engine/recipe-ovn-active-backup-safety engine/operations-killed engine/prove
      engine/node-base-others engine/run-example endurance/kill-ovn-raft endurance/hunt e2e/toy e2e/desktop-stand-in`,
  },
  { name: 'guard', files: 'engine/guard-*' },
  interruptions,
  slowEngine,
  { ...layers, shortenedTo: 'one file' },
  { name: 'data', files: 'engine/data-* engine/postgres-data* engine/*-data', packages: keyring },
  {
    name: 'engines',
    files: 'engine/contract engine/other-engines engine/incus-contract engine/vm-lab engine/snapshot-staging',
    packages: `${podman} ${keyring} ${qemu}`,
  },
  { ...procedures, shortenedTo: 'one file' },
  story,
  platforms,
  { name: 'learning', files: 'endurance/walkthroughs endurance/challenges-*' },
];

/**
 * The parts of `npm run test:all`, each meant to run on a separate machine. A file belongs to the first part that
 * matches it, and the last part takes all remaining files.
 * @type {readonly Part[]}
 */
export const parts = [
  {
    name: 'ovn',
    files: `engine/recipe-ovn-raft-* engine/recipe-microovn* engine/recipe-ovn-active-backup*
      engine/ovn-* engine/microovn-* engine/observe engine/drill endurance/microovn-*`,
    images: 'ovn microovn ovn-active-backup pacemaker',
  },
  { name: 'pacemaker', files: 'engine/recipe-ovn-pacemaker* engine/recipe-ovn-balancer', images: 'pacemaker haproxy' },
  {
    name: 'lxd',
    files: 'engine/recipe-lxd-* engine/recipe-incus* engine/lxd-* engine/incus-actions engine/observe-lxd*',
    images: 'lxd incus lxd-next incus-next ovn incus-ovn uplink-host',
  },
  {
    name: 'postgres',
    files: 'engine/postgres-* engine/openattic-*',
    images: 'postgres openattic patroni',
  },
  ...recipeNames.map((recipe) => buildRecipeCasesPart([recipe])),
  { name: 'links', files: 'engine/links* endurance/links-*', images: 'ovn net', packages: `${podman} ${keyring}` },
  {
    name: 'daily-work',
    files: 'engine/daily-work*',
    images: 'ovn postgres',
    packages: `postgresql-client ovn-common ${qemu} ${keyring}`,
  },
  {
    name: 'snapshots',
    files: 'engine/snapshot-*',
    images: Object.values(imagesByRecipe).join(' '),
    packages: keyring,
  },
  {
    name: 'node-base',
    files: 'engine/node-base-others',
    images: 'ovn-previous ovn-active-backup pacemaker haproxy lxd incus lxd-next incus-next patroni',
  },
  { name: 'prove', files: 'engine/prove*', images: 'postgres valkey ovn net' },
  { name: 'zones', files: 'engine/zones', images: 'etcd valkey postgres lxd lxd-next incus net' },
  { name: 'capture', files: 'engine/capture*', images: 'ovn postgres net', packages: keyring },
  { name: 'experiments', files: 'engine/experiments', images: 'postgres ovn-active-backup ovn lxd net' },
  {
    name: 'run',
    files: 'engine/run* engine/timers',
    images: 'ovn microovn ovn-active-backup pacemaker haproxy lxd incus postgres openattic etcd patroni valkey net',
    packages: keyring,
  },
  {
    name: 'keep-writing',
    files: 'engine/keep-writing',
    images: 'ovn microovn ovn-active-backup pacemaker lxd incus postgres openattic etcd patroni valkey net',
  },
  {
    name: 'members',
    files: 'engine/members-*',
    images: 'etcd patroni valkey postgres ovn microovn pacemaker lxd incus',
  },
  {
    name: 'forming',
    files: 'engine/forming* e2e/forming',
    images: 'ovn microovn ovn-active-backup pacemaker lxd incus postgres openattic etcd patroni valkey net',
  },
  layers,
  { name: 'operations', files: 'engine/operations-*', images: 'etcd patroni valkey postgres ovn ovn-previous' },
  { name: 'data', files: 'engine/data-*', images: 'etcd valkey postgres patroni', packages: keyring },
  {
    name: 'recipe-folders',
    files: 'engine/recipe-etcd-* engine/recipe-patroni engine/recipe-valkey engine/recipe-by-hand endurance/kill-etcd',
    images: 'etcd patroni valkey net',
    packages: 'curl etcd-client postgresql-client',
  },
  {
    name: 'guard',
    files: 'engine/guard-*',
    images: 'etcd patroni valkey postgres pacemaker ovn microovn lxd incus net',
  },
  { name: 'recipe-examples', files: 'endurance/recipe-test-examples', images: 'node net' },
  { name: 'recipe-test', files: 'engine/recipe-test', images: 'etcd patroni valkey net' },
  { ...buildRecipeCasesPart(recipeNames), name: 'evidence', files: 'endurance/evidence' },
  procedures,
  story,
  interruptions,
  slowEngine,
  { name: 'hunt', files: 'endurance/hunt*' },
  {
    name: 'kill-ovn',
    files: 'endurance/kill-ovn-raft endurance/kill-microovn endurance/kill-active-backup',
    images: 'ovn microovn ovn-active-backup',
  },
  { name: 'kill-pacemaker', files: 'endurance/kill-pacemaker', images: 'pacemaker' },
  { name: 'kill-lxd', files: 'endurance/kill-lxd*', images: 'lxd incus lxd-next incus-next' },
  { name: 'kill-postgres', files: 'endurance/kill-postgres endurance/kill-openattic', images: 'postgres openattic' },
  {
    name: 'machines',
    files: 'engine/vm-* endurance/vm-* endurance/kill-machines',
    images: 'ovn',
    packages: qemu,
  },
  { name: 'on-machines', files: 'endurance/on-machines', packages: qemu },
  { name: 'on-hosts', files: 'engine/hosts engine/incus-contract endurance/on-hosts' },
  { name: 'on-host-machines', files: 'endurance/on-host-machines', images: 'ovn lxd', packages: qemu },
  { name: 'on-new-docker', files: 'endurance/on-new-docker', packages: keyring },
  { name: 'on-podman', files: 'endurance/on-podman', packages: keyring },
  { name: 'on-podman-rootless', files: 'endurance/on-podman-rootless', packages: keyring },
  platforms,
  // This test has to build its own images.
  { name: 'fresh-machine', files: 'endurance/fresh-machine', images: '' },
  { name: 'walkthroughs', files: 'engine/walkthrough engine/terminal-commands endurance/walkthroughs endurance/jumps' },
  { name: 'challenges', files: 'engine/challenges e2e/challenge', images: 'postgres etcd node' },
  {
    name: 'challenges-ovn',
    files: 'endurance/challenges-ovn-* endurance/challenges-microovn',
    images: 'ovn microovn ovn-active-backup pacemaker',
  },
  { name: 'challenges-lxd', files: 'endurance/challenges-lxd endurance/challenges-incus*', images: 'lxd incus' },
  { name: 'challenges-databases', files: 'endurance/challenges-*', images: 'postgres openattic etcd patroni valkey' },
  { name: 'careless', files: 'endurance/careless' },
  // Each of these two runs alone: one compares the images of the whole engine, and the other keeps both processors
  // busy.
  { name: 'rounds', files: 'endurance/rounds', images: 'ovn lxd ovn-active-backup pacemaker' },
  { name: 'large-lab', files: 'endurance/large-lab', images: 'ovn' },
  { name: 'busy-machine', files: 'e2e/busy-machine', images: 'ovn microovn net' },
  { name: 'soak', files: 'e2e/soak', images: 'ovn etcd patroni net' },
  // The layout tests need no containers, but would add five minutes to every commit.
  { name: 'layout', files: 'e2e/layout-* e2e/shell-look', images: '' },
  { name: 'browser', files: 'e2e/*' },
  {
    name: 'backend',
    files: '*',
    // The images are built beforehand, because an exported deploy script cannot build its image.
    images: `ovn microovn ovn-active-backup pacemaker haproxy lxd incus incus-ovn uplink-host postgres openattic etcd
      patroni valkey`,
    packages: `${podman} ${keyring}`,
  },
];

/** Splits a white-space-separated list of a {@link Part}. @param {string} text */
export const wordsOf = (text = '') => text.split(/\s+/).filter((word) => word !== '');

/**
 * Lists all test files that use real containers, e.g. `test/engine/contract.test.ts`. In `test/e2e/` only `.spec.ts`
 * files count, since a `.test.ts` there tests a screen.
 * @param {string} root the project's top folder
 */
export function containerTests(root) {
  const filesIn = (folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map(
      (path) => `${folder}/${path.replaceAll(sep, '/')}`,
    );
  return ['test/engine', 'test/endurance', 'test/e2e']
    .flatMap(filesIn)
    .filter((path) => /^test\/((engine|endurance)\/.*\.test|e2e\/.*\.spec)\.ts$/.test(path))
    .toSorted();
}

/** Whether a test file matches the patterns of a part. @param {Part} part @param {string} path */
const isMatch = ({ files }, path) =>
  new RegExp(`^test/(${wordsOf(files).join('|').replaceAll('*', '.*')})\\.(test|spec)\\.ts$`).test(path);

/** Returns the part that runs a file of {@link containerTests}. @param {string} path @returns {Part} */
export const partOf = (path) => [everyCommit, ...parts].find((part) => isMatch(part, path));

/**
 * Lists the test files that match a part's patterns, including those that belong to an earlier part.
 * @param {Part} part
 * @param {string} root
 */
export const filesMatching = (part, root) => containerTests(root).filter((path) => isMatch(part, path));

/**
 * Lists the test files that belong to a part, because no earlier part matches them.
 * @param {Part} part
 * @param {string} root
 */
export const filesOf = (part, root) => filesMatching(part, root).filter((path) => partOf(path) === part);
