import { typescriptLanguage } from '@codemirror/lang-javascript';
import { EditorState } from '@codemirror/state';
import { EditorView } from '@codemirror/view';
import { commonSetup } from './editors.ts';
import type { Compiled } from './messages.ts';
import { showFailure, showStatus } from './pane.ts';
import type { Pane, PaneSetting } from './pane.ts';
import { startWorker } from './start-worker.ts';

/** CodeMirror would scroll the page too. On a narrow screen, that would hide the spec while the user types in it. */
const ownScrolling = EditorView.scrollHandler.of((view, { head }, { y }) => {
  if (y === 'start') view.scrollDOM.scrollTop = view.lineBlockAt(head).top - 5 * view.defaultLineHeight;
  return y === 'start';
});

/** Shows the compiled module. It scrolls to the code of the spec's line that has the cursor. */
export function showTypeScript({ host, project }: PaneSetting, cursor?: readonly [string, number]): Pane {
  let view: EditorView | undefined;
  const scrollTo = (anchor: number): void =>
    view?.dispatch({
      selection: { anchor },
      effects: EditorView.scrollIntoView(anchor, { y: 'start' }),
    });
  const onCursor = (file: string, line: number): void => {
    // Generated code names each statement's place in a comment. A statement may start on an earlier line.
    const places = [
      ...(view?.state.doc.toString().matchAll(/(?:\/\/|\*) (?:\S+, )?([\w.-]+\.tla):(\d+)/g) ?? []),
    ];
    const [nearest] = places
      .filter((place) => place[1] === file && Number(place[2]) <= line)
      .sort((a, b) => Number(b[2]) - Number(a[2]));
    if (nearest !== undefined) scrollTo(nearest.index);
  };
  showStatus(host, 'Compiling…');
  const worker = startWorker<Compiled>({ kind: 'compile', project }, (reply) => {
    worker.close();
    if (reply.kind === 'failed') return showFailure(host, reply.message);
    const label = EditorView.contentAttributes.of({ 'aria-label': 'Generated TypeScript' });
    const extensions = [commonSetup, typescriptLanguage, EditorState.readOnly.of(true), label, ownScrolling];
    view = new EditorView({ doc: reply.typescript, extensions });
    host.replaceChildren(view.dom);
    scrollTo(Math.max(0, reply.typescript.indexOf('// -------- archetype')));
    if (cursor !== undefined) onCursor(...cursor);
  });
  return {
    onCursor,
    close() {
      worker.close();
      view?.destroy();
    },
  };
}
