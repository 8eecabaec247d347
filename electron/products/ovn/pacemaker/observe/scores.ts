import { xmlChild, xmlDescendants, xmlAttribute, parsePacemakerXml } from './xml.ts';

/** The scores that decide where Pacemaker places a resource. */
export interface PlacementScores {
  /**
   * The promotion score of each instance of a clone (a resource that runs on several nodes), e.g. `10` for
   * `ovndb_servers` on node-1.
   */
  readonly promotion: readonly PlacementScore[];
  /** The score of each resource that is not a clone, on each node. */
  readonly allocation: readonly PlacementScore[];
}

/** The score of a resource on a node, as printed: a number, `INFINITY` or `-INFINITY`. */
export interface PlacementScore {
  /** The id of the resource, without the number of the instance. */
  readonly resource: string;
  readonly node: string;
  readonly score: string;
}

/**
 * Parses the output of `crm_simulate -sL --output-as=xml` of Pacemaker 2.1: <allocations> with <promotion_score> and
 * <node_weight>. The final weights of a resource are those of the function `pcmk__primitive_assign`.
 * @throws LabError 'source/unreadable'
 */
export function parsePlacementScores(text: string): PlacementScores {
  const allocations = xmlChild(parsePacemakerXml(text, 'pacemaker-result'), 'allocations');
  return {
    promotion: xmlDescendants(allocations, 'promotion_score')
      .map((element) => ({
        resource: withoutInstanceNumber(xmlAttribute(element, 'id')),
        node: xmlAttribute(element, 'node'),
        score: xmlAttribute(element, 'score'),
      }))
      .filter(({ node }) => node !== ''),
    allocation: xmlDescendants(allocations, 'node_weight')
      .filter(
        (element) =>
          xmlAttribute(element, 'function') === 'pcmk__primitive_assign' &&
          !isCloneInstance(xmlAttribute(element, 'id')),
      )
      .map((element) => ({
        resource: xmlAttribute(element, 'id'),
        node: xmlAttribute(element, 'node'),
        score: xmlAttribute(element, 'score'),
      })),
  };
}

/** Removes the number of a clone's instance from its id, e.g. `:0` from `ovndb_servers:0`. */
const withoutInstanceNumber = (id: string) => id.replace(/:[0-9]+$/, '');

const isCloneInstance = (id: string) => id.includes(':');

/** Converts a printed score to a number, to compare it with others. */
export function parseScoreValue(score: string): number {
  const [, sign, digits] = /^([+-]?)(INFINITY|[0-9]+)$/.exec(score) ?? [];
  const value = digits === 'INFINITY' ? Infinity : Number(digits ?? NaN);
  return sign === '-' ? -value : value;
}
