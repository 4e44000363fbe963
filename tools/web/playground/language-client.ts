import type { Language } from '@codemirror/language';
import { LSPClient, languageServerExtensions } from '@codemirror/lsp-client';
import purify from 'dompurify';
import type { Failed } from './messages.ts';
import { startWorker } from './start-worker.ts';

/** Hovers quote a spec's comments as Markdown, and the spec may come from a stranger's link. */
const harmless = {
  ALLOWED_TAGS: ['p', 'br', 'hr', 'pre', 'code', 'span', 'em', 'strong', 'ul', 'ol', 'li'],
  ALLOWED_ATTR: ['class'],
};

/** Starts the language server in a worker, and connects CodeMirror's client to it. */
export function connectLanguageServer(language: Language, onFailure: (message: string) => void): LSPClient {
  const handlers = new Set<(message: string) => void>();
  const worker = startWorker<object>({ kind: 'language' }, (reply) => {
    if ('jsonrpc' in reply) for (const handler of handlers) handler(JSON.stringify(reply));
    else onFailure((reply as Failed).message);
  });
  return new LSPClient({
    rootUri: 'file:///',
    extensions: languageServerExtensions(),
    highlightLanguage: () => language,
    sanitizeHTML: (html) => purify.sanitize(html, harmless),
    // The first request waits for the download of the worker.
    timeout: 120_000,
  }).connect({
    send: (message) => worker.send(JSON.parse(message)),
    subscribe: (handler) => handlers.add(handler),
    unsubscribe: (handler) => handlers.delete(handler),
  });
}
