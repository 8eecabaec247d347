import type { LabView } from '../../../../shared/model/lab.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';

/** A condition that is true in a view of the lab. */
export interface TrueCondition {
  /** What a walkthrough's check tests, e.g. `nodes.node-1.state = running`. */
  readonly expression: string;
  /** The text for a check that the condition is true. */
  readonly description: string;
  /** The text for a check that the condition has become false, or null if such a check makes no sense. */
  readonly negatedDescription: string | null;
}

/**
 * Lists the conditions that are true in a view and could become the checks of a recorded walkthrough, keyed by their
 * expression. Parts of the lab that do not respond contribute none.
 */
export function listTrueConditions(view: LabView): ReadonlyMap<string, TrueCondition> {
  const conditions: TrueCondition[] = [];
  const add = (expression: string, description: string, negatedDescription: string | null = null) =>
    conditions.push({ expression, description, negatedDescription });
  for (const { name, state, cut } of view.nodes) {
    add(`nodes.${name}.state = ${state}`, `${name} is ${state}`);
    add(`nodes.${name}.cut = ${cut}`, `${name} is ${cut ? 'disconnected' : 'connected'}`);
  }
  for (const { name, status, role, answers } of view.members) {
    if (!answers) continue;
    add(`members.${quoteIfNeeded(name)}`, `${name} is a member`, `${name} is no longer a member`);
    if (status !== null) add(`members.${quoteIfNeeded(name)}.status = ${status}`, `${name} is ${status}`);
    if (role !== '') add(`members.${quoteIfNeeded(name)}.role = ${role}`, `${name} is ${role}`);
  }
  for (const database of view.databases) {
    const { state, leader, canLose } = getQuorum(database);
    if (state === 'unknown') continue;
    const path = `databases.${database.id}.quorum`;
    add(`${path}.state = ${state}`, `${database.short} has ${quorumStateTexts[state]}`);
    if (leader !== null) add(`${path}.leader = ${leader}`, `${leader} leads ${database.short}`);
    add(`${path}.canLose = ${canLose}`, `${database.short} can lose ${canLose} nodes`);
  }
  for (const { name } of view.logical.switches)
    add(
      `logical.switches.${quoteIfNeeded(name)}`,
      `The logical switch ${name} exists`,
      `The logical switch ${name} is gone`,
    );
  for (const { name } of view.logical.routers)
    add(
      `logical.routers.${quoteIfNeeded(name)}`,
      `The logical router ${name} exists`,
      `The logical router ${name} is gone`,
    );
  for (const { kind, name, state } of view.entities?.entities ?? []) {
    add(`entities.${quoteIfNeeded(name)}`, `The ${kind} ${name} exists`, `The ${kind} ${name} is gone`);
    if (state !== null) add(`entities.${quoteIfNeeded(name)}.state = ${state}`, `The ${kind} ${name} is ${state}`);
  }
  return new Map(conditions.map((entry) => [entry.expression, entry]));
}

const quorumStateTexts = {
  quorum: 'a leader',
  'no-leader': 'no leader',
  lost: 'no quorum',
  split: 'several active copies',
} as const;

const quoteIfNeeded = (name: string) => (/^[\w/-]+$/.test(name) ? name : `"${name}"`);

/**
 * The maximum number of checks that are proposed for one command. It is generous, because authors remove a surplus
 * check more easily than they think of a missing one.
 */
const maxChecks = 5;

/** Returns, as Markdown list items, the checks that were unmet before a command and are met after it. */
export function proposeChecks(
  before: ReadonlyMap<string, TrueCondition>,
  after: ReadonlyMap<string, TrueCondition>,
): readonly string[] {
  const becameTrue = [...after.values()].filter(({ expression }) => !before.has(expression));
  const becameFalse = [...before.values()].filter(
    ({ expression, negatedDescription }) => negatedDescription !== null && !after.has(expression),
  );
  // Drop the existence check of a new item if there is also a check of its state, which implies it.
  const mostSpecific = becameTrue.filter(
    ({ expression }) =>
      !becameTrue.some(
        (other) => other.expression.startsWith(`${expression}.`) || other.expression.startsWith(`${expression} `),
      ),
  );
  return [
    ...mostSpecific.map(({ description, expression }) => `- [ ] ${description} \`${expression}\``),
    ...becameFalse.map(
      ({ negatedDescription, expression }) => `- [ ] ${negatedDescription ?? ''} \`not ${expression}\``,
    ),
  ].slice(0, maxChecks);
}
