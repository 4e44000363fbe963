import type { Route } from '../../../checker/session/index.ts';
import type { SourcePosition } from '../../../checker/trace/index.ts';
import { element } from '../dom.ts';
import type { Project } from './project.ts';

/** The right half of the page. It is about one version of the texts, so an edit closes it. */
export interface Pane {
  /** The behaviour on show. A link holds it, and Explore continues from it. */
  path?(): Route | undefined;
  onCursor?(file: string, line: number): void;
  close(): void;
}

export interface PaneSetting {
  readonly host: HTMLElement;
  readonly project: Project;
  onSource(position: SourcePosition): void;
  notify(message: string): void;
}

export function showStatus(host: HTMLElement, text: string): void {
  host.replaceChildren(element('p', { className: 'placeholder', role: 'status' }, text));
}

export function showFailure(host: HTMLElement, message: string): void {
  host.replaceChildren(element('pre', { id: 'failure', role: 'alert', tabIndex: 0 }, message));
}
