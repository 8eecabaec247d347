import { didYouMean } from '../../../lib/did-you-mean.ts';
import type { Outline, Use } from './bash-outline.ts';
import type { Finding, Findings } from '../../../lib/files/shape/findings.ts';
import { effectOf, type FileStep, type RecipeFile } from './recipe-file.ts';
import { operationSteps, phases, type RecipeScript } from './scripts-of.ts';
import { shown } from '../../../../shared/text/printable.ts';
import { variablesOf } from './variables.ts';

/**
 * The lists of steps that always run before another one, in the same run. `bootstrap` is not before `join` when a node
 * is added.
 */
const runsAfter: Readonly<Record<string, 'prepare' | 'leave'>> = {
  bootstrap: 'prepare',
  join: 'prepare',
  forget: 'leave',
};

const savedBy = (steps: readonly FileStep[]) => steps.flatMap(({ save }) => save ?? []);

/** The variables that a script gets. `texts` are those that can have any value. */
export function variablesIn(
  { path, kind }: RecipeScript,
  recipe: RecipeFile,
): { readonly all: readonly string[]; readonly texts: readonly string[] } {
  const action = recipe.actions.find(({ id }) => path[0] === 'actions' && id === path[1]);
  const phase = phases.find((one) => one === path[0]);
  const earlier = runsAfter[phase ?? ''];
  const operation = operationSteps(recipe).find((one) => one.path[0] === path[0] && one.path[1] === path[1]);
  const steps = action?.steps ?? operation?.steps ?? (phase === undefined ? [] : recipe[phase]);
  const isCheck = steps[Number(path.at(-2))]?.check === true;
  const saved = savedBy([
    ...(earlier === undefined || isCheck ? [] : recipe[earlier]),
    ...steps.slice(0, Number(path.at(-2))),
  ]);
  const settings = [...recipe.settings, ...(action?.settings ?? [])];
  const isGuarded =
    phase === 'leave' ||
    (path[0] === 'upgrade' && kind === 'step') ||
    (action !== undefined && effectOf(recipe, action) !== 'none');
  return {
    all: [...variablesOf[kind], ...settings.map(({ key }) => key), ...saved, ...(isGuarded ? ['force'] : [])],
    texts: [...settings.flatMap(({ key, type }) => (type === 'text' ? key : [])), ...saved],
  };
}

/** Finds variables that a script does not get, and texts that Bash would evaluate. */
export function checkVariables(script: RecipeScript, outline: Outline, recipe: RecipeFile, found: Findings): void {
  const { all, texts } = variablesIn(script, recipe);
  const tainted = withCopies(texts, outline.uses);
  const readsOthers = outline.commands.some(([name]) => ['source', '.', 'eval'].includes(name?.text ?? ''));
  const reported = new Set<string>();
  for (const { text: name, at, guarded, arithmetic } of outline.uses) {
    if (arithmetic && tainted.has(name)) found.refuse(script.path, evaluated(name), at);
    if (guarded || all.includes(name) || outline.sets.has(name) || reported.has(name)) continue;
    reported.add(name);
    if (/^[a-z]/.test(name)) {
      if (found.wasRead(['settings']))
        found[readsOthers ? 'warn' : 'refuse'](script.path, unknown(name, all, recipe), at);
      continue;
    }
    // Names in capitals usually come from the image or from Bash.
    const meant = all.find((one) => one.toLowerCase() === name.toLowerCase().replaceAll('_', ''));
    if (meant !== undefined)
      found.warn(script.path, [`Quorate does not set \`$${name}\`.`, `Did you mean \`$${meant}\`?`], at);
  }
}

/** These variables, and all that the script copies them to. */
function withCopies(names: readonly string[], uses: readonly Use[]): ReadonlySet<string> {
  const copies = new Map<string, string[]>();
  for (const { text, into } of uses) if (into !== null) copies.set(text, copies.get(text)?.concat(into) ?? [into]);
  const all = new Set(names);
  // The loop also visits what it adds.
  for (const name of all) for (const copy of copies.get(name) ?? []) all.add(copy);
  return all;
}

const evaluated = (name: string): Finding => [
  `\`$${shown(name)}\` can be any text, and arithmetic would run the commands in it.`,
  `Use a setting with \`type: integer\`, or make it a number first: \`number=$(printf %d "$${shown(name)}")\`.`,
];

function unknown(name: string, known: readonly string[], recipe: RecipeFile): Finding {
  const message = `This script has no variable \`$${shown(name)}\`.`;
  const steps = [...phases.flatMap((phase) => recipe[phase]), ...recipe.actions.flatMap((action) => action.steps)];
  if (savedBy(steps).includes(name))
    return [
      message,
      'A saved value only reaches the later steps of the same run. Add a step before this one that reads it from a node and saves it.',
    ];
  if (Object.values(variablesOf).some((names: readonly string[]) => names.includes(name)))
    return [message, `Only other scripts get it. This one has: ${known.join(', ')}.`];
  // Any two short names are similar.
  const near =
    name.length > 3
      ? didYouMean(
          name,
          known.filter((one) => one.length > 2),
        )
      : null;
  if (near !== null) return [message, `Did you mean \`$${near}\`?`];
  return [
    message,
    `If the \`$\` is for another program, write \`\\$\`. If the image sets it, write \`\${${shown(name)}:?}\`. Quorate sets: ${known.join(', ')}.`,
  ];
}
