import { X509Certificate } from 'node:crypto';
import { actionField, LabError } from '../../../../shared/errors.ts';
import { listed, plural } from '../../../../shared/text/sentences.ts';
import { commandsStep, on, procedureStep } from '../../../core/recipes/commands.ts';
import type { ActionRequest } from '../../../core/recipes/lab.ts';
import { nodeAction, type RecipeAction } from '../../../core/recipes/recipe.ts';
import type { NodeCommand, Operator, Step } from '../../../core/steps/step.ts';
import { client, sql, waitReady } from '../commands.ts';
import type { Dialect } from '../dialect.ts';
import { memberOn, serving } from '../members.ts';
import { readCertificate } from '../observe/member-files.ts';
import { killAndStart } from './daemon.ts';
import { databaseOf, quorumIn } from './facts.ts';

/** Repairs of the certificates with which members know each other. */
export function certificateActions(dialect: Dialect): readonly RecipeAction[] {
  const { folder } = dialect;
  return [
    {
      info: {
        id: 'trust-members',
        on: 'lab',
        title: 'Trust the certificates of all members',
        help: 'Adds the server certificate of each running member to the trust store, if it is missing. Also works if the members no longer reach each other.',
        group: 'Recovery',
        parameters: [],
      },
      plan: (lab) => trustSteps(dialect, lab),
      hasNothingToDo: lacksMajority,
    },
    nodeAction({
      info: {
        id: 'renew-certificate',
        title: 'Give NODE a new server certificate',
        help: 'Lets the daemon create a new certificate, and adds it to the trust store. The old files are kept with the ending .old.',
        group: 'Recovery',
        parameters: [],
      },
      plan: (lab) => {
        const { node } = lab;
        requireMember(lab, node);
        const files = [`${folder}/server.crt`, `${folder}/server.key`];
        const created = 'until [ -s "$0" ] && [ -s "$1" ]; do sleep 0.2; done';
        return [
          commandsStep('renew', `Let the daemon of ${node} create a certificate`, [
            [
              ...files.map((file) => on(node, 'mv', file, `${file}.old`)),
              ...killAndStart(dialect, node),
              on(node, 'timeout', '30', 'sh', '-c', created, ...files),
            ],
          ]),
          ...trustSteps(dialect, lab),
        ];
      },
    }),
    nodeAction({
      info: {
        id: 'copy-certificate',
        title: 'Give NODE the cluster certificate of the others',
        help: 'Copies cluster.crt and cluster.key from a working member, and starts the daemon again. The old files are kept with the ending .old.',
        group: 'Recovery',
        parameters: [],
      },
      plan: (lab) => {
        const { node } = lab;
        requireMember(lab, node);
        const from = sourceFor(lab, node);
        const paths = [`${folder}/cluster.crt`, `${folder}/cluster.key`];
        return [
          commandsStep('keep', `Keep the files of ${node}`, [
            paths.map((path) => on(node, 'cp', '-p', path, `${path}.old`)),
          ]),
          {
            kind: 'copy',
            id: 'copy',
            title: `Copy the certificate of ${from}`,
            timeout: 60_000,
            from,
            to: [node],
            paths,
          },
          commandsStep(
            'start',
            `Start the daemon of ${node} again`,
            [[...killAndStart(dialect, node), waitReady(dialect, node, 90)]],
            {
              timeout: 100_000,
            },
          ),
        ];
      },
    }),
  ];
}

/** Running nodes that are members. Trusting a removed one would let it in again. */
function runningMembers({ found, view }: ActionRequest): readonly string[] {
  const isMember = (node: string) =>
    databaseOf(view)?.replicas.some(
      (one) => one.node === node && one.address !== null && one.role !== 'removed' && one.role !== 'leftover',
    ) === true;
  return found.nodes.filter(({ node, state }) => state === 'running' && isMember(node)).map(({ node }) => node);
}

/** Daemons that are started again would then never become ready, whatever they trust. */
const lacksMajority = (lab: ActionRequest): boolean => runningMembers(lab).length < (quorumIn(lab.view)?.needed ?? 0);

function requireMember(lab: ActionRequest, node: string): void {
  if (!runningMembers(lab).includes(node))
    throw new LabError('input/invalid', `${node} is not a running member.`, { field: 'node' });
}

/** A member that works, and about whose own certificates there is no warning. */
function sourceFor(lab: ActionRequest, node: string): string {
  const warned = (lab.view?.warnings ?? []).filter(({ code }) => code === 'replica/blocked').map((one) => one.node);
  const source = runningMembers(lab).find(
    (one) => one !== node && serving(lab.view).includes(one) && !warned.includes(one),
  );
  if (source !== undefined) return source;
  throw new LabError('input/invalid', 'No other member works, so it is not known which certificate is right.', {
    field: 'node',
  });
}

interface Trusted {
  readonly node: string;
  /** A row for the table `certificates`. Type 2 is that of members. */
  readonly values: string;
  /** The body of `POST /1.0/certificates`. */
  readonly body: string;
}

