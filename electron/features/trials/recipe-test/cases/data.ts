import { LabError } from '../../../../../shared/errors.ts';
import { linkLimits } from '../../../../../shared/model/link.ts';
import { tallyOf } from '../../../../../shared/verdict/quorum.ts';
import { allEnded } from '../../../../lib/all-ended.ts';
import {
  effectOf,
  mainDatabase,
  type FileAction,
  type RecipeFile,
} from '../../../../core/recipe-folders/format/recipe-file.ts';
import { checkOf, type FolderCase, type FolderTrying } from '../case.ts';
import { shapeOf, type Shape } from '../../scripted/shape.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { writtenLab } from '../writing/faults.ts';
import { writeDuring } from '../../scripted/writes.ts';
import { holdCases } from './hold.ts';

/**
 * Milliseconds after which a stalled follower gets its link back, so that a step which waits for it can end. A primary
 * that hands over can wait for it, too, and only loses writes when it gives up: PostgreSQL does after a minute
 * (`wal_sender_timeout`).
 */
const longestStall = { majority: 20_000, primary: 90_000 } as const;

/** A change that must keep all acknowledged writes, or be refused. */
interface Attempt {
  readonly what: string;
  /** @throws LabError of the run */
  run(): Promise<unknown>;
  /** The recipe says that it erases data on purpose. */
  readonly mayLose?: boolean;
}

/** Each action and removal, while one follower lacks acknowledged writes. */
export function dataCases(recipe: RecipeFile): readonly FolderCase[] {
  if (recipe.nodes.default === 1) return [];
  const { words, leaderless, promotedBy } = mainDatabase(recipe);
  const stalled = `while one ${words.follower} is stalled`;
  const actions = recipe.actions.map((action): FolderCase => ({
    id: `data/do-${action.id}`,
    title: `Do ${action.id} ${stalled}`,
    run: (trying) => tryAction(trying, action),
  }));
  const canRemove = recipe.join.length > 0 && recipe.nodes.max > recipe.nodes.min;
  const removals = (leaderless ? (['follower'] as const) : (['leader', 'follower'] as const)).map(
    (role): FolderCase => ({
      id: `data/remove-${role}`,
      title: role === 'leader' ? `Remove the ${words.leader} ${stalled}` : `Remove a ${words.follower} that is stalled`,
      run: (trying) => tryRemoval(trying, role),
    }),
  );
  const failover = { id: 'data/failover', title: `Kill the ${words.leader} ${stalled}`, run: tryFailover };
  return [
    ...holdCases(recipe),
    ...actions,
    ...(canRemove ? removals : []),
    ...(promotedBy?.choosesNewest === true ? [failover] : []),
  ];
}

async function tryAction(trying: FolderTrying, action: FileAction): Promise<void> {
  const { recipe, bench } = trying;
  const shape = shapeOf(recipe);
  const effect = effectOf(recipe, action);
  const attemptOn = ({ lab }: CanaryClient, node: string): Attempt => {
    const on = action.on === 'node' ? { node } : {};
    return {
      what: `do ${action.id}${action.on === 'node' ? ` on ${node}` : ''}`,
      run: () =>
        lab.perform((backend) => backend.call('lab.action', { lab: lab.name, action: action.id, settings: {}, ...on })),
      mayLose: action.loses !== null && (effect === 'none' || effect === 'unknown'),
    };
  };
  const stall = await stalledLab(trying, shape);
  if (stall === null) return;
  const wasRefused = await tryChange(trying, stall, attemptOn(stall.client, stall.node));
  if (!wasRefused) return bench.discard();
  // The guard has kept its steps from running, so they have not shown yet that they keep the writes which arrive
  // meanwhile.
  const client = await writtenLab(trying, shape);
  const node = client.roles.pick('follower');
  if (!(await tryChange(trying, { client, node, written: [], isStalled: false }, attemptOn(client, node))))
    await bench.discard();
}

async function tryRemoval(trying: FolderTrying, role: 'leader' | 'follower'): Promise<void> {
  const { recipe, bench } = trying;
  const stall = await stalledLab(trying, shapeOf(recipe, Math.max(recipe.nodes.default, recipe.nodes.min + 1)));
  if (stall === null) return;
  const { lab, roles } = stall.client;
  const node = role === 'leader' ? roles.pick('leader') : stall.node;
  const run = () => lab.perform((backend) => backend.call('member.remove', { lab: lab.name, node, force: false }));
  if (!(await tryChange(trying, stall, { what: `remove ${roles.named(node)}`, run }))) await bench.discard();
}

