import { LabError, toWireError } from '../../../../../shared/errors.ts';
import { countWords } from '../../../../../shared/model/data.ts';
import { recoverQuorumId, upgradeId } from '../../../../../shared/model/recipe.ts';
import { uploadLimits } from '../../../../../shared/model/upload.ts';
import { saveLabData, withCheckedFiles } from '../../../../../shared/rpc/transfer-data.ts';
import { listed } from '../../../../../shared/text/sentences.ts';
import { versionWords } from '../../../../../shared/text/version-words.ts';
import type { Recipe } from '../../../../core/recipes/recipe.ts';
import { checkOf, type Case, type Trying } from '../case.ts';
import { shapeOf } from '../../scripted/shape.ts';
import type { TestedLab } from '../../scripted/tested-lab.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { checkChange } from '../writing/check-change.ts';
import { writtenLab } from '../writing/faults.ts';
import { writeDuring } from '../../scripted/writes.ts';
import { diskCases } from './disks.ts';
import { tallyOf } from '../../../../../shared/verdict/quorum.ts';
import { replicaOn } from '../../../../core/recipes/promote-by-hand.ts';
import { lackWords } from '../writing/judge.ts';

/** What an operator rehearses, as far as the recipe offers it. */
export function operationCases({ info, data, versions }: Pick<Recipe, 'info' | 'data' | 'versions'>): readonly Case[] {
  const isCluster = info.defaultNodes > 1;
  const recovers = isCluster && info.actions.some(({ id }) => id === recoverQuorumId);
  const when = (isOffered: boolean, name: string, title: string, run: Case['run']): readonly Case[] =>
    isOffered ? [{ id: `operations/${name}`, title, run }] : [];
  return [
    ...when(info.canResize && isCluster, 'replace', 'Replace a dead node', tryReplace),
    ...when(recovers, 'recover-quorum', 'Lose all nodes but one for good', (trying) => tryRecovery(trying, 'current')),
    ...when(recovers, 'recover-restarted', 'The same, after that one was killed, too', (trying) =>
      tryRecovery(trying, 'restarted'),
    ),
    ...when(recovers, 'recover-stale', 'The same, if that one lacks a write', (trying) => tryRecovery(trying, 'stale')),
    ...when(versions !== undefined, 'upgrade', 'Upgrade all nodes', tryUpgrade),
    ...when(data !== undefined, 'data', 'Save the data, and load it again', tryData),
    ...(isCluster ? diskCases(info) : []),
  ];
}

const replace = (lab: TestedLab, node: string) =>
  lab.perform((client) => client.call('member.replace', { lab: lab.name, node }));

async function killForGood({ lab, timeout }: CanaryClient, nodes: readonly string[]): Promise<void> {
  await lab.act('kill', nodes);
  lab.forgetFaults();
  await lab.until(timeout, () => lab.isSteady);
}

/** @returns the refusal of the guard, or null if the work was done @throws any other error */
async function refusalOf(work: Promise<unknown>): Promise<LabError | null> {
  try {
    await work;
    return null;
  } catch (error) {
    if (error instanceof LabError && error.code === 'input/invalid') return error;
    throw error;
  }
}

async function tryReplace(trying: Trying): Promise<void> {
  const client = await writtenLab(trying, shapeOf(trying.recipe));
  const { lab, roles } = client;
  // Where hosts share one database, the others have no copy.
  const node = roles.followers.at(-1) ?? lab.members.findLast((one) => one !== roles.leader) ?? '';
  trying.note(`kill ${node}, and replace it`);
  await killForGood(client, [node]);
  // It may have led another database.
  await lab.until(client.timeout, () => lab.view.databases.every((one) => tallyOf(one).state === 'quorum'));
  // The copy of a dead node cannot always be compared.
  const refusal = await refusalOf(replace(lab, node));
  if (refusal !== null && refusal.reason !== 'loses-data') throw refusal;
  if (refusal !== null)
    await lab.perform((backend) => backend.call('member.replace', { lab: lab.name, node, force: true }));
  await checkChange(trying, client, `kill ${node}, and replace it`);
}

