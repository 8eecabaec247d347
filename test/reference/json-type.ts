import { join } from 'node:path';
import ts from 'typescript';

/** What a JSON value can be. The members of a union are merged. */
export interface JsonType {
  /** `string`, `number`, `boolean`, `null`, and literals as JSON. */
  readonly plain: readonly string[];
  /** The type of its items, if it can be a list. */
  readonly items: JsonType | undefined;
  /** The type of its values, if it can be an object with any keys. */
  readonly values: JsonType | undefined;
  /** If it can be an object with known keys. The same list for each use of a type. */
  readonly keys: readonly JsonKey[] | undefined;
  /** The name of the interface or alias that declares `keys`, if `shared/public/` has given it one. */
  readonly name: string | undefined;
  /** The comment of the type, or `''`. */
  readonly comment: string;
}

export interface JsonKey {
  readonly name: string;
  /** Its place in the order of declaration, in which inherited keys come first. */
  readonly position: number;
  readonly isOptional: boolean;
  readonly type: JsonType;
  /** The comments of the key and of the alias that names its type, or `''`. */
  readonly comment: string;
}

/** Reads types of `shared/public/` with the compiler. @throws if one has a part that is not JSON */
export function readPublicTypes<Name extends string>(...names: readonly Name[]): Record<Name, JsonType> {
  const file = join(import.meta.dirname, '..', '..', 'shared', 'public', 'index.ts');
  const program = ts.createProgram([file], {
    strict: true,
    module: ts.ModuleKind.NodeNext,
    allowImportingTsExtensions: true,
    lib: ['lib.es5.d.ts'],
    types: [],
  });
  const checker = program.getTypeChecker();
  const read = typeReader(checker);
  const source = program.getSourceFile(file);
  const module = source && checker.getSymbolAtLocation(source);
  const entries = names.map((name) => {
    const symbol = module && checker.tryGetMemberInModuleExports(name, module);
    if (symbol === undefined) throw new Error(`shared/public/ does not export ${name}.`);
    return [name, read([checker.getDeclaredTypeOfSymbol(symbol)], name)];
  });
  return Object.fromEntries(entries) as Record<Name, JsonType>;
}

const isOurs = (symbol: ts.Symbol | undefined): symbol is ts.Symbol =>
  symbol?.declarations?.[0]?.getSourceFile().isDeclarationFile === false;

/** The compiler's own order is no use for `Pick` and `Omit`, where it depends on what else the compiler has read. */
function listDeclaredKeys(type: ts.Type): string[] {
  if (type.isIntersection()) return type.types.flatMap(listDeclaredKeys);
  const offsetOf = ({ declarations }: ts.Symbol) => declarations?.[0]?.pos ?? 0;
  const keys = type.getProperties().toSorted((a, b) => offsetOf(a) - offsetOf(b));
  return [...(type.getBaseTypes() ?? []).flatMap(listDeclaredKeys), ...keys.map(({ name }) => name)];
}

/** The name of an interface, or of an alias for an object or for a union of objects. */
function nameOf(types: readonly ts.Type[], objects: readonly ts.Type[]): string | undefined {
  const [only] = new Set(types.map((type) => type.getNonNullableType()));
  const symbol = only?.aliasSymbol ?? (only?.isClassOrInterface() ? only.symbol : undefined);
  const isWhole = objects.length === (only?.isUnion() ? only.types.length : 1);
  return isWhole && isOurs(symbol) ? symbol.name : undefined;
}

function typeReader(checker: ts.TypeChecker) {
  const known = new Map<ts.Type, readonly JsonKey[]>();
  const commentOf = (symbol?: ts.Symbol) =>
    ts.displayPartsToString(symbol?.getDocumentationComment(checker)).replaceAll(/\s+/g, ' ');

  /**
   * The compiler forgets an alias of a plain type, and one in a union with null, so it is taken from the declaration.
   */
  function aliasesOf(node: ts.TypeNode | undefined): ts.Symbol[] {
    if (node !== undefined && ts.isUnionTypeNode(node)) return node.types.flatMap(aliasesOf);
    const named = node && ts.isTypeReferenceNode(node) ? checker.getSymbolAtLocation(node.typeName) : undefined;
    const symbol = named && named.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(named) : named;
    return isOurs(symbol) && symbol.flags & ts.SymbolFlags.TypeAlias ? [symbol] : [];
  }

  function keysOf(objects: readonly ts.Type[], path: string): JsonKey[] {
    const names = new Set(objects.flatMap((object) => object.getProperties().map(({ name }) => name)));
    const declared = [...new Set(objects.flatMap(listDeclaredKeys))];
    return [...names].map((name) => {
      const found = objects.flatMap((object) => object.getProperty(name) ?? []);
      const aliases = found.flatMap(({ declarations }) => aliasesOf(declarations?.find(ts.isPropertySignature)?.type));
      const comments = new Set([...found, ...aliases].map(commentOf));
      const types = found.map((symbol) => checker.getTypeOfSymbol(symbol));
      return {
        name,
        position: declared.indexOf(name),
        isOptional: found.length < objects.length || found.some(({ flags }) => flags & ts.SymbolFlags.Optional),
        type: read(types, `${path}.${name}`),
        comment: [...comments].join(' ').trim(),
      };
    });
  }

  function plainOf(type: ts.Type, path: string): string {
    const text = checker.typeToString(type);
    if (/^(string|number|null|true|false|".*"|\d+)$/.test(text)) return text;
    if (type.flags & ts.TypeFlags.StringLike) return 'string';
    throw new Error(`${path} is ${text}, which is not JSON.`);
  }

  function read(types: readonly ts.Type[], path: string): JsonType {
    const members = [...new Set(types.flatMap((type) => (type.isUnion() ? type.types : [type])))];
    const isObject = (type: ts.Type) => (type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection)) !== 0;
    const lists = members.filter((type) => checker.isArrayType(type));
    const others = members.filter((type) => isObject(type) && !lists.includes(type));
    const objects = others.filter((type) => type.getStringIndexType() === undefined);
    const items = lists.flatMap((list) => list.getNumberIndexType() ?? []);
    const values = others.flatMap((type) => type.getStringIndexType() ?? []);
    const plain = members
      .filter((type) => !isObject(type) && !(type.flags & ts.TypeFlags.Undefined))
      .map((type) => plainOf(type, path))
      .toSorted();
    const isBoolean = plain.includes('true') && plain.includes('false');
    const [object] = objects;
    if (object !== undefined && !known.has(object)) {
      // Known before it is filled, since a type can contain itself.
      const keys: JsonKey[] = [];
      known.set(object, keys);
      keys.push(...keysOf(objects, path));
    }
    return {
      plain: isBoolean ? ['boolean', ...plain.filter((one) => one !== 'true' && one !== 'false')] : plain,
      items: items.length === 0 ? undefined : read(items, `${path}[]`),
      values: values.length === 0 ? undefined : read(values, `${path}.*`),
      keys: object && known.get(object),
      name:
        object &&
        nameOf(
          types.filter((type) => !(type.flags & ts.TypeFlags.Undefined)),
          objects,
        ),
      comment: objects.length === 1 ? commentOf(object?.getSymbol()) : '',
    };
  }
  return read;
}
