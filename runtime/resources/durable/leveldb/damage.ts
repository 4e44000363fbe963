/** A database file is missing or corrupt. */
export class Damage extends Error {
  /** Name within the directory. */
  readonly file: string;

  /** @param what The text after the file name, such as "is missing". */
  constructor(file: string, what: string, options?: ErrorOptions) {
    super(`${file} ${what}`, options);
    this.name = 'Damage';
    this.file = file;
  }
}