/** Tests the claim `choosesNewest`. */
async function tryFailover(trying: FolderTrying): Promise<void> {
  const { recipe, bench, report, note } = trying;
  const stall = await stalledLab(trying, shapeOf(recipe));
  if (stall === null) return;
  const { client, node, written } = stall;
  const { lab, roles } = client;
  const leader = roles.pick('leader');
  const others = lab.usable.filter((one) => one !== node && one !== leader);
  const isCopied = async () => (await client.having(written.at(-1) ?? 0, others)).length > 0;
  const what = `kill ${roles.named(leader)} while ${node} is stalled`;
  if (!(await lab.until(client.timeout, isCopied)))
    report({
      what,
      claimed: 'the newest copy is promoted',
      happened: 'no other follower has the writes',
      result: 'skipped',
    });
  else {
    note(what);
    await lab.act('kill', [leader]);
    const wrong = (await client.write()) === null ? 'no write works' : await whyNotKept(client, written);
    report(checkOf(what, 'the newest copy is promoted', wrong, client.lastFailure));
  }
  await bench.discard();
}

interface Stall {
  readonly client: CanaryClient;
  /** The follower. */
  readonly node: string;
  /** The writes that were acknowledged since it is stalled. */
  readonly written: readonly number[];
  readonly isStalled: boolean;
}

/**
 * A lab with writes that one follower lacks. Its link is delayed and not cut, so that Quorate has to learn it from the
 * recipe's scripts.
 * @returns null if the engine has no faults of links
 * @throws LabError 'command/failed' if no write is acknowledged
 */
async function stalledLab(trying: FolderTrying, shape: Shape): Promise<Stall | null> {
  const client = await writtenLab(trying, shape);
  const { lab, roles } = client;
  const node = roles.pick('follower');
  const others = lab.usable.filter((one) => one !== node);
  const port = mainDatabase(trying.recipe).ports?.peers;
  const fault = { delayMs: linkLimits.delayMs, loss: 0, ...(port === undefined ? {} : { port }) };
  const links = (roles.leader === null ? others : [roles.leader]).map((from) => ({ ...fault, from, to: node }));
  trying.note(`stalling ${node}`);
  try {
    await lab.setLinks({ links: links });
  } catch (error) {
    if (!(error instanceof LabError) || !['input/invalid', 'engine/refused'].includes(error.code)) throw error;
    trying.report({
      what: `stall ${node}`,
      claimed: 'its link is delayed',
      happened: error.message,
      result: 'warning',
    });
    return null;
  }
  const n = await client.write(others);
  if (n !== null) return { client, node, written: [n], isStalled: true };
  throw new LabError('command/failed', `No write is acknowledged while ${node} is stalled.`, {
    detail: client.lastFailure.join('\n'),
  });
}

/**
 * Makes a change while the other nodes write, ends the stall, and reads back.
 * @returns whether Quorate has refused it
 */
async function tryChange(
  trying: FolderTrying,
  { client, node, written, isStalled }: Stall,
  attempt: Attempt,
): Promise<boolean> {
  const { lab } = client;
  const what = `${attempt.what}${isStalled ? ` while ${node} is stalled` : ''}`;
  trying.note(what);
  const ended: { failure?: LabError; isOver?: true } = {};
  const change = async () => {
    try {
      await attempt.run();
    } catch (error) {
      // An action need not succeed on a node that was chosen blindly.
      if (!(error instanceof LabError) || !/^(?:input|command|step|source)\//.test(error.code)) throw error;
      ended.failure = error;
    } finally {
      ended.isOver = true;
    }
  };
  const heal = async () => {
    await lab.until(longestStall[mainDatabase(trying.recipe).kind] * lab.factor, () => ended.isOver === true);
    await lab.repair();
  };
  const meanwhile = await writeDuring(client, node, async () => void (await allEnded([change(), heal()])));
  await lab.until(client.timeout, () => lab.isSteady);
  const wrong = await whyNotKept(client, [...client.rows, ...written, ...meanwhile]);
  const wasRefused = ended.failure?.code.startsWith('input/') === true;
  const how = wasRefused ? 'refused' : ended.failure === undefined ? 'done' : 'it fails';
  const details = [ended.failure?.message ?? [], client.lastFailure].flat();
  const check = checkOf(what, 'no acknowledged write is lost', wrong, details);
  if (wrong === null) trying.report({ ...check, happened: `${how}; all writes are kept` });
  else trying.report(attempt.mayLose === true ? { ...check, result: 'warning' } : check);
  return wasRefused;
}

/** In a split, a write is kept as long as any side has it. */
async function whyNotKept(client: CanaryClient, acknowledged: readonly number[]): Promise<string | null> {
  const { state, leaders } = tallyOf(client.roles.database);
  if (state !== 'split') return client.whyNotListed(acknowledged);
  let lost = 0;
  for (const n of acknowledged) if ((await client.having(n, leaders)).length === 0) lost++;
  return lost === 0 ? null : `it has lost ${lost} of ${acknowledged.length} acknowledged writes`;
}
