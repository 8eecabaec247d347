import { behindWords } from '../../../shared/verdict/copy-words.ts';
import {
  hasVotes,
  type DatabaseView,
  type Replica,
  type ReplicaKind,
  type Sync,
} from '../../../shared/model/database.ts';
import type { EntityView } from '../../../shared/model/entity.ts';
import type { LabConnection, LabView } from '../../../shared/model/lab.ts';
import type { MemberView } from '../../../shared/model/member-view.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { followingOf } from '../../../shared/verdict/activity.ts';
import { isOutside } from '../../../shared/model/members.ts';
import { labLinks } from '../../../shared/links/reach.ts';
import { databaseWords } from '../../../shared/verdict/strip-cell.ts';
import { needEngine, print, table, type Cli } from '../cli.ts';
import { followUpLines } from './follow-ups.ts';
import { headlineLines } from './headline.ts';
import { inspectionOf, type Inspection } from './inspection.ts';
import { linkLines } from './link-lines.ts';
import type { LabRecipe } from '../../../shared/model/recipe-card.ts';
import type { Quote } from '../../../shared/model/quote.ts';
import { quoteSource } from '../../../shared/text/quote-words.ts';
import { recipeLines } from './recipe-lines.ts';
import { knownRecipeOf } from '../../core/recipes/catalogue.ts';
import { versionWords } from '../../../shared/text/version-words.ts';

const logLine = (lab: string, { node, log }: Quote): string[] =>
  log === undefined
    ? []
    : [`  log: quorate logs ${lab} ${node} --file ${log.file} --since ${new Date(log.at).toISOString()}`];

/** Prints the state of a lab, once every source has responded or timed out. */
export async function inspect(cli: Cli, lab: string): Promise<void> {
  await needEngine(cli);
  const view = await cli.client.call('lab.inspect', { lab, usage: cli.json }, cli.signal);
  const followUps = view.request.then === undefined ? [] : await cli.client.call('lab.followUps', { lab }, cli.signal);
  const inspection = inspectionOf(view, followUps, await recipeOfLab(cli, view));
  print(cli, 'inspect', inspection, () => [...viewLines(inspection), ...followUpLines(lab, followUps)]);
}

/** The call also asks the engine for the recipe's image, which a lab of a built-in recipe need not wait for. */
async function recipeOfLab(cli: Cli, { name: lab, request }: LabView): Promise<LabRecipe> {
  const builtIn = request.recipeVersion === undefined ? knownRecipeOf(cli.recipes, request) : undefined;
  if (builtIn !== undefined) return { card: { ...builtIn.info, image: 'unknown' } };
  return cli.client.call('lab.recipe', { lab }, cli.signal);
}

function viewLines(view: Inspection): string[] {
  const outside = new Set(view.nodes.filter((node) => isOutside(view, node)).map(({ name }) => name));
  const hasHosts = view.nodes.some(({ host }) => host !== undefined);
  const hasVersions = view.nodes.some(({ versions }) => versions !== undefined);
  return [
    `${view.name} (${view.recipeTitle}), ${view.concealed ? 'challenge' : view.state}${view.place === undefined ? '' : `, on ${view.place}`}`,
    ...headlineLines(view),
    ...recipeLines(view.recipe),
    '',
    ...table([
      ['NODE', ...(hasHosts ? ['HOST'] : []), 'STATE', 'ADDRESSES', 'SERVICES', ...(hasVersions ? ['VERSION'] : [])],
      ...view.nodes.map((node) => [
        node.name,
        ...(hasHosts ? [node.host ?? ''] : []),
        node.cut ? `${node.state}, disconnected` : node.state,
        node.addresses.map(({ address }) => address).join(' '),
        node.services.join(' '),
        ...(hasVersions ? [versionWords(node)] : []),
      ]),
    ]),
    ...(labLinks(view).length === 0 ? [] : ['', ...linkLines(labLinks(view))]),
    ...view.databases.flatMap((database) => ['', ...databaseLines(database, outside), ...clientLines(database, view)]),
    ...(view.members.length === 0 ? [] : ['', ...memberLines(view)]),
    ...(view.config === undefined ? [] : ['', ...table([['SETTING', 'VALUE'], ...Object.entries(view.config)])]),
    ...entityLines(view.entities?.entities ?? []),
    ...(view.connections ?? []).flatMap(connectionLines),
    ...(view.warnings.length === 0 ? [] : ['']),
    ...view.warnings.flatMap((warning) => warningLines(view.name, warning)),
  ];
}

const connectionLines = ({ title, forward, commands }: LabConnection): string[] => [
  '',
  `To connect to ${title}, leave the first command running:`,
  ...[forward, ...commands].map((line) => `  ${line}`),
];

function clientLines({ clientCheck }: DatabaseView, { request }: Pick<LabView, 'request'>): string[] {
  if (clientCheck === undefined) return [];
  const { from, address, works } = clientCheck;
  // Not every product can try a write without committing it.
  if (request.recipeVersion !== undefined)
    return [`  The recipe's probe from ${from} to ${address} ${works ? 'works' : 'fails'} (it writes nothing).`];
  return [`  A client on ${from} ${works ? 'can' : 'cannot'} write to ${address} (tried without a commit).`];
}

