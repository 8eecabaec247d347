import { isAlias, isMap, isScalar, isSeq, type Scalar } from 'yaml';
import type { TextPosition } from '../../../../shared/errors.ts';
import type { YamlFault, YamlText } from '../yaml-text.ts';

/** Most characters of a file when its aliases are written out. Ten lines of nested aliases can stand for gigabytes. */
const largestExpanded = 256 * 1024;

interface Part {
  readonly at: TextPosition;
  /** About the number of its characters, with aliases written out. */
  readonly size: number;
}

/** One value. */
export interface Leaf extends Part {
  readonly kind: 'leaf';
  /** Null if nothing is written there. */
  readonly value: unknown;
  /** As it is written, without quotes: `1.10` stays `1.10`, and `true` is also a command. */
  readonly text: string;
  readonly scalar: Scalar | null;
}

/** A value with the place of its key. */
export interface Branch {
  readonly at: TextPosition;
  readonly value: Tree;
}

/** Keys with values, in the order of the file. */
export interface MapTree extends Part {
  readonly kind: 'map';
  readonly entries: ReadonlyMap<string, Branch>;
  /** Whether it is written between braces. */
  readonly inBraces: boolean;
}

/** YAML whose aliases and merges (`<<`) are resolved, with the place of each part. */
export type Tree = Leaf | MapTree | (Part & { readonly kind: 'list'; readonly items: readonly Tree[] });

/** The keys and indexes that lead to a value. */
export type Path = readonly (string | number)[];

/** The time is in proportion to the length of the text, because an alias shares the tree of its anchor. */
export function treeOf(yaml: YamlText): { readonly tree: Tree; readonly faults: readonly YamlFault[] } {
  const anchors = new Map<string, Tree>();
  const faults: YamlFault[] = [];
  const refuse = (at: TextPosition, message: string, fix: string) => faults.push({ at, message, fix });
  const nothing = (at: TextPosition): Leaf => ({ kind: 'leaf', at, size: 1, value: null, text: '', scalar: null });
  const sum = (parts: readonly Tree[]) => parts.reduce((size, part) => size + part.size, 1);
  let aliased = 0;

  function resolve(name: string, at: TextPosition): Tree {
    const tree = anchors.get(name);
    if (tree === undefined) {
      const fix = `Write \`&${name}\` before the value that it repeats. If the \`*\` is part of a text, put that in quotes.`;
      refuse(at, `No value above this line has the anchor \`&${name}\`.`, fix);
      return nothing(at);
    }
    const wasSmall = aliased <= largestExpanded;
    aliased += tree.size;
    if (aliased <= largestExpanded) return tree;
    const message = `With its aliases written out, the file has more than ${largestExpanded / 1024} KiB.`;
    if (wasSmall) refuse(at, message, 'Repeat less with aliases.');
    return nothing(at);
  }

  function entriesOf(map: unknown): ReadonlyMap<string, Branch> {
    const entries = new Map<string, Branch>();
    for (const { key, keyNode, value } of yaml.entries(map)) {
      const at = yaml.placeOf(keyNode);
      const tree = build(value, at);
      if (key !== '<<') entries.set(key, { at, value: tree });
      else for (const merged of tree.kind === 'list' ? tree.items : [tree]) merge(entries, merged, at);
    }
    return entries;
  }

  function merge(entries: Map<string, Branch>, merged: Tree, at: TextPosition): void {
    if (merged.kind === 'map') {
      for (const [key, branch] of merged.entries) if (!entries.has(key)) entries.set(key, branch);
    } else if (faults.length === 0) refuse(at, '`<<` can only take over the keys of a map.', 'Write `<<: *NAME`.');
  }

  function build(node: unknown, near: TextPosition): Tree {
    if (isAlias(node)) return resolve(node.source, yaml.placeOf(node));
    if (!isMap(node) && !isSeq(node) && !isScalar(node)) return nothing(near);
    const tree = written(node, near);
    if (node.anchor !== undefined) anchors.set(node.anchor, tree);
    return tree;
  }

  function written(node: unknown, near: TextPosition): Tree {
    const at = yaml.placeOf(node);
    if (isSeq(node)) {
      const items = node.items.map((item) => build(item, at));
      return { kind: 'list', at, size: sum(items), items };
    }
    if (isScalar(node)) {
      const text = typeof node.value === 'string' ? node.value : (node.source ?? '');
      return {
        kind: 'leaf',
        at: text === '' ? near : at,
        size: text.length + 1,
        value: node.value,
        text,
        scalar: node,
      };
    }
    const entries = entriesOf(node);
    const size = sum([...entries.values()].map(({ value }) => value)) + [...entries.keys()].join('').length;
    return { kind: 'map', at, size, entries, inBraces: isMap(node) && node.flow === true };
  }

  return { tree: build(yaml.map, yaml.placeOf(null)), faults };
}

/** The part at this path with the place of its key, or the nearest one above it that exists. */
export function nearest(tree: Tree, path: Path): Branch & { readonly exists: boolean } {
  let branch: Branch = { at: tree.at, value: tree };
  for (const key of path) {
    const next = below(branch.value, key);
    if (next === undefined) return { ...branch, exists: false };
    branch = next;
  }
  return { ...branch, exists: true };
}

function below(tree: Tree, key: string | number): Branch | undefined {
  if (tree.kind === 'map') return tree.entries.get(String(key));
  const item = tree.kind === 'list' ? tree.items[Number(key)] : undefined;
  return item && { at: item.at, value: item };
}
