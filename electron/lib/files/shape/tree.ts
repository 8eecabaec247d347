import { isAlias, isMap, isScalar, isSeq, type Scalar } from 'yaml';
import type { TextPosition } from '../../../../shared/errors.ts';
import type { YamlFault, YamlText } from '../yaml-text.ts';

/** The maximum size of a file with its aliases expanded. Ten lines of nested aliases can stand for gigabytes. */
const maxExpandedCharacters = 256 * 1024;

interface TreeNodeBase {
  readonly at: TextPosition;
  /** Roughly the number of the node's characters, with aliases expanded. */
  readonly size: number;
}

/** A scalar value. */
export interface YamlLeaf extends TreeNodeBase {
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
export interface YamlMapTree extends TreeNodeBase {
  readonly kind: 'map';
  readonly entries: ReadonlyMap<string, YamlBranch>;
  /** Whether the map is written between braces. */
  readonly isFlowStyle: boolean;
}

/** A YAML node whose aliases and merges (`<<`) are resolved, with the position of each value. */
export type YamlTree =
  | YamlLeaf
  | YamlMapTree
  | (TreeNodeBase & { readonly kind: 'list'; readonly items: readonly YamlTree[] });

/** The keys and indexes that lead to a value. */
export type YamlPath = readonly (string | number)[];

/**
 * Builds the tree of a YAML document for validation. An alias (`*name`) is replaced by the value with that anchor
 * (`&name`), and a merge (`<<`) by the keys of the merged maps. The time is proportional to the length of the text,
 * because an alias shares the tree of its anchor.
 */
export function buildYamlTree(yaml: YamlText): { readonly tree: YamlTree; readonly errors: readonly YamlFault[] } {
  const anchors = new Map<string, YamlTree>();
  const errors: YamlFault[] = [];
  const addError = (at: TextPosition, message: string, fix: string) => errors.push({ position: at, message, fix });
  const emptyLeaf = (at: TextPosition): YamlLeaf => ({
    kind: 'leaf',
    at,
    size: 1,
    value: null,
    text: '',
    scalar: null,
  });
  const sumSizes = (children: readonly YamlTree[]) => children.reduce((size, child) => size + child.size, 1);
  let expandedAliasSize = 0;

  /** Returns the tree of an anchor, or an empty leaf if it is unknown or aliases have exceeded the size limit. */
  function resolveAlias(name: string, at: TextPosition): YamlTree {
    const tree = anchors.get(name);
    if (tree === undefined) {
      const fix = `Write \`&${name}\` before the value that it repeats. If the \`*\` is part of a text, put that in quotes.`;
      addError(at, `No value above this line has the anchor \`&${name}\`.`, fix);
      return emptyLeaf(at);
    }
    const wasWithinLimit = expandedAliasSize <= maxExpandedCharacters;
    expandedAliasSize += tree.size;
    if (expandedAliasSize <= maxExpandedCharacters) return tree;
    const message = `With its aliases written out, the file has more than ${maxExpandedCharacters / 1024} KiB.`;
    if (wasWithinLimit) addError(at, message, 'Repeat less with aliases.');
    return emptyLeaf(at);
  }

  function buildEntries(map: unknown): ReadonlyMap<string, YamlBranch> {
    const entries = new Map<string, YamlBranch>();
    for (const { key, keyNode, value } of yaml.entries(map)) {
      const at = yaml.getPosition(keyNode);
      const tree = buildTree(value, at);
      if (key !== '<<') entries.set(key, { at, value: tree });
      else for (const merged of tree.kind === 'list' ? tree.items : [tree]) mergeEntries(entries, merged, at);
    }
    return entries;
  }

  /**
   * Adds the keys of a merged map that are not there yet. Merging anything else is only reported if there is no earlier
   * error, which could be its cause.
   */
  function mergeEntries(entries: Map<string, YamlBranch>, merged: YamlTree, at: TextPosition): void {
    if (merged.kind === 'map') {
      for (const [key, branch] of merged.entries) if (!entries.has(key)) entries.set(key, branch);
    } else if (errors.length === 0) addError(at, '`<<` can only take over the keys of a map.', 'Write `<<: *NAME`.');
  }

  /** Builds the tree of any node, and records its anchor. @param fallbackPosition the position of an empty value */
  function buildTree(node: unknown, fallbackPosition: TextPosition): YamlTree {
    if (isAlias(node)) return resolveAlias(node.source, yaml.getPosition(node));
    if (!isMap(node) && !isSeq(node) && !isScalar(node)) return emptyLeaf(fallbackPosition);
    const tree = buildCollectionOrScalar(node, fallbackPosition);
    if (node.anchor !== undefined) anchors.set(node.anchor, tree);
    return tree;
  }

  function buildCollectionOrScalar(node: unknown, fallbackPosition: TextPosition): YamlTree {
    const at = yaml.getPosition(node);
    if (isSeq(node)) {
      const items = node.items.map((item) => buildTree(item, at));
      return { kind: 'list', at, size: sumSizes(items), items };
    }
    if (isScalar(node)) {
      const text = typeof node.value === 'string' ? node.value : (node.source ?? '');
      return {
        kind: 'leaf',
        at: text === '' ? fallbackPosition : at,
        size: text.length + 1,
        value: node.value,
        text,
        scalar: node,
      };
    }
    const entries = buildEntries(node);
    const size = sumSizes([...entries.values()].map(({ value }) => value)) + [...entries.keys()].join('').length;
    return { kind: 'map', at, size, entries, isFlowStyle: isMap(node) && node.flow === true };
  }

  return { tree: buildTree(yaml.map, yaml.getPosition(null)), errors };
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
