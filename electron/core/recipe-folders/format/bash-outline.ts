import { forEachChild, parse, type Command, type ParameterExpansionPart, type SyntaxNode } from 'unbash';

/** A piece of text in a script, with its offset. */
export interface ScriptFragment {
  readonly text: string;
  readonly offset: number;
}

/** A place where a script reads a variable. `text` is the variable's name. */
export interface VariableUse extends ScriptFragment {
  /** Whether the script allows for the variable being unset, e.g. `${name:-default}`. */
  readonly allowsUnset: boolean;
  /** Whether Bash evaluates the value as an arithmetic expression, which can run commands. */
  readonly isArithmetic: boolean;
  /** The variable to which this value, or a part of it, is assigned. Null outside an assignment. */
  readonly assignedTo: string | null;
}

/** The result of statically analysing a recipe's Bash script: what the recipe checks need to know about it. */
export interface ScriptOutline {
  readonly errors: readonly ScriptFragment[];
  readonly variableUses: readonly VariableUse[];
  /** The variables that the script sets anywhere. */
  readonly assignedVariables: ReadonlySet<string>;
  /** The script's simple commands, each as its arguments with quotes removed. */
  readonly commands: readonly (readonly ScriptFragment[])[];
  /** The text of commands that is neither quoted nor in a here-document. */
  readonly unquotedFragments: readonly ScriptFragment[];
}

interface Context extends Pick<VariableUse, 'isArithmetic' | 'assignedTo'> {
  /**
   * If set, everything inside this syntax node is reported at this offset. That is needed inside backquotes with
   * escapes, where the parser's offsets refer to the unescaped text rather than to the script.
   */
  readonly offsetOverride: number | null;
  readonly isQuoted: boolean;
}

/** The context of ordinary command text: not arithmetic, not assigned to a variable, and not quoted. */
const plainContext = { isArithmetic: false, assignedTo: null, isQuoted: false } as const;
const leadingIdentifier = /^[A-Za-z_]\w*/;
/** The builtins that set the variables whose names are passed to them. */
const assigningBuiltins = 'read mapfile readarray getopts local declare typeset export readonly printf wait let'.split(
  ' ',
);

/**
 * Parses a Bash script without running it, and collects its syntax errors, variable reads and writes, and commands.
 * `visit` walks the syntax tree. It passes a `Context` down, which says whether the current text is quoted, is
 * evaluated as arithmetic, or is assigned to a variable.
 * @throws RangeError if the script is nested too deeply
 */
