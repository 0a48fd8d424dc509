/** The values from which something was derived last. They are compared by identity, so that a check costs nearly nothing. */
export class Basis {
  #values: readonly unknown[] | undefined;

  /** Whether any value is another one than in the previous call. True in the first call. */
  isNew(...values: readonly unknown[]): boolean {
    const before = this.#values;
    if (before !== undefined && values.every((value, at) => value === before[at])) return false;
    this.#values = values;
    return true;
  }

  forget(): void {
    this.#values = undefined;
  }
}
