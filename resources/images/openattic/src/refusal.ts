/** A request that cannot be carried out, with its HTTP status. */
export class OpenAtticError extends Error {
  constructor(
    readonly status: number,
    message: string,
    /** What to do about it. */
    readonly hint: string | null = null,
  ) {
    super(message);
  }
}