/**
 * `config trust add` cannot do this: it only adds clients, and has to notify members that refuse it. So the rows are
 * inserted, first into each member's local copy, which its daemon reads at its start.
 */
function trustSteps(dialect: Dialect, lab: ActionRequest): readonly Step[] {
  const nodes = runningMembers(lab);
  if (nodes.length === 0) throw new LabError('node/not-running', 'No member is running.', { field: actionField });
  if (lacksMajority(lab))
    throw new LabError('input/invalid', 'Too few members are running for a majority.', {
      field: actionField,
      fix: 'Start the other members first.',
    });
  const trust = async (operator: Operator) => {
    const all = await Promise.all(
      nodes.map((node) => certificateOf(operator, dialect, node, memberOn(lab.view, node))),
    );
    const insert = `INSERT OR IGNORE INTO certificates (fingerprint, type, name, certificate) VALUES ${all.map(({ values }) => values).join(', ')}`;
    for (const node of nodes)
      await operator.run(on(node, 'sqlite3', '-cmd', '.timeout 5000', dialect.localDatabase, insert));
    const works = async (node: string) =>
      (await operator.attempt(within(10, client(dialect, node, 'query', '/1.0/projects')))).exitCode === 0;
    const results = await Promise.all(nodes.map(works));
    const working = all.filter((_, at) => results[at] === true);
    const fallen = await Promise.all(nodes.map((node) => hasFallenBack(operator, dialect, lab, node)));
    const cutOff = nodes.filter((_, at) => results[at] !== true || fallen[at] === true);
    if (working[0] !== undefined) await operator.run(untilDone(sql(dialect, working[0].node, 'global', insert)));
    for (const one of working) await operator.run(reload(dialect, one));
    // A daemon replaces its local copy by the store as soon as it reaches that. It runs this file before, and deletes
    // it.
    const patch = `${dialect.folder}/database/patch.global.sql`;
    for (const node of cutOff) await operator.read({ ...on(node, 'tee', '-a', patch), stdin: [`${insert};`] });
    for (const command of cutOff.flatMap((node) => killAndStart(dialect, node))) await operator.run(command);
    const again =
      cutOff.length === 0
        ? ''
        : `; started the ${plural(cutOff.length, 'daemon', 'daemons')} of ${listed(cutOff)} again`;
    return `The cluster trusts ${listed(nodes)}${again}`;
  };
  return [
    procedureStep('trust', 'Add the certificates of the members', trust),
    commandsStep(
      'ready',
      'Wait for the daemons',
      nodes.map((node) => [waitReady(dialect, node, 90)]),
      { timeout: 100_000 },
    ),
  ];
}

/**
 * A daemon that starts without any trusted member logs in with the cluster certificate until its next start. It then
 * accepts that certificate itself, and goes on to complain about the missing version of dqlite with 426 instead of 403.
 */
async function hasFallenBack(
  operator: Operator,
  { folder }: Dialect,
  lab: ActionRequest,
  node: string,
): Promise<boolean> {
  const address = databaseOf(lab.view)?.replicas.find((one) => one.node === node)?.address;
  const login = ['--cert', `${folder}/cluster.crt`, '--key', `${folder}/cluster.key`];
  const { stdout } = await operator.attempt(
    on(node, 'curl', '-sk', '-m', '10', ...login, `https://${address}/internal/database`),
  );
  return stdout.startsWith('426');
}

async function certificateOf(operator: Operator, { folder }: Dialect, node: string, name: string): Promise<Trusted> {
  const text = await operator.read(on(node, 'cat', `${folder}/server.crt`));
  const fingerprint = readCertificate(text)?.fingerprint;
  if (fingerprint === undefined)
    throw new LabError('command/failed', `${folder}/server.crt on ${node} is not a certificate.`);
  const certificate = new X509Certificate(text);
  // `sql` splits its argument at every semicolon, also within quotes.
  const literal = `'${name.replaceAll("'", "''").replaceAll(';', "' || char(59) || '")}'`;
  return {
    node,
    values: `('${fingerprint}', 2, ${literal}, '${certificate.toString()}')`,
    body: JSON.stringify({ type: 'server', name, certificate: certificate.raw.toString('base64') }),
  };
}

/**
 * The notification that members send each other about a new certificate. The daemon then reads the store again, and
 * changes nothing in it.
 */
const reload = ({ kind, socket }: Dialect, { node, body }: Trusted): NodeCommand =>
  on(
    node,
    'curl',
    '-fsS',
    '--unix-socket',
    socket,
    '-A',
    `${kind}-cluster-notifier`,
    '-d',
    body,
    `${kind}/1.0/certificates`,
  );

const within = (seconds: number, { node, words }: NodeCommand): NodeCommand =>
  on(node, 'timeout', String(seconds), ...words);

/** Repeats a command while another transaction has the lock. */
const untilDone = ({ node, words }: NodeCommand): NodeCommand =>
  within(30, on(node, 'sh', '-c', 'until "$@"; do sleep 1; done', 'sh', ...words));
