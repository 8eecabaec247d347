import type { LabView } from '../../../../shared/model/lab.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';

/** A condition that is true in a view, with words for a check. */
export interface TrueCondition {
  readonly condition: string;
  readonly words: string;
  /** The words once it is no longer true; null if a check for that makes no sense. */
  readonly gone: string | null;
}

/**
 * Conditions that are true in a view and could be worth a check once they change, by their text. Empty while the lab
 * does not respond.
 */
export function trueConditions(view: LabView): ReadonlyMap<string, TrueCondition> {
  const found: TrueCondition[] = [];
  const add = (condition: string, words: string, gone: string | null = null) => found.push({ condition, words, gone });
  for (const { name, state, cut } of view.nodes) {
    add(`nodes.${name}.state = ${state}`, `${name} is ${state}`);
    add(`nodes.${name}.cut = ${cut}`, `${name} is ${cut ? 'disconnected' : 'connected'}`);
  }
  for (const { name, status, role, answers } of view.members) {
    if (!answers) continue;
    add(`members.${quoted(name)}`, `${name} is a member`, `${name} is no longer a member`);
    if (status !== null) add(`members.${quoted(name)}.status = ${status}`, `${name} is ${status}`);
    if (role !== '') add(`members.${quoted(name)}.role = ${role}`, `${name} is ${role}`);
  }
  for (const database of view.databases) {
    const { state, leader, canLose } = quorumOf(database);
    if (state === 'unknown') continue;
    const path = `databases.${database.id}.quorum`;
    add(`${path}.state = ${state}`, `${database.short} has ${stateWords[state]}`);
    if (leader !== null) add(`${path}.leader = ${leader}`, `${leader} leads ${database.short}`);
    add(`${path}.canLose = ${canLose}`, `${database.short} can lose ${canLose} nodes`);
  }
  for (const { name } of view.logical.switches)
    add(`logical.switches.${quoted(name)}`, `The logical switch ${name} exists`, `The logical switch ${name} is gone`);
  for (const { name } of view.logical.routers)
    add(`logical.routers.${quoted(name)}`, `The logical router ${name} exists`, `The logical router ${name} is gone`);
  for (const { kind, name, state } of view.entities?.entities ?? []) {
    add(`entities.${quoted(name)}`, `The ${kind} ${name} exists`, `The ${kind} ${name} is gone`);
    if (state !== null) add(`entities.${quoted(name)}.state = ${state}`, `The ${kind} ${name} is ${state}`);
  }
  return new Map(found.map((one) => [one.condition, one]));
}

const stateWords = {
  quorum: 'a leader',
  'no-leader': 'no leader',
  lost: 'no quorum',
  split: 'several active copies',
} as const;

const quoted = (name: string) => (/^[\w/-]+$/.test(name) ? name : `"${name}"`);

/**
 * Most checks that are proposed for one command. Authors remove what is too much more easily than they think of what is
 * missing.
 */
const mostChecks = 5;

/** Checks that were open before something was done and are done after it, as Markdown. */
export function proposeChecks(
  before: ReadonlyMap<string, TrueCondition>,
  after: ReadonlyMap<string, TrueCondition>,
): readonly string[] {
  const begun = [...after.values()].filter(({ condition }) => !before.has(condition));
  const ended = [...before.values()].filter(({ condition, gone }) => gone !== null && !after.has(condition));
  // What is new is a member or exists anyway, so its state says more.
  const telling = begun.filter(
    ({ condition }) =>
      !begun.some(
        (other) => other.condition.startsWith(`${condition}.`) || other.condition.startsWith(`${condition} `),
      ),
  );
  return [
    ...telling.map(({ words, condition }) => `- [ ] ${words} \`${condition}\``),
    ...ended.map(({ gone, condition }) => `- [ ] ${gone ?? ''} \`not ${condition}\``),
  ].slice(0, mostChecks);
}
