import { beforeAll, describe, expect, it } from 'vitest';
import { createRecipeStore } from '../../electron/backend/all-recipes.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { expectQuorateSucceeds } from '../endurance/place-suite.ts';
import { describeOnOtherEngine } from '../other-engines/describe-on.ts';
import { allImages } from '../other-engines/every-recipe.ts';
import { listAllowArguments } from './allow-needs.ts';
import { buildCli, inspectWithCli, quorate } from './quorate.ts';
import { getRowCommands, retryInNode } from './recipe-rows.ts';

/** Every replica's role and term. An election changes the term, even if the same member wins it. */
const listRoles = ({ databases }: LabView) =>
  databases.flatMap(({ id, replicas }) => replicas.map(({ node, role, term }) => `${id} ${node} ${role} ${term}`));

const variants = [
  ...[...createRecipeStore().keys()].map((recipe) => [recipe]),
  // The load balancer has an image and rights of its own.
  ['ovn-pacemaker', '--set', 'address=haproxy'],
];

function testEachRecipe(): void {
  it.for(variants)('causes no election or failover in %s', { timeout: 900_000 }, async (variant, context) => {
    const [recipe = ''] = variant;
    const lab = `elections-${process.pid}`;
    context.onTestFinished(async () => void (await quorate('destroy', lab, '--yes')));
    await expectQuorateSucceeds('deploy', ...variant, '--name', lab, ...listAllowArguments(recipe));
    await expectQuorateSucceeds('wait', lab, '--for', 'healthy');
    const rolesBefore = listRoles(await inspectWithCli(lab));
    expect(rolesBefore).not.toEqual([]);

    const { exitCode, stdout, stderr } = await quorate('snapshot', 'take', lab, 'one');
    expect(exitCode, stderr).toBe(0);
    const [pause] = /paused for .*/.exec(stdout + stderr) ?? [];
    expect(pause).not.toContain('could not be copied');
    await retryInNode(lab, 'node-1', getRowCommands(recipe).write('after'));
    await expectQuorateSucceeds('wait', lab, '--for', 'healthy');
    expect(listRoles(await inspectWithCli(lab)), pause).toEqual(rolesBefore);
  });
}

beforeAll(buildCli, 300_000);

describe("a snapshot on this machine's Docker", testEachRecipe);

await describeOnOtherEngine('docker', [...allImages, 'patroni', 'valkey'], testEachRecipe);