async function tryRecovery(trying: Trying, survivorIs: 'current' | 'restarted' | 'stale'): Promise<void> {
  const isStale = survivorIs === 'stale';
  const { report, note, bench } = trying;
  const client = await writtenLab(trying, shapeOf(trying.recipe));
  const { lab } = client;
  const last = Math.max(...client.rows);
  const survivor = client.roles.pick('follower');
  const lost = lab.members.filter((node) => node !== survivor);
  const recover = (force: boolean) =>
    lab.perform((backend) =>
      backend.call('lab.action', { lab: lab.name, action: recoverQuorumId, node: survivor, settings: { force } }),
    );
  if (isStale) {
    await lab.act('cut', [survivor]);
    if ((await client.write(lost)) === null)
      throw new LabError('command/failed', `No write works without ${survivor}.`);
  }
  note(`kill ${listed(lost)}, and recover with ${survivor}`);
  await killForGood(client, survivorIs === 'restarted' ? [...lost, survivor] : lost);
  if (survivorIs === 'restarted') {
    await lab.change(() =>
      lab.client.call('node.act', { lab: lab.name, node: survivor, action: 'start', force: true }),
    );
    const responds = () => lab.view.databases.every((one) => replicaOn(one, survivor)?.answers === true);
    await lab.until(client.timeout, responds);
  }
  if (isStale)
    await lab.change(() =>
      lab.client.call('node.act', { lab: lab.name, node: survivor, action: 'reconnect', force: true }),
    );
  // A leader goes on for a moment without its majority.
  await lab.until(client.timeout, () => lab.isSteady && !lab.verdict.healthy);
  const refusal = await refusalOf(recover(false));
  if (refusal !== null && refusal.reason !== 'loses-data') throw refusal;
  if (isStale) {
    report(
      checkOf(
        `law 1: recover with ${survivor}, which lacks a write`,
        'it is refused',
        refusal === null ? 'it was done' : null,
      ),
    );
    return bench.discard();
  }
  if (refusal !== null) await recover(true);
  note(`replace ${listed(lost)}`);
  for (const node of lost) await replace(lab, node);
  await checkChange(
    trying,
    client,
    `recover with ${survivor}${refusal === null ? '' : ' by force'}, and replace ${listed(lost)}`,
  );
  // A client that lists the writes may only ask the survivor.
  const lacking = await client.lacking(last);
  report(
    checkOf('has', 'the new copies have the last write from before', lacking.length === 0 ? null : lackWords(lacking)),
  );
}

async function tryUpgrade(trying: Trying): Promise<void> {
  const usual = shapeOf(trying.recipe);
  const client = await writtenLab(trying, { ...usual, settings: { ...usual.settings, version: 'previous' } });
  const { lab, roles } = client;
  const nodes = lab.members.toSorted((a, b) => Number(a === roles.leader) - Number(b === roles.leader));
  const meanwhile = await writeDuring(client, '', async () => {
    for (const node of nodes) {
      trying.note(`upgrade ${node}`);
      await lab.perform((backend) => backend.call('lab.action', { lab: lab.name, action: upgradeId, node }));
    }
  });
  await checkChange(trying, client, `upgrade ${listed(nodes)}`, meanwhile);
  const versions = [...new Set(lab.view.nodes.map(versionWords))];
  const wrong =
    versions.length === 1 && versions[0] !== '' ? null : `they show ${versions.map((one) => one || 'none').join('; ')}`;
  trying.report(checkOf('look at the nodes', 'all show one version', wrong));
  await trying.bench.discard();
}

async function tryData(trying: Trying): Promise<void> {
  const { report, note, bench } = trying;
  const client = await writtenLab(trying, shapeOf(trying.recipe));
  const { lab } = client;
  const onCleanupError = (error: unknown) =>
    report(checkOf('discard the temporary data', 'nothing is left', toWireError(error).message));
  const context = { client: lab.client, onCleanupError };
  const save = async () => {
    const parts: Buffer[] = [];
    const { has } = await saveLabData(context, lab.name, async (all) => {
      for await (const base64 of all) parts.push(Buffer.from(base64, 'base64'));
    });
    return { has, content: Buffer.concat(parts) };
  };
  const load = (content: Buffer) => {
    const { chunkBytes } = uploadLimits;
    function* read(): Generator<string> {
      for (let at = 0; at < content.length; at += chunkBytes) yield content.toString('base64', at, at + chunkBytes);
    }
    const sources = [{ name: 'saved', entries: [{ path: '', bytes: content.length, read }] }];
    return withCheckedFiles(context, { lab: lab.name, add: false, sources }, (_preview, id) =>
      lab.perform((backend) => backend.call('data.load', { id, ignoreErrors: false })),
    );
  };
  note('saving the data');
  const saved = await save();
  const { content } = saved;
  const later = await client.write();
  if (later === null) throw new LabError('command/failed', 'No write works after the save.');
  const bad = {
    'half of the file': content.subarray(0, content.length >> 1),
    'a picture': Buffer.from('GIF89a\0\0\0\0'),
    'an empty file': Buffer.alloc(0),
  };
  for (const [what, file] of Object.entries(bad)) {
    note(`loading ${what}`);
    const wrong =
      (await refusalOf(load(file))) === null ? 'it was loaded' : await client.whyNotListed([...client.rows, later]);
    report(checkOf(`law 1: load ${what}`, 'it is refused, and nothing changes', wrong));
  }
  note('loading the data');
  await load(content);
  const [before, after] = [saved.has, (await save()).has].map(countWords);
  const isKept = (await client.having(later, lab.members)).length > 0;
  const wrong = isKept
    ? 'a later write is still there'
    : before === after
      ? null
      : `it had ${before}, and has ${after}`;
  report(checkOf('load the saved data', 'the lab has that, and no later write', wrong));
  // A product may leave the rows of test clients out of its file.
  client.rows.clear();
  await client.succeed('prepare');
  await checkChange(trying, client, 'write after the load');
  await bench.discard();
}
