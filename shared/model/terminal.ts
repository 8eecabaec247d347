/** A shell on a node. */
export interface TerminalInfo {
  readonly terminalId: string;
  /** The name by which the client that opened the terminal finds it again. */
  readonly key: string;
  readonly lab: string;
  readonly node: string;
  /** `waiting`: the node is not running. A new shell opens when it starts. */
  readonly state: 'open' | 'waiting' | 'closed';
  readonly title: string;
}
