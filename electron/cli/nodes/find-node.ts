import { LabError } from '../../../shared/errors.ts';
import { isNumberedNodeName } from '../../../shared/model/role-words.ts';
import { resolveTargetsViaBackend } from '../../../shared/rpc/resolve-nodes.ts';
import { findSecondPrimaryRisk } from '../../../shared/verdict/second-primary.ts';
import { describeStaleServers, listStaleServers } from '../../../shared/verdict/stale-membership.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import { requireLabNodes, requireRunningNode } from '../../engines/nodes/running-node.ts';
import { requireEngine, printNote, type CliContext, type EngineCliContext } from '../cli.ts';
import { listTargetNodes, requireSingleNode, type ResolvedTarget } from '../../../shared/verdict/targets.ts';

/** Which nodes a command can name. */
interface TargetOptions {
  /** Whether that includes client nodes. */
  readonly acceptsClients?: true;
}

/**
 * Resolves arguments that are nodes, zones, or roles such as `leader`. Prints to stderr which nodes each role and zone
 * resolved to.
 * @throws LabError 'input/*' | 'engine/*'
 */
export async function resolveTargetArguments(
  cli: CliContext,
  lab: string,
  args: readonly string[],
  options: TargetOptions = {},
): Promise<readonly ResolvedTarget[]> {
  if (!args.every(isNumberedNodeName)) await requireEngine(cli);
  return resolveTargetsViaBackend(
    cli.client,
    { lab, words: [...args], ...options },
    (sentence) => printNote(cli, sentence),
    cli.signal,
  );
}

/** Like {@link resolveTargetArguments}, and returns the name of each selected node once. */
export async function resolveNodeArguments(
  cli: CliContext,
  lab: string,
  args: readonly string[],
  options?: TargetOptions,
): Promise<readonly string[]> {
  return [...new Set((await resolveTargetArguments(cli, lab, args, options)).flatMap(listTargetNodes))];
}

/** Resolves one node argument, a name or a role, to a node name. Returns undefined if the argument is missing. */
export async function resolveNodeArgument<Arg extends string | undefined>(
  cli: CliContext,
  lab: string,
  nodeArg: Arg,
  options?: TargetOptions,
): Promise<string | Arg> {
  if (nodeArg === undefined) return nodeArg;
  const [nodeName] = (await resolveTargetArguments(cli, lab, [nodeArg], options)).map(requireSingleNode);
  return nodeName ?? nodeArg;
}

/**
 * Resolves a node argument to a running node, for commands that normally need no backend because they only talk to the
 * engine. A backend is started only if the argument is a role, or the node is not running.
 * @throws LabError 'input/*' | 'node/not-running' | 'engine/*'
 */
export async function resolveRunningNode(
  { engine, withBackend }: Pick<CliContext, 'engine'> & Pick<EngineCliContext, 'withBackend'>,
  lab: string,
  nodeArg: string,
): Promise<FoundNode> {
  const isName =
    isNumberedNodeName(nodeArg) || (await requireLabNodes(engine, lab)).some(({ node }) => node === nodeArg);
  const nodeName = isName ? nodeArg : await withBackend((cli) => resolveNodeArgument(cli, lab, nodeArg));
  return requireRunningNode(engine, lab, nodeName).catch(async (error: unknown) => {
    if (!(error instanceof LabError) || error.code !== 'node/not-running') throw error;
    throw await withBackend((cli) => withSafeAdvice(cli, error, lab, nodeName));
  });
}

/**
 * Replaces the advice to start or resume a node if that would create a second primary or cluster, or if the lab cannot
 * be inspected to rule that out. Otherwise returns the error as it is.
 */
async function withSafeAdvice(cli: CliContext, error: LabError, lab: string, node: string): Promise<LabError> {
  const view = await requireEngine(cli)
    .then(() => cli.client.call('lab.inspect', { lab, usage: false, evidence: false }, cli.signal))
    .catch((thrown: unknown) => {
      if (thrown instanceof LabError && thrown.code !== 'cancelled') return null;
      throw thrown;
    });
  // `start` also stands for resuming a paused node.
  const risk = view === null ? undefined : findSecondPrimaryRisk(view, 'start', [node], []);
  const staleServer = view === null ? undefined : listStaleServers(view).find((server) => server.node === node);
  if (risk === null && staleServer === undefined) return error;
  const caution = staleServer === undefined ? risk?.caution : `${describeStaleServers([staleServer])}.`;
  return new LabError(error.code, [error.message, caution ?? []].flat().join(' '), {
    fix: `Use another node, or see the repairs: \`quorate inspect ${lab}\``,
    cause: error,
  });
}
