/** A database file is missing or corrupt. */
export class Damage extends Error {
  /** @param what The text after the file name, such as "is missing". */
  constructor(file: string, what: string, options?: ErrorOptions) {
    super(`${file} ${what}`, options);
    this.name = 'Damage';
  }
}

export function asDamageIfMissing(file: string, error: unknown): unknown {
  const isMissing = error instanceof Error && 'code' in error && error.code === 'ENOENT';
  return isMissing ? new Damage(file, 'is missing') : error;
}
