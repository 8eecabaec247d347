import { recoverQuorumId, type RecipeInfo } from '../../../shared/model/recipe.ts';
import type { Parameter } from '../../../shared/model/request.ts';
import { observeWith } from '../../core/observers/life-cycle.ts';
import { formParameter } from '../../core/recipes/by-hand.ts';
import { defineRecipe } from '../../core/recipes/define-recipe.ts';
import { combineConfigs, combineParts } from '../../core/recipes/recipe-part.ts';
import { buildRaftFounderProbe } from '../ovn/raft/deploy.ts';
import { planCloudDeploy } from './deploy.ts';
import { cloudDrillWorkloads } from './drill-workloads.ts';
import { ovnNetworks } from '../ovn/info.ts';
import { uplinkHostImage } from './nodes.ts';
import { watchCloud } from './observe/observe-cloud.ts';
import { cloudWarnings } from './observe/warning-codes.ts';
import { incusDatabase, incusPart, ovnPart } from './parts.ts';
import { cloudRecoveryAction } from './recover.ts';
import { planCloudAddition, planCloudRemoval } from './resize.ts';
import { cloudTroubles } from './troubles/troubles.ts';
import { uplink } from './uplink.ts';

const [{ recipe: incus }, { recipe: ovn }] = [incusPart, ovnPart];

const pickParameter = ({ parameters }: RecipeInfo, key: string): readonly Parameter[] =>
  parameters.filter((parameter) => parameter.key === key);

const info: Omit<RecipeInfo, 'actions'> = {
  kind: 'incus-ovn',
  title: 'Incus on OVN',
  purpose: 'Incus runs containers on many hosts, and OVN connects them.',
  summary: 'A small cloud: instances on an OVN network, with a gateway that fails over.',
  defaultNodes: 3,
  memoryMiB: 512,
  databases: [...incus.info.databases.map((database) => ({ ...database, ...incusDatabase })), ...ovn.info.databases],
  warnings: { ...incus.info.warnings, ...ovn.info.warnings, ...cloudWarnings },
  parameters: [
    {
      key: 'network',
      title: 'Create the OVN network',
      help: 'Creates the uplink and the network default. Turn this off to create them yourself; there are no demo instances then.',
      type: 'boolean',
      default: true,
    },
    {
      key: 'demo',
      title: 'Demo instances',
      help: 'Launches the instances c1 to c3, on different nodes as far as there are any.',
      type: 'boolean',
      default: true,
    },
    ...pickParameter(ovn.info, 'electionTimer'),
    ...pickParameter(incus.info, 'offlineThreshold'),
    formParameter,
  ],
  console: [
    'incus list',
    'incus cluster list',
    'incus network info default',
    `incus exec c1 -- ping -c 3 ${uplink.host.address}`,
    'ovn-nbctl show',
    'ovn-sbctl show',
    'ovs-vsctl show',
  ],
  auxiliaryConsole: { [uplink.hostRole]: ['ip address show provider', 'tcpdump -ni provider', 'ip neighbour'] },
  connections: [incus, ovn].flatMap(({ info: { connections = [] } }) => connections),
  privileges: [
    ...ovn.info.privileges.filter((privilege) => privilege.with === undefined),
    {
      text: 'SYS_ADMIN, loop devices, writable /proc/sys/net, no seccomp filter and no AppArmor profile: run instances inside the nodes',
      overHost: true,
      need: 'containers',
    },
  ],
  canResize: true,
  hasNetwork: true,
};

/** What connects Incus to OVN, and OVN to the uplink. */
const reservedParameters = ['network.ovn.*', 'network.ovs.*', 'external_ids:ovn-bridge-mappings'].map((pattern) => ({
  pattern,
  setting: null,
}));

/** The recipe `incus-ovn`: the recipes `incus` and `ovn-raft` on the same nodes, with an uplink and instances. */
export const incusOvn = defineRecipe({
  ...combineParts([incusPart, ovnPart]),
  info,
  config: combineConfigs([incusPart, ovnPart], reservedParameters),
  image: 'incus-ovn',
  auxiliaryImages: [uplinkHostImage],
  needToAllow: 'containers',
  networks: () => ovnNetworks,
  planDeploy: planCloudDeploy,
  planAddMember: planCloudAddition,
  planRemoveMember: planCloudRemoval,
  buildFounderProbe: buildRaftFounderProbe,
  actions: [
    ...incusPart.listActions([recoverQuorumId, 'upgrade']),
    ...ovnPart.listActions([recoverQuorumId, 'upgrade', 'add-workload', 'renew-certificate']),
    cloudRecoveryAction,
  ],
  ...(incus.canary && { canary: { ...incus.canary, workloads: cloudDrillWorkloads } }),
  disk: {
    ...incus.disk,
    // No fault can be injected into dqlite, and a disk that only fails for OVN would be no disk of a node.
    parts: [incus, ovn].flatMap(({ disk }) => disk?.parts.map(({ folders, user }) => ({ folders, user })) ?? []),
    planWipeGuard: (lab, consent) => incus.disk?.planWipeGuard?.(incusPart.narrow(lab), consent) ?? [],
  },
  troubles: cloudTroubles,
  observe: observeWith(watchCloud, { probesPeers: true }),
  storesZones: true,
});
