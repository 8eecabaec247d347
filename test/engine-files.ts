/**
 * The files of `test/engine/`, and the seconds that each takes in `npm test`, beside another one on two cores: its output has them. The
 * sample of `npm test` is chosen by these. They run in this order: the longest first, but one lab of Pacemaker after another, since each keeps a
 * processor busy.
 */
export const engineFiles = {
  'recipe-ovn-pacemaker': 250,
  'vm-lab': 110,
  'lxd-flows': 190,
  'cli-lab': 150,
  contract: 140,
  'recipe-microovn': 110,
  'recipe-ovn-pacemaker-two': 260,
  'recipe-ovn-balancer': 260,
  'labs-apart': 150,
  'incus-flows': 105,
  'recipe-lxd': 80,
  install: 90,
  'recipe-ovn-raft': 75,
  'microovn-membership': 50,
  engines: 65,
  'incus-contract': 120,
  hosts: 80,
  'lxd-upgrade-away': 65,
  'openattic-database': 75,
  'postgres-roles': 65,
  'observe-lxd-failures': 60,
  'lxd-upgrade-flow': 55,
  'recipe-incus': 55,
  script: 55,
  'lxd-instances': 55,
  drill: 55,
  'cli-input': 100,
  'lxd-privileges': 45,
  'lxd-preseed': 40,
  'recipe-ovn-active-backup-drills': 35,
  'recipe-ovn-active-backup-life': 35,
  'observe-lxd': 30,
  'microovn-cli': 25,
  'cli-flows': 30,
  walkthrough: 30,
  observe: 25,
  'recipe-ovn-active-backup': 20,
  'recipe-openattic': 30,
  'recipe-postgres': 20,
  'lxd-upgrade': 20,
  'remote-engines': 15,
  'recipe-ovn-active-backup-sync': 15,
  'terminal-flow': 15,
  'cli-cancel': 10,
  'terminal-ends': 10,
  terminals: 10,
  import: 5,
  'cli-serve': 5,
} as const satisfies Readonly<Record<string, number>>;

export type EngineFile = keyof typeof engineFiles;

/** Each sample has them: with one of {@link pacemakerFiles} they form every recipe, also as virtual machines and on an Incus cluster, and install Quorate in every way. */
export const always: readonly EngineFile[] = [
  'vm-lab',
  'hosts',
  'recipe-microovn',
  'recipe-ovn-active-backup',
  'recipe-lxd',
  'recipe-ovn-raft',
  'recipe-incus',
  'install',
  'recipe-postgres',
  'recipe-openattic',
];

/** A sample has one of these, since a cluster of Pacemaker takes minutes. */
export const pacemakerFiles = [
  'recipe-ovn-pacemaker',
  'recipe-ovn-pacemaker-two',
  'recipe-ovn-balancer',
] as const satisfies readonly EngineFile[];