/** @param outside nodes that are not members */
function databaseLines(database: DatabaseView, outside: ReadonlySet<string>): string[] {
  if (!hasVotes(database)) return copyLines(database);
  return [
    `${database.title}: ${databaseWords(database)}`,
    ...table([
      ['  NODE', 'ROLE', 'TERM', 'INDEX', 'STATUS'],
      ...database.replicas.map((replica) => [
        `  ${replica.node}`,
        replica.kind === 'unknown' && outside.has(replica.node) ? 'not a member' : roleWords(replica),
        String(replica.term ?? ''),
        String(replica.index ?? ''),
        statusWords(replica),
      ]),
    ]),
  ];
}

/** For databases without votes: which server each one copies, and whether it is in sync. */
function copyLines(database: DatabaseView): string[] {
  return [
    `${database.title}: ${databaseWords(database)}`,
    ...table([
      ['  NODE', 'ROLE', 'FROM', 'BEHIND', 'STATUS'],
      ...database.replicas.map((replica) => {
        const { answers, sync } = replica;
        const following = followingOf(replica, database);
        const status = following?.state === 'outOfSync' ? `not in sync: ${following.why}` : statusWords(replica);
        return [
          `  ${replica.node}`,
          roleWords(replica),
          answers ? (sync?.from ?? '') : '',
          answers && following?.state !== 'outOfSync' && sync !== undefined ? behindOf(sync) : '',
          [status, ...(sync === undefined || sync.exclude.length === 0 ? [] : [`without ${sync.exclude.join(', ')}`])]
            .filter((part) => part !== '')
            .join('; '),
        ];
      }),
    ]),
  ];
}

/** A number without a unit counts rows. */
const behindOf = (sync: Sync): string =>
  sync.lag === undefined ? String(sync.behind ?? '') : (behindWords(sync) ?? '');

/** Shown instead of the role if a replica does not respond. */
const unanswered: Partial<Record<ReplicaKind, string>> = {
  none: 'no copy',
  spare: 'spare',
  joining: 'joining',
  frozen: 'node is paused',
  gone: 'node is stopped',
  stopped: 'server is stopped',
};

function roleWords(replica: Replica): string {
  if (replica.answers) return replica.role ?? replica.kind;
  return unanswered[replica.kind] ?? (replica.refusesStatus === true ? 'unknown' : 'no response');
}

/**
 * If a replica does not respond, its term and index are old, so the time of its last response is shown. A stopped
 * server has no such time.
 */
function statusWords({ answers, kind, status, impaired, observedAt }: Replica): string {
  if (answers || kind === 'stopped' || observedAt === null) return status ?? impaired?.message ?? '';
  return `last response ${new Date(observedAt).toLocaleTimeString('en-GB')}`;
}

/** Members with the status that the product reports, and whether each one responds to us. The two can differ. */
function memberLines({ members, nodes }: LabView): string[] {
  const answers = ({ name, node: on = name }: MemberView) => {
    const node = nodes.find((one) => one.name === on);
    if (node === undefined) return '';
    return node.answers.answers ? 'yes' : 'no';
  };
  const rows = members.map((member) => [
    member.name,
    member.address,
    member.role,
    reportedStatus(member),
    answers(member),
    member.failureDomain ?? '',
    member.message ?? '',
  ]);
  const headings = ['MEMBER', 'ADDRESS', 'ROLE', 'STATUS', 'RESPONDS', 'FAILURE DOMAIN', 'MESSAGE'];
  const isShown = (_: string, column: number) => column < 4 || rows.some((row) => row[column] !== '');
  return table([headings, ...rows].map((row) => row.filter(isShown)));
}

/** Includes the time if the product does not respond any more. */
function reportedStatus({ status, answers, observedAt }: MemberView): string {
  if (status === null || answers || observedAt === null) return status ?? '';
  return `${status} at ${new Date(observedAt).toLocaleTimeString('en-GB')}`;
}

/**
 * The objects of the product with their nodes, e.g. `resource  ovndb_servers  Promoted  node-1 Promoted, node-2
 * Unpromoted`.
 */
function entityLines(entities: readonly EntityView[]): string[] {
  if (entities.length === 0) return [];
  const where = ({ state, on }: EntityView) =>
    on.map((one) =>
      one.state === null || (on.length === 1 && one.state === state) ? one.node : `${one.node} ${one.state}`,
    );
  return [
    '',
    ...table([
      ['KIND', 'NAME', 'STATE', 'ON'],
      ...entities.map((entity) => [entity.kind, entity.name, entity.state ?? '', where(entity).join(', ')]),
    ]),
    ...entities.flatMap(({ name, facts }) =>
      facts
        .filter(({ explains }) => explains === true)
        .map(({ label, value }) => `${name}, ${label.toLowerCase()}: ${value}`),
    ),
  ];
}

/**
 * A warning with its error in one line, so that `grep` finds all of it. A second line has the command that shows the
 * error in its log.
 */
function warningLines(lab: string, { message, fix, code, quote }: Warning): string[] {
  const error = quote === undefined ? '' : ` ${quoteSource(quote)}: "${quote.text}"`;
  return [
    `warning: ${message}${error}${fix ? ` (${fix})` : ''} [${code}]`,
    ...(quote === undefined ? [] : logLine(lab, quote)),
  ];
}
