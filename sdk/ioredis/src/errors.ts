// SPDX-License-Identifier: Apache-2.0

/** A write may or may not have run. It has not run twice. */
export class UnknownOutcomeError extends Error {
  override readonly name = 'UnknownOutcomeError';
  /** The id of `withId`, or the one that the package made. A write without keys in a cluster has none. */
  readonly id: string | Buffer | undefined;

  constructor(message: string, id: string | Buffer | undefined, cause: Error) {
    super(message, { cause });
    this.id = id;
  }
}
