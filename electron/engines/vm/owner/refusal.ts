/** A response with an error status. `docker/errors.ts` translates status and message to a LabError. */
export class Refusal extends Error {
  constructor(
    readonly status: 400 | 403 | 404 | 409 | 500 | 501,
    message: string,
  ) {
    super(message);
  }
}
