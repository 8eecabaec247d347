import { isAlias, isMap, isScalar, isSeq, type Scalar } from 'yaml';
import type { TextPosition } from '../../../../shared/errors.ts';
import type { YamlFault, YamlText } from '../yaml-text.ts';

/** The maximum size of a file with its aliases expanded. Ten lines of nested aliases can stand for gigabytes. */
const maxExpandedCharacters = 256 * 1024;

interface Part {
  readonly at: TextPosition;
  /** Roughly the number of the node's characters, with aliases expanded. */
  readonly size: number;
}

/** A scalar value. */
export interface YamlLeaf extends Part {
  readonly kind: 'leaf';
  /** The parsed value. Null if nothing is written there. */
  readonly value: unknown;
  /** The value as it is written, without quotes, so that `1.10` stays `1.10`, and `true` can be a shell command. */
  readonly text: string;
  readonly scalar: Scalar | null;
}

/** A value with the position of its key. */
export interface YamlBranch {
  readonly at: TextPosition;
  readonly value: YamlTree;
}

/** A map, with its entries in the order of the file. */
export interface YamlMapTree extends Part {
  readonly kind: 'map';
  readonly entries: ReadonlyMap<string, YamlBranch>;
  /** Whether the map is written in flow style, between braces. */
  readonly inBraces: boolean;
}

/** A YAML node whose aliases and merges (`<<`) are resolved, with the position of each part. */
export type YamlTree = YamlLeaf | YamlMapTree | (Part & { readonly kind: 'list'; readonly items: readonly YamlTree[] });

/** The keys and indexes that lead to a value. */
export type YamlPath = readonly (string | number)[];

/**
 * Builds the tree of a YAML document for validation. An alias (`*name`) is replaced by the value with that anchor
 * (`&name`), and a merge (`<<`) by the keys of the merged maps. The time is proportional to the length of the text,
 * because an alias shares the tree of its anchor.
 */
export function buildYamlTree(yaml: YamlText): { readonly tree: YamlTree; readonly faults: readonly YamlFault[] } {
  const anchors = new Map<string, YamlTree>();
  const faults: YamlFault[] = [];
  const refuse = (at: TextPosition, message: string, fix: string) => faults.push({ at, message, fix });
  const emptyLeaf = (at: TextPosition): YamlLeaf => ({
    kind: 'leaf',
    at,
    size: 1,
    value: null,
    text: '',
    scalar: null,
  });
  const sumSizes = (parts: readonly YamlTree[]) => parts.reduce((size, part) => size + part.size, 1);
  let aliasedSize = 0;

  /** Returns the tree of an anchor, or an empty leaf if it is unknown or aliases have exceeded the size limit. */
  function resolveAlias(name: string, at: TextPosition): YamlTree {
    const tree = anchors.get(name);
    if (tree === undefined) {
      const fix = `Write \`&${name}\` before the value that it repeats. If the \`*\` is part of a text, put that in quotes.`;
      refuse(at, `No value above this line has the anchor \`&${name}\`.`, fix);
      return emptyLeaf(at);
    }
    const wasWithinLimit = aliasedSize <= maxExpandedCharacters;
    aliasedSize += tree.size;
    if (aliasedSize <= maxExpandedCharacters) return tree;
    const message = `With its aliases written out, the file has more than ${maxExpandedCharacters / 1024} KiB.`;
    if (wasWithinLimit) refuse(at, message, 'Repeat less with aliases.');
    return emptyLeaf(at);
  }

  function buildEntries(map: unknown): ReadonlyMap<string, YamlBranch> {
    const entries = new Map<string, YamlBranch>();
    for (const { key, keyNode, value } of yaml.entries(map)) {
      const at = yaml.getPosition(keyNode);
      const tree = build(value, at);
      if (key !== '<<') entries.set(key, { at, value: tree });
      else for (const merged of tree.kind === 'list' ? tree.items : [tree]) merge(entries, merged, at);
    }
    return entries;
  }

  /**
   * Adds the keys of a merged map that are not there yet. A non-map is only reported if no other fault can be its
   * cause.
   */
  function merge(entries: Map<string, YamlBranch>, merged: YamlTree, at: TextPosition): void {
    if (merged.kind === 'map') {
      for (const [key, branch] of merged.entries) if (!entries.has(key)) entries.set(key, branch);
    } else if (faults.length === 0) refuse(at, '`<<` can only take over the keys of a map.', 'Write `<<: *NAME`.');
  }

  /**
   * Builds the tree of any node, and records its anchor. `fallbackAt` is the position for a value that is not written.
   */
  function build(node: unknown, fallbackAt: TextPosition): YamlTree {
    if (isAlias(node)) return resolveAlias(node.source, yaml.getPosition(node));
    if (!isMap(node) && !isSeq(node) && !isScalar(node)) return emptyLeaf(fallbackAt);
    const tree = buildNode(node, fallbackAt);
    if (node.anchor !== undefined) anchors.set(node.anchor, tree);
    return tree;
  }

  function buildNode(node: unknown, fallbackAt: TextPosition): YamlTree {
    const at = yaml.getPosition(node);
    if (isSeq(node)) {
      const items = node.items.map((item) => build(item, at));
      return { kind: 'list', at, size: sumSizes(items), items };
    }
    if (isScalar(node)) {
      const text = typeof node.value === 'string' ? node.value : (node.source ?? '');
      return {
        kind: 'leaf',
        at: text === '' ? fallbackAt : at,
        size: text.length + 1,
        value: node.value,
        text,
        scalar: node,
      };
    }
    const entries = buildEntries(node);
    const size = sumSizes([...entries.values()].map(({ value }) => value)) + [...entries.keys()].join('').length;
    return { kind: 'map', at, size, entries, inBraces: isMap(node) && node.flow === true };
  }

  return { tree: build(yaml.map, yaml.getPosition(null)), faults };
}

/** Returns the node at this path with the position of its key, or else its nearest existing ancestor. */
export function findNearestBranch(tree: YamlTree, path: YamlPath): YamlBranch & { readonly exists: boolean } {
  let branch: YamlBranch = { at: tree.at, value: tree };
  for (const key of path) {
    const child = findChild(branch.value, key);
    if (child === undefined) return { ...branch, exists: false };
    branch = child;
  }
  return { ...branch, exists: true };
}

function findChild(tree: YamlTree, key: string | number): YamlBranch | undefined {
  if (tree.kind === 'map') return tree.entries.get(String(key));
  const item = tree.kind === 'list' ? tree.items[Number(key)] : undefined;
  return item && { at: item.at, value: item };
}
