import { Source } from '../../compiler/internals.ts';

/** The files outside the editor. */
export interface Files {
  /** Undefined if there is no such file. Throws if it is unreadable. */
  read(uri: string): string | undefined;
  /** The names of the files in a folder, whose URI ends in a slash. Empty if there is no such folder. */
  list(folderUri: string): readonly string[];
  /** Writes the text of a built-in module where an editor can open it, and returns the URI. */
  publish?(module: Source): string;
}

/** One version of a file. Messages show its base name. */
export class Document extends Source {
  readonly uri: string;

  constructor(uri: string, text: string) {
    super(decoded(uri.slice(folderOf(uri).length)), text);
    this.uri = uri;
  }

  get folder(): string {
    return folderOf(this.uri);
  }

  /** The name without its extension. */
  get stem(): string {
    return this.name.replace(/\.\w+$/, '');
  }

  get isConfig(): boolean {
    return this.name.endsWith('.cfg');
  }
}

export function folderOf(uri: string): string {
  return uri.slice(0, uri.lastIndexOf('/') + 1);
}

/** Editors differ in the characters that they escape, so URIs are compared in this form. */
function decoded(uri: string): string {
  try {
    return decodeURIComponent(uri);
  } catch {
    return uri;
  }
}

/** A result, with a test for each input that tells whether it is unchanged. */
interface Remembered {
  readonly value: unknown;
  readonly inputs: ReadonlyMap<string, () => boolean>;
}

/** The open documents on top of the files, and the results that were computed from them. */
export class Workspace {
  private readonly files: Files;
  /** The folders in which modules are looked for after the spec's own. */
  private readonly modulePath: readonly string[];
  private readonly opened = new Map<string, Document>();
  private readonly saved = new Map<string, Document>();
  private readonly results = new WeakMap<Document, Map<unknown, Remembered>>();
  /** The inputs of the running computation. */
  private inputs: Map<string, () => boolean> | undefined;

  constructor(files: Files, modulePath: readonly string[]) {
    this.files = files;
    this.modulePath = modulePath;
  }

  open(uri: string, text: string): void {
    if (this.opened.get(decoded(uri))?.text !== text) this.opened.set(decoded(uri), new Document(uri, text));
  }

  close(uri: string): void {
    this.opened.delete(decoded(uri));
  }

  get openDocuments(): readonly Document[] {
    return [...this.opened.values()];
  }

  /** Returns the same object for as long as the text is the same. */
  document(uri: string): Document | undefined {
    const found = this.current(uri);
    this.inputs?.set(uri, () => this.current(uri) === found);
    return found;
  }

  documentsIn(folder: string, extension: '.tla' | '.cfg'): readonly Document[] {
    const names = this.namesIn(folder);
    this.inputs?.set(folder, () => this.namesIn(folder).join('/') === names.join('/'));
    return names.flatMap((name) =>
      name.endsWith(extension) ? (this.document(folder + encodeURIComponent(name)) ?? []) : [],
    );
  }

  /** Looks for modules as the command line does. */
  moduleFinder({ folder: own }: Document): (name: string) => Document | undefined {
    return (name) => {
      for (const folder of [own, ...this.modulePath]) {
        const found = this.document(`${folder}${name}.tla`);
        if (found !== undefined) return found;
      }
      return undefined;
    };
  }

  modulesAround({ folder }: Document): readonly Document[] {
    return [folder, ...this.modulePath].flatMap((each) => this.documentsIn(each, '.tla'));
  }

  /** Calls `compute`, unless all that it read from this workspace last time is unchanged. */
  remember<T>(compute: (document: Document, workspace: Workspace) => T, document: Document): T {
    const results = this.results.get(document) ?? new Map<unknown, Remembered>();
    this.results.set(document, results);
    const outer = this.inputs;
    let result = results.get(compute);
    if (result === undefined || ![...result.inputs.values()].every((isSame) => isSame())) {
      const inputs = (this.inputs = new Map());
      try {
        result = { value: compute(document, this), inputs };
      } finally {
        this.inputs = outer;
      }
      results.set(compute, result);
    }
    for (const [key, isSame] of result.inputs) outer?.set(key, isSame);
    return result.value as T;
  }

  /** A copy in which some files have other texts. Undefined deletes a file. */
  with(texts: ReadonlyMap<string, string | undefined>): Workspace {
    const changed = new Map([...texts].map(([uri, text]) => [decoded(uri), text]));
    const read = (uri: string): string | undefined =>
      changed.has(decoded(uri)) ? changed.get(decoded(uri)) : this.current(uri)?.text;
    const copy = new Workspace({ read, list: (folder) => this.namesIn(folder) }, this.modulePath);
    for (const [key, document] of [...this.saved, ...this.opened]) copy.saved.set(key, document);
    for (const [uri, text] of texts) if (text !== undefined) copy.open(uri, text);
    return copy;
  }

  private current(uri: string): Document | undefined {
    const key = decoded(uri);
    const open = this.opened.get(key);
    if (open !== undefined) return open;
    const text = this.files.read(uri);
    if (text === undefined) this.saved.delete(key);
    else if (this.saved.get(key)?.text !== text) this.saved.set(key, new Document(uri, text));
    return this.saved.get(key);
  }

  private namesIn(folder: string): readonly string[] {
    const open = this.openDocuments.filter((document) => decoded(document.folder) === decoded(folder));
    return [...new Set([...this.files.list(folder), ...open.map(({ name }) => name)])].sort();
  }
}
