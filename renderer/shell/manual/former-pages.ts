/**
 * The former pages of the manual, which have been merged into other pages. Users may still know them, so the command
 * palette finds each one's new heading by its old file name and title.
 */
export const formerPages: readonly (readonly [oldFile: string, oldTitle: string, newHeading: string])[] = [
  ['app.md', 'A tour of the screen', 'app.md#the-app'],
  ['architecture.md', 'Architecture', 'contributing/architecture.md#architecture'],
  ['benchmarks.md', 'Benchmarks', 'reference/benchmarks.md#benchmarks'],
  ['capture.md', 'Packet capture', 'faults.md#capture-packets'],
  ['daily-work.md', 'Your own tools and tests', 'labs.md#connect-a-client'],
  ['data-safety.md', 'Actions and your data', 'headline.md#your-data'],
  ['desktop.md', 'The desktop app', 'app.md#the-desktop-app'],
  ['drills.md', 'Drills', 'trials.md#drills'],
  ['etcd-patroni-valkey.md', 'etcd, Patroni and Valkey', 'databases.md#patroni'],
  ['evidence.md', 'Evidence', 'app.md#evidence'],
  ['experiments.md', 'Experiments', 'trials.md#experiments'],
  ['hosts.md', 'Labs on many machines', 'engines.md#incus-clusters'],
  ['incidents.md', 'Incidents', 'app.md#the-incident'],
  ['lab-files.md', 'Lab files', 'labs.md#lab-files'],
  ['links-and-packets.md', 'Links and packets', 'faults.md#partitions'],
  ['logs.md', 'Logs', 'app.md#recorder-logs-and-command-history'],
  ['network-faults.md', 'Network faults', 'faults.md#partitions'],
  ['networks.md', 'OVN networks', 'ovn.md#logical-networks'],
  ['nodes.md', 'Working in a node', 'real-machine.md#working-in-a-node'],
  ['ovn-checks.md', 'What Quorate checks in OVN', 'ovn.md#ovn'],
  ['ovn-raft.md', 'MicroOVN and OVN on Raft', 'ovn.md#microovn'],
  ['ovn-without-raft.md', 'OVN without Raft', 'ovn.md#active-backup'],
  ['postgres.md', 'PostgreSQL', 'databases.md#postgresql'],
  ['prove.md', 'Prove the headline', 'trials.md#proofs'],
  ['recipe-test.md', 'Test a recipe', 'own-recipes.md#7-test-it'],
  ['recipe-trust.md', 'Recipes of other people', 'what-runs.md#recipes-of-other-people'],
  ['snapshots.md', 'Snapshots', 'labs.md#snapshots'],
  ['tested-and-measured.md', 'Tested and measured', 'tested-and-measured.md#what-is-tested'],
  ['tested-on.md', 'Tested on', 'tested-and-measured.md#what-is-tested'],
  ['verdict.md', 'The headline', 'headline.md#what-the-headline-says'],
  ['virtual-machines.md', 'Virtual machines', 'engines.md#virtual-machines'],
  ['walkthroughs.md', 'Walkthroughs', 'app.md#walkthroughs'],
  ['what-is-real.md', 'What is real', 'real-machine.md#what-is-real'],
  ['zones.md', 'Zones', 'faults.md#zones'],
];

/** Lists the former file names and titles of a heading, as search keywords for the palette. */
export const listFormerPageNames = (path: string, anchor: string): readonly string[] =>
  formerPages.flatMap(([oldFile, oldTitle, newHeading]) =>
    `docs/${newHeading}` === `${path}#${anchor}` ? [`docs/${oldFile}`, oldTitle] : [],
  );
