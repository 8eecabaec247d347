import { forEachChild, parse, type Command, type ParameterExpansionPart, type SyntaxNode } from 'unbash';

/** Something in a script, at an offset in its text. */
export interface Placed {
  readonly text: string;
  readonly at: number;
}

/** A variable whose value is read. */
export interface Use extends Placed {
  /** The script expects that it can be missing, e.g. `${name:-default}`. */
  readonly guarded: boolean;
  /** Bash evaluates its value as an expression, which can run commands. */
  readonly arithmetic: boolean;
  /** The variable that gets its value, or a part of it. */
  readonly into: string | null;
}

/** What the checks need to know of a script. */
export interface Outline {
  readonly errors: readonly Placed[];
  readonly uses: readonly Use[];
  /** The variables that it sets somewhere. */
  readonly sets: ReadonlySet<string>;
  /** Its simple commands, as their words without quotes. */
  readonly commands: readonly (readonly Placed[])[];
  /** The text of commands that is neither quoted nor in a here-document. */
  readonly bare: readonly Placed[];
}

interface Context extends Pick<Use, 'arithmetic' | 'into'> {
  /** The offset of everything inside, if the parser counts in another text: backquotes with escapes. */
  readonly at: number | null;
  readonly quoted: boolean;
}

const plain = { arithmetic: false, into: null, quoted: false } as const;
const identifier = /^[A-Za-z_]\w*/;
/** Builtins that set the variables whose names they are given. */
const setters = 'read mapfile readarray getopts local declare typeset export readonly printf wait let'.split(' ');

/** Parses a script without running it. @throws RangeError if it is nested too deeply */
export function outlineOf(script: string): Outline {
  const errors: Placed[] = [];
  const uses: Use[] = [];
  const sets = new Set<string>();
  const commands: Placed[][] = [];
  const bare: Placed[] = [];
  // The keys of associative arrays are texts.
  const indexesCompute = !/\b(?:declare|local|typeset) +-\w*A/.test(script);

  function use(text: string, pos: number, { arithmetic, into, at }: Context, guarded = false): void {
    const [name] = identifier.exec(text) ?? [];
    if (name !== undefined) uses.push({ text: name, at: at ?? pos, guarded, arithmetic, into });
  }

  function expansion(node: ParameterExpansionPart, context: Context): void {
    const { parameter, prefix, index, operation } = node;
    const operator = operation?.type === 'Default' ? operation.operator : '';
    if (operator.endsWith('=')) sets.add(parameter);
    if (operation?.type === 'Unknown') errors.push({ text: 'bad substitution', at: context.at ?? node.pos });
    else if (operation?.type !== 'Names')
      use(parameter, node.pos, prefix === '#' ? { ...context, ...plain } : context, operator !== '');
    if (index !== undefined) visit(index, { ...context, into: null, arithmetic: indexesCompute });
    if (operation !== undefined)
      visit(operation, operation.type === 'Slice' ? { ...context, into: null, arithmetic: true } : context);
  }

  function command(node: Command, context: Context): void {
    const words = [node.name, ...node.args].flatMap((word) =>
      word?.type === 'Word' ? [{ text: word.value, at: context.at ?? word.pos }] : [],
    );
    const [name = '', ...rest] = words.map(({ text }) => text);
    commands.push(words);
    const named = name === 'printf' ? rest.filter((_, index) => rest[index - 1] === '-v') : rest;
    if (setters.includes(name)) for (const word of named) sets.add(identifier.exec(word)?.[0] ?? '');
    forEachChild(node, (child) => visit(child, { ...context, arithmetic: name === 'let' && child !== node.name }));
  }

  /** In arithmetic, a name needs no `$`. */
  function literal(text: string, pos: number, context: Context): void {
    if (!context.quoted) bare.push({ text, at: context.at ?? pos });
    if (!context.arithmetic) return;
    for (const name of text.matchAll(/(?<![\w#])[A-Za-z_]\w*/g)) use(name[0], pos + name.index, context);
  }

  function visit(node: SyntaxNode, context: Context): void {
    const inside = (change: Partial<Context> = {}) =>
      forEachChild(node, (child) => visit(child, { ...context, ...change }));
    if (node.type === 'Script') {
      for (const { message, pos } of node.errors ?? []) errors.push({ text: message, at: context.at ?? pos });
      inside(plain);
    } else if (node.type === 'CommandExpansion')
      inside(node.script?.source === undefined ? {} : { at: context.at ?? node.pos });
    else if (node.type === 'SimpleExpansion') use(node.text.slice(1), node.pos, context);
    else if (node.type === 'ParameterExpansion') expansion(node, context);
    else if (node.type === 'Command') command(node, context);
    else if (node.type === 'Literal') literal(node.text, node.pos, context);
    else if ((node.type === 'Word' || node.type === 'ArithmeticWord') && node.parts === undefined)
      literal(node.value, node.pos, context);
    else if (node.type === 'Assignment') {
      if (node.index !== undefined) visit(node.index, { ...context, arithmetic: indexesCompute });
      visit(node.value, { ...context, into: node.name });
      sets.add(node.name);
    } else if (node.type === 'For' || node.type === 'Select') {
      for (const word of node.wordlist ?? []) visit(word, { ...context, into: node.name.value });
      visit(node.body, context);
      sets.add(node.name.value);
    } else {
      if (node.type === 'HereDoc' && node.closing === undefined)
        errors.push({ text: 'no line ends this here-document', at: context.at ?? node.pos });
      sets.add(setBy(node));
      inside(changeIn(node));
    }
  }

  visit(parse(script), { ...plain, at: null });
  return { errors, uses, sets, commands, bare };
}

/** The variable that a part sets, or an empty text. */
function setBy(node: SyntaxNode): string {
  if (node.type === 'FileDescriptorVariable') return node.name;
  if (node.type === 'Coproc') return node.name?.value ?? '';
  if (node.type !== 'ArithmeticBinary' || node.operator !== '=' || node.left.type !== 'ArithmeticWord') return '';
  return identifier.exec(node.left.value)?.[0] ?? '';
}

/** How the text inside a part is read. */
function changeIn(node: SyntaxNode): Partial<Context> {
  if (['ArithmeticExpansion', 'ArithmeticCommand', 'ArithmeticFor'].includes(node.type))
    return { arithmetic: true, into: null };
  if (node.type === 'TestBinary') return { arithmetic: /^-(?:eq|ne|lt|le|gt|ge)$/.test(node.operator) };
  if (node.type === 'CompoundList') return plain;
  return ['DoubleQuoted', 'HereDocBody'].includes(node.type) ? { quoted: true } : {};
}
