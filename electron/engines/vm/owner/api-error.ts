/**
 * An error response of the Docker-compatible API for virtual machines. On the client side, `docker/errors.ts`
 * translates its status and message into a LabError.
 */
export class OwnerApiError extends Error {
  constructor(
    readonly status: 400 | 403 | 404 | 409 | 500 | 501,
    message: string,
  ) {
    super(message);
  }
}
