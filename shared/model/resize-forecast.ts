/**
 * The role of a node in one database. `voter`, `stand-by` and `spare` are those of a database with elections, and
 * `follower` is a standby of a primary. `none` means that the node has no replica.
 */
export type MemberRole = 'voter' | 'stand-by' | 'spare' | 'follower' | 'none';

/** What adding or removing a node will change. Whatever cannot be known is left out. */
export interface ResizeForecast {
  /** The node that is added or removed. Null if a challenge hides the forecast. */
  readonly node: string | null;
  readonly databases: readonly {
    readonly id: string;
    /** The role of the new node. Missing for a removal. */
    readonly role?: MemberRole;
    /** The number of voters afterwards. Missing in a database without elections. */
    readonly voters?: number;
  }[];
  /** How many arbitrary nodes the lab can lose afterwards. */
  readonly margin?: number;
  /** The headline's clause afterwards, e.g. `can lose only node-4`. Missing if the product's choices decide. */
  readonly clause?: string;
  /** The changes of the instances, gateways and databases, in whole sentences. */
  readonly effects: readonly string[];
  /** One sentence with the margin afterwards. */
  readonly outcome?: string;
  /** How to raise that margin, with the commands in backticks. They only apply after the change. */
  readonly advice?: string;
}

/** The forecast that says nothing. */
export const emptyResizeForecast: ResizeForecast = { node: null, databases: [], effects: [] };

/** Lists all sentences of a forecast, in the order in which they are shown. */
export const listForecastSentences = ({ effects, outcome, advice }: ResizeForecast): readonly string[] =>
  [...effects, outcome, advice].filter((sentence) => sentence !== undefined);
