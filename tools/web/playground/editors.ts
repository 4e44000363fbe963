import { closeCompletion, currentCompletions, selectedCompletionIndex } from '@codemirror/autocomplete';
import { syntaxHighlighting } from '@codemirror/language';
import { forEachDiagnostic, lintGutter, setDiagnosticsEffect } from '@codemirror/lint';
import type { LSPClient } from '@codemirror/lsp-client';
import { Compartment, EditorState, Prec } from '@codemirror/state';
import type { Extension } from '@codemirror/state';
import { EditorView } from '@codemirror/view';
import { classHighlighter } from '@lezer/highlight';
import { basicSetup } from 'codemirror';
import type { SourcePosition } from '../../../checker/trace/index.ts';
import { byId, element } from '../dom.ts';
import type { Languages } from './highlight.ts';
import { moduleName } from './project.ts';
import type { Project } from './project.ts';

/** Most lines end in a name. Enter accepts a completion only if it continues that name, or if the user has chosen it. */
function dropUnwantedCompletion({ key }: KeyboardEvent, view: EditorView): boolean {
  const { state } = view;
  if (key !== 'Enter' || selectedCompletionIndex(state) !== 0) return false;
  const { head } = state.selection.main;
  const word = /\w*$/.exec(state.sliceDoc(state.doc.lineAt(head).from, head))?.[0] ?? '';
  const labels = currentCompletions(state).map(({ label }) => label.replace(/^\\/, ''));
  if (labels.includes(word) || labels[0]?.startsWith(word) !== true) closeCompletion(view);
  return false;
}

export const commonSetup: Extension = [
  Prec.highest([
    EditorView.domEventHandlers({ keydown: dropUnwantedCompletion }),
    // An inserted `)` would be left over after `(* ... *)`, and `'` is a prime.
    EditorState.languageData.of(() => [{ closeBrackets: { brackets: [] } }]),
  ]),
  basicSetup,
  syntaxHighlighting(classHighlighter),
];

interface OpenFile {
  name: string;
  readonly view: EditorView;
}

export interface EditorEvents {
  onEdit(): void;
  onCursor(file: string, line: number): void;
}

/** The part of an editor that depends on the name of its file. */
const naming = new Compartment();
const uriPrefix = 'file:///';

/** One editor for each file of a project, with their tabs and the line that shows the first problem. */
export class Editors {
  private readonly client: LSPClient;
  private readonly languages: Languages;
  private readonly events: EditorEvents;
  /** The spec, its configuration, and then the further files. */
  private files: OpenFile[] = [];
  private shown: OpenFile | undefined;

  constructor(client: LSPClient, languages: Languages, events: EditorEvents) {
    this.client = client;
    this.languages = languages;
    this.events = events;
    client.workspace.displayFile = (uri) =>
      Promise.resolve(this.show(this.named(uri.slice(uriPrefix.length))));
  }

  get project(): Project {
    const [spec, config, ...files] = this.files.map(
      ({ name, view }) => [name, view.state.doc.toString()] as const,
    );
    return { spec: spec?.[1] ?? '', config: config?.[1] ?? '', files };
  }

  open(project: Project): void {
    for (const { view } of this.files) view.destroy();
    this.files = [];
    this.create(`${moduleName(project)}.tla`, project.spec);
    this.create(`${moduleName(project)}.cfg`, project.config);
    for (const [name, text] of project.files) this.create(name, text);
    this.show(this.files[0]);
  }

  /** Adds a file. If one has that name, its text is replaced in a way that Undo reverts. */
  add(name: string, text: string): void {
    const known = this.named(name);
    known?.view.dispatch({ changes: { from: 0, to: known.view.state.doc.length, insert: text } });
    this.show(known ?? this.create(name, text));
    this.events.onEdit();
  }

