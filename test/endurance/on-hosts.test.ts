import { afterAll, beforeAll } from 'vitest';
import { recipes } from '../../electron/products/index.ts';
import { IncusCluster } from '../engine/incus-cluster.ts';
import { buildCli, quorate } from '../engine/quorate.ts';
import { expectTutorialBasics } from '../engine/tutorial-basics.ts';
import { expectQuorateSucceeds, testLabsOnTarget } from './place-suite.ts';

const remote = `recipes-${process.pid}`;
let cluster: IncusCluster;

beforeAll(async () => {
  [cluster] = await Promise.all([IncusCluster.open('10.218.9'), buildCli()]);
  await expectQuorateSucceeds('remote', 'add', remote, await cluster.token('recipes'));
}, 240_000);
afterAll(async () => {
  await quorate('remote', 'remove', remote);
  await cluster.close();
});

// `test/engine/hosts.test.ts` has ovn-raft.
const others = [...recipes.keys(), 'etcd'].filter((recipe) => recipe !== 'ovn-raft');
testLabsOnTarget(`incus:${remote}`, [
  ...others.map((recipe) => ({ recipe, nodes: 2 })),
  { recipe: 'ovn-raft', nodes: 2, settings: ['namespaces=true'], more: expectTutorialBasics },
]);
