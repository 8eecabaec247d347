import { assertNever } from '../../../../shared/errors.ts';
import type { BackendClient } from '../../../../shared/rpc/client.ts';
import type { LabAction } from '../../../../shared/walkthrough/walkthrough.ts';
import { resolveTargetsViaBackend } from '../../../../shared/rpc/resolve-nodes.ts';
import { replaceWalkthroughLab } from './replace-lab.ts';
import { waitForRun } from '../../../lib/rpc/wait-for-run.ts';
import { listTargetNodes, type ResolvedTarget } from '../../../../shared/verdict/targets.ts';
import { listDirectionsBetween } from '../../../../shared/links/directions.ts';
import { omitKeys } from '../../../../shared/omit-keys.ts';

/** An action whose roles are resolved. If its `node` is a zone, `zoneNodes` lists the nodes of that zone. */
type ResolvedLabAction = LabAction & Pick<ResolvedTarget, 'zoneNodes'>;

/**
 * Performs a Quorate command of a walkthrough, such as `quorate kill`, through the backend's calls. Resolves when it is
 * done.
 * @param onRunStarted is called for each run, except those of drills and experiments, which have their own panels
 * @throws LabError as the command would
 */
export async function performWalkthroughAction(
  client: Pick<BackendClient, 'call' | 'subscribe'>,
  lab: string,
  action: ResolvedLabAction,
  signal: AbortSignal,
  onRunStarted?: (title: string, runId: string) => void,
): Promise<void> {
  const awaitRun = async ({ runId }: { readonly runId: string }) => {
    if (action.verb !== 'drill' && action.verb !== 'experiment') onRunStarted?.(`Changing ${lab}`, runId);
    await waitForRun(client, runId, signal);
  };
  switch (action.verb) {
    case 'node': {
      const { node: targetNode, action: nodeOperation } = action;
      const isForAllNodes = targetNode === null;
      // Stop the whole lab in one call, so that the guard knows that no node stays running.
      if (isForAllNodes && nodeOperation === 'stop') return client.call('lab.act', { lab, action: 'stop' });
      if (!isForAllNodes && action.zoneNodes !== undefined)
        return client.call('zone.act', { lab, zone: targetNode, nodes: [...action.zoneNodes], action: nodeOperation });
      const nodes = isForAllNodes ? await listNodeNames(client, lab) : [targetNode];
      await Promise.all(nodes.map((node) => client.call('node.act', { lab, node, action: nodeOperation })));
      return;
    }
    case 'disk': {
      const { node: targetNode } = action;
      const isForAllNodes = targetNode === null;
      const nodes = isForAllNodes ? await listNodeNames(client, lab) : (action.zoneNodes ?? [targetNode]);
      return awaitRun(
        await client.call('disk.break', { lab, nodes: [...nodes], fault: action.fault, force: action.force }),
      );
    }
    case 'form':
      return awaitRun(await client.call('lab.finish', { lab, form: true }));
    case 'add-member':
      return awaitRun(
        await client.call('member.add', { lab, ...(action.zone === undefined ? {} : { zone: action.zone }) }),
      );
    case 'remove-member':
      return awaitRun(await client.call('member.remove', { lab, node: action.node, force: action.force }));
    case 'replace-member':
      return awaitRun(await client.call('member.replace', { lab, node: action.node, force: action.force }));
    case 'do': {
      const { id, node, settings } = action;
      return awaitRun(
        await client.call('lab.action', { lab, action: id, settings, ...(node === null ? {} : { node }) }),
      );
    }
    case 'deploy':
      return replaceWalkthroughLab(client, lab, action.needs, signal, onRunStarted);
    case 'capture':
      return client.call('capture.start', { lab, ...action.request }, signal);
    case 'drill': {
      const { asked: drillOptions } = action;
      return awaitRun(await client.call('lab.drill', { lab, ...drillOptions }));
    }
    case 'link':
      return void (await client.call('links.set', { lab, links: [...action.links], seconds: action.seconds }, signal));
    case 'partition': {
      const { partition, network, seconds } = action;
      return void (await client.call('links.partition', { lab, partition, network, seconds }, signal));
    }
    case 'heal':
      return void (await client.call('links.heal', { lab }, signal));
    case 'experiment':
      return awaitRun(await client.call('lab.experiment', { lab, source: action.source, force: false }));
    default:
      assertNever(action);
  }
}

/**
 * Returns the action with zones, and roles such as `leader`, resolved to their present nodes. Drills and partitions are
 * left unchanged, because they resolve roles themselves in the database that they target.
 * @param onRoleResolved receives a sentence that says which node a role stands for
 * @throws LabError as the command would
 */
export async function resolveActionRoles(
  client: Pick<BackendClient, 'call'>,
  lab: string,
  action: LabAction,
  onRoleResolved: (sentence: string) => void,
  signal: AbortSignal,
): Promise<ResolvedLabAction> {
  const resolve = (...words: string[]) => resolveTargetsViaBackend(client, { lab, words }, onRoleResolved, signal);
  if (action.verb === 'capture') {
    const nodes = (await resolve(...action.request.nodes)).flatMap(listTargetNodes);
    return { ...action, request: { ...action.request, nodes } };
  }
  if (action.verb === 'link') {
    const [link, reverseLink] = action.links;
    if (link === undefined) return action;
    const [from = [], to = []] = (await resolve(link.from, link.to)).map(listTargetNodes);
    const directions = listDirectionsBetween(from, to, /* isOneWay */ reverseLink === undefined);
    return { ...action, links: directions.map((direction) => ({ ...link, ...direction })) };
  }
  if (!('node' in action) || action.node === null) return action;
  const [target] = await resolve(action.node);
  return target === undefined ? action : { ...action, ...omitKeys(target, 'explanation') };
}

async function listNodeNames(client: Pick<BackendClient, 'call'>, lab: string): Promise<readonly string[]> {
  const { nodes } = await client.call('lab.inspect', { lab });
  return nodes.map(({ name }) => name);
}