export function outlineScript(script: string): ScriptOutline {
  const errors: ScriptFragment[] = [];
  const variableUses: VariableUse[] = [];
  const assignedVariables = new Set<string>();
  const commands: ScriptFragment[][] = [];
  const unquotedFragments: ScriptFragment[] = [];
  // Array indexes are evaluated as arithmetic, unless the script declares an associative array, whose keys are strings.
  const areIndexesArithmetic = !/\b(?:declare|local|typeset) +-\w*A/.test(script);

  /**
   * Records a read of the variable whose name is at the start of `text`. Special parameters such as `$1` and `$@` are
   * ignored.
   */
  function recordUse(
    text: string,
    pos: number,
    { isArithmetic, assignedTo, offsetOverride }: Context,
    allowsUnset = false,
  ): void {
    const [name] = leadingIdentifier.exec(text) ?? [];
    if (name !== undefined)
      variableUses.push({ text: name, offset: offsetOverride ?? pos, allowsUnset, isArithmetic, assignedTo });
  }

  /** Visits `${…}`: records the read of the variable, and visits the array index and the operands. */
  function visitExpansion(node: ParameterExpansionPart, context: Context): void {
    const { parameter, prefix, index, operation } = node;
    // The operator of `${name:-value}`, `${name:=value}` and the like. Those that end in `=` assign the value.
    const defaultOperator = operation?.type === 'Default' ? operation.operator : '';
    const allowsUnset = defaultOperator !== '';
    // `${#name}` yields only a length, so the value itself is neither evaluated nor assigned.
    const useContext = prefix === '#' ? { ...context, ...plainContext } : context;
    // `${!prefix*}` lists variable names, and reads no value.
    const listsNames = operation?.type === 'Names';
    if (defaultOperator.endsWith('=')) assignedVariables.add(parameter);
    if (operation?.type === 'Unknown')
      errors.push({ text: 'bad substitution', offset: context.offsetOverride ?? node.pos });
    else if (!listsNames) recordUse(parameter, node.pos, useContext, allowsUnset);
    if (index !== undefined) visit(index, { ...context, assignedTo: null, isArithmetic: areIndexesArithmetic });
    // The offset and length in `${name:offset:length}` are arithmetic.
    if (operation !== undefined)
      visit(operation, operation.type === 'Slice' ? { ...context, assignedTo: null, isArithmetic: true } : context);
  }

  /** Records a simple command, and the variables that it sets if it is a builtin such as `read`. */
  function visitCommand(node: Command, context: Context): void {
    const words = [node.name, ...node.args].flatMap((word) =>
      word?.type === 'Word' ? [{ text: word.value, offset: context.offsetOverride ?? word.pos }] : [],
    );
    const [name = '', ...args] = words.map(({ text }) => text);
    commands.push(words);
    // `printf` sets only the variable after `-v`.
    const assignedNames = name === 'printf' ? args.filter((_, index) => args[index - 1] === '-v') : args;
    if (assigningBuiltins.includes(name))
      for (const word of assignedNames) assignedVariables.add(leadingIdentifier.exec(word)?.[0] ?? '');
    // The arguments of `let` are arithmetic.
    forEachChild(node, (child) => visit(child, { ...context, isArithmetic: name === 'let' && child !== node.name }));
  }

  /** Records literal text. In an arithmetic context, a variable name needs no `$`. */
  function visitLiteral(text: string, pos: number, context: Context): void {
    if (!context.isQuoted) unquotedFragments.push({ text, offset: context.offsetOverride ?? pos });
    if (!context.isArithmetic) return;
    // Matches identifiers, but not the letters of a number such as `0xff` or `16#ff`.
    for (const name of text.matchAll(/(?<![\w#])[A-Za-z_]\w*/g)) recordUse(name[0], pos + name.index, context);
  }

  /** Dispatches on the type of a syntax node. The last branch handles all types without a rule of their own. */
  function visit(node: SyntaxNode, context: Context): void {
    const visitChildren = (change: Partial<Context> = {}) =>
      forEachChild(node, (child) => visit(child, { ...context, ...change }));
    if (node.type === 'Script') {
      for (const { message, pos } of node.errors ?? [])
        errors.push({ text: message, offset: context.offsetOverride ?? pos });
      visitChildren(plainContext);
    } else if (node.type === 'CommandExpansion')
      // A nested script with a `source` of its own has offsets into that text; see `Context.offsetOverride`.
      visitChildren(node.script?.source === undefined ? {} : { offsetOverride: context.offsetOverride ?? node.pos });
    else if (node.type === 'SimpleExpansion') recordUse(node.text.slice(1), node.pos, context);
    else if (node.type === 'ParameterExpansion') visitExpansion(node, context);
    else if (node.type === 'Command') visitCommand(node, context);
    else if (node.type === 'Literal') visitLiteral(node.text, node.pos, context);
    else if ((node.type === 'Word' || node.type === 'ArithmeticWord') && node.parts === undefined)
      visitLiteral(node.value, node.pos, context);
    else if (node.type === 'Assignment') {
      if (node.index !== undefined) visit(node.index, { ...context, isArithmetic: areIndexesArithmetic });
      visit(node.value, { ...context, assignedTo: node.name });
      assignedVariables.add(node.name);
    } else if (node.type === 'For' || node.type === 'Select') {
      // In `for name in words`, each word is assigned to `name`.
      for (const word of node.wordlist ?? []) visit(word, { ...context, assignedTo: node.name.value });
      visit(node.body, context);
      assignedVariables.add(node.name.value);
    } else {
      if (node.type === 'HereDoc' && node.closing === undefined)
        errors.push({ text: 'no line ends this here-document', offset: context.offsetOverride ?? node.pos });
      assignedVariables.add(getAssignedVariable(node));
      visitChildren(getContextChange(node));
    }
  }

  visit(parse(script), { ...plainContext, offsetOverride: null });
  return { errors, variableUses, assignedVariables, commands, unquotedFragments };
}

/** Returns the variable that a syntax node sets, or the empty string. */
function getAssignedVariable(node: SyntaxNode): string {
  // The cases are `{name}>file`, `coproc name …` and `(( name = … ))`.
  if (node.type === 'FileDescriptorVariable') return node.name;
  if (node.type === 'Coproc') return node.name?.value ?? '';
  if (node.type !== 'ArithmeticBinary' || node.operator !== '=' || node.left.type !== 'ArithmeticWord') return '';
  return leadingIdentifier.exec(node.left.value)?.[0] ?? '';
}

/** Returns how a syntax node changes the context (arithmetic, quoted) for its children. */
function getContextChange(node: SyntaxNode): Partial<Context> {
  if (['ArithmeticExpansion', 'ArithmeticCommand', 'ArithmeticFor'].includes(node.type))
    return { isArithmetic: true, assignedTo: null };
  // In `[[ a -eq b ]]`, Bash evaluates both operands as arithmetic.
  if (node.type === 'TestBinary') return { isArithmetic: /^-(?:eq|ne|lt|le|gt|ge)$/.test(node.operator) };
  if (node.type === 'CompoundList') return plainContext;
  return ['DoubleQuoted', 'HereDocBody'].includes(node.type) ? { isQuoted: true } : {};
}
