import { readdirSync, readFileSync } from 'node:fs';
import type { Location, Position, TextEdit, WorkspaceEdit } from 'vscode-languageserver';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { LanguageService } from '../../tools/editor/index.ts';

const root = 'file:///project/';

export const uriOf = (path: string): string => root + path;
export const pathOf = (uri: string): string => uri.slice(root.length);

export function module(name: string, units: string): string {
  return `---- MODULE ${name} ----\n${units}\n====\n`;
}

/** The specs and configurations in a folder of the repository. */
export function filesIn(folder: string): Record<string, string> {
  const url = new URL(`../../${folder}/`, import.meta.url);
  const paths = readdirSync(url, { recursive: true, encoding: 'utf8' }).filter((path) =>
    /\.(?:tla|cfg)$/.test(path),
  );
  return Object.fromEntries(paths.map((path) => [path, readFileSync(new URL(path, url), 'utf8')]));
}

/** Files in memory with a language service. A `▮` marks the cursor, and its file is open. Without one, the first file is. */
export class Project {
  readonly files: Record<string, string>;
  readonly service: LanguageService;
  readonly uri: string;
  readonly position: Position;

  constructor(marked: Readonly<Record<string, string>>) {
    const entries = Object.entries(marked);
    const [path = '', text = ''] = entries.find(([, each]) => each.includes('▮')) ?? entries[0] ?? [];
    this.files = { ...marked, [path]: text.replace('▮', '') };
    this.uri = uriOf(path);
    this.position = documentOf(text).positionAt(text.indexOf('▮'));
    this.service = new LanguageService({
      read: (uri) => this.files[pathOf(uri)],
      list: (folder) =>
        Object.keys(this.files)
          .filter((each) => uriOf(each).replace(/[^/]*$/, '') === folder)
          .map((each) => each.replace(/.*\//, '')),
      publish: ({ name, text: copy }) => {
        this.files[`copies/${name}`] = copy;
        return uriOf(`copies/${name}`);
      },
    });
    this.service.workspace.open(this.uri, text.replace('▮', ''));
  }

  /** `M.tla:3 MP201` */
  problems(): readonly string[] {
    return [...this.service.diagnostics()].flatMap(([uri, diagnostics]) =>
      diagnostics.map(({ range, code }) => `${pathOf(uri)}:${range.start.line + 1} ${code}`),
    );
  }

  /** Each location as its line, with `▸` at its start. */
  lines(locations: readonly Location[]): readonly string[] {
    return locations.map(({ uri, range: { start } }) => {
      const line = this.files[pathOf(uri)]?.split('\n')[start.line] ?? '';
      return `${line.slice(0, start.character)}▸${line.slice(start.character)}`.trim();
    });
  }

  /** The files after an edit, applied by the protocol's own library. */
  after({ changes = {}, documentChanges = [] }: WorkspaceEdit): Record<string, string> {
    const files = { ...this.files };
    const edit = (uri: string, edits: readonly TextEdit[]): void => {
      files[pathOf(uri)] = TextDocument.applyEdits(documentOf(files[pathOf(uri)] ?? ''), [...edits]);
    };
    for (const [uri, edits] of Object.entries(changes)) edit(uri, edits);
    for (const change of documentChanges) {
      if ('edits' in change) edit(change.textDocument.uri, change.edits as TextEdit[]);
      else if (change.kind === 'rename') {
        files[pathOf(change.newUri)] = files[pathOf(change.oldUri)] ?? '';
        delete files[pathOf(change.oldUri)];
      }
    }
    return files;
  }

  renamed(newName: string): Record<string, string> {
    return this.after(this.service.rename(this.uri, this.position, newName, true));
  }
}

function documentOf(text: string): TextDocument {
  return TextDocument.create('', '', 0, text);
}

/** A spec with most kinds of names. */
export const shop = module(
  'Shop',
  `EXTENDS Integers, Sequences
CONSTANT Limit \\* The most orders.
\\* Twice a number.
Double(n) == 2 * n
\\* @values AClerk.count: Nat
(* --mpcal Shop {
  macro bump(counter) { counter := counter + step; }
  procedure Log(ref out) { note: out := <<>>; return; }
  mapping macro Queue {
    read { await Len($variable) > 0; yield Head($variable); }
    write { yield Append($variable, $value); }
  }
  archetype AClerk(ref orders, ref log)
  variables count = 0, step = 1;
  {
    serve: while (count < Limit) {
      with (order = [size |-> Double(count)]) {
        orders := order.size;
      };
      bump(count);
      call Log(ref log);
    rest: goto serve;
    }
  }
  variables orders = <<>>, journal = <<>>;
  fair process (Clerk \\in {1}) == instance AClerk(ref orders, ref journal)
    mapping @1 via Queue;
} *)
Queue_Commit(value) == value
Inv == pc[1] = "rest" => \\A i \\in DOMAIN orders : orders[i] < Double(Limit)`,
);

/** Puts the cursor into a text. `marked` is a part of it, with `▮`. */
export function at(text: string, marked: string): string {
  const part = marked.replace('▮', '');
  if (!text.includes(part)) throw new Error(`the text has no ${part}`);
  return text.replace(part, () => marked);
}