  /** Moves the cursor. Returns false if the file has no editor. */
  reveal({ file, line, column }: SourcePosition): boolean {
    const view = this.show(this.named(file));
    if (view === null) return false;
    const { from, to } = view.state.doc.line(Math.min(line, view.state.doc.lines));
    const anchor = Math.min(from + column - 1, to);
    view.dispatch({ selection: { anchor }, effects: EditorView.scrollIntoView(anchor, { y: 'center' }) });
    view.focus();
    return true;
  }

  private named(name: string): OpenFile | undefined {
    return this.files.find((file) => file.name === name);
  }

  private create(name: string, doc: string): OpenFile {
    const listener = EditorView.updateListener.of(({ docChanged, selectionSet, transactions, state }) => {
      if (docChanged && file === this.files[0]) this.followModuleName();
      if (docChanged) this.events.onEdit();
      if (selectionSet) this.events.onCursor(file.name, state.doc.lineAt(state.selection.main.head).number);
      if (transactions.some(({ effects }) => effects.some((effect) => effect.is(setDiagnosticsEffect))))
        this.showProblems();
    });
    const extensions = [commonSetup, lintGutter(), listener, naming.of(this.extensionsFor(name))];
    const file: OpenFile = { name, view: new EditorView({ doc, extensions }) };
    this.files.push(file);
    return file;
  }

  private extensionsFor(name: string): Extension {
    const label = EditorView.contentAttributes.of({ 'aria-label': name, tabindex: '0' });
    const language = name.endsWith('.tla')
      ? this.languages.spec
      : name.endsWith('.cfg')
        ? this.languages.config
        : undefined;
    // A module header may repeat the name of a further file, but the server takes each name once.
    if (language === undefined || this.named(name) !== undefined) return [label, language ?? []];
    return [label, language, this.client.plugin(uriPrefix + name, language.name)];
  }

  private followModuleName(): void {
    const module = moduleName(this.project);
    for (const file of this.files.slice(0, 2)) {
      const name = module + file.name.slice(-'.tla'.length);
      if (name === file.name) continue;
      file.view.dispatch({ effects: naming.reconfigure(this.extensionsFor(name)) });
      file.name = name;
      this.showTabs();
    }
  }

  private remove(file: OpenFile): void {
    if (!confirm(`Remove ${file.name} from this spec?`)) return;
    file.view.destroy();
    this.files = this.files.filter((other) => other !== file);
    this.show(this.files[0])?.focus();
    this.events.onEdit();
  }

  private show(file: OpenFile | undefined): EditorView | null {
    if (file === undefined) return null;
    if (file !== this.shown) byId('editor').replaceChildren(file.view.dom);
    this.shown = file;
    this.showTabs();
    this.showProblems();
    return file.view;
  }

  private showTabs(): void {
    const tabs = this.files.flatMap((file, index) => {
      const isShown = file === this.shown;
      const tab = element(
        'button',
        { ariaCurrent: String(isShown), onclick: () => this.show(file)?.focus() },
        file.name,
      );
      const remove = element(
        'button',
        { ariaLabel: `Remove ${file.name}`, onclick: () => this.remove(file) },
        '×',
      );
      return isShown && index >= 2 ? [tab, remove] : [tab];
    });
    byId('tabs').replaceChildren(...tabs);
  }

  private showProblems(): void {
    const problems: (SourcePosition & { readonly severity: string; readonly message: string })[] = [];
    for (const { name: file, view } of this.files)
      forEachDiagnostic(view.state, ({ severity, message }, from) => {
        const line = view.state.doc.lineAt(from);
        problems.push({ file, line: line.number, column: from - line.from + 1, severity, message });
      });
    const first = problems.find(({ severity }) => severity === 'error') ?? problems[0];
    const button = byId('problem');
    button.hidden = first === undefined;
    if (first === undefined) return;
    const more = problems.length > 1 ? ` (and ${problems.length - 1} more)` : '';
    button.className = first.severity;
    button.textContent = `${first.file}:${first.line}: ${first.message}${more}`;
    button.onclick = () => this.reveal(first);
  }
}
