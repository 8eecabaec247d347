/** Rethrows an error of Docker's API, unless it says that the object does not exist, as after a failed deploy. */
export function ignoreMissing(error: unknown): void {
  if ((error as { readonly statusCode?: number }).statusCode !== 404) throw error;
}
