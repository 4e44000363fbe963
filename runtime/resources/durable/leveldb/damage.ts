/** A database file is missing or corrupt. */
export class Damage extends Error {
  /** @param what The text after the file name, such as "is missing". */
  constructor(file: string, what: string, options?: ErrorOptions) {
    super(`${file} ${what}`, options);
    this.name = 'Damage';
  }
}
