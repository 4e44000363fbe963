import {
  DidChangeWatchedFilesNotification,
  LSPErrorCodes,
  MessageType,
  ResponseError,
  ShowMessageNotification,
  TextDocuments,
  TextDocumentSyncKind,
} from 'vscode-languageserver';
import type { ClientCapabilities, Connection, ServerCapabilities } from 'vscode-languageserver';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { hoverFor, offeredTo, outlineFor } from './plain-forms.ts';
import { Refusal } from './refusal.ts';
import { LanguageService } from './service.ts';
import type { Files } from './workspace.ts';

/** Diagnostics wait for a pause in typing. */
const pauseMilliseconds = 150;

const capabilities: ServerCapabilities = {
  textDocumentSync: { openClose: true, change: TextDocumentSyncKind.Incremental, save: true },
  codeActionProvider: { codeActionKinds: ['quickfix'] },
  definitionProvider: true,
  referencesProvider: true,
  documentHighlightProvider: true,
  hoverProvider: true,
  documentSymbolProvider: true,
  completionProvider: { triggerCharacters: ['!', '.'] },
  renameProvider: { prepareProvider: true },
  documentFormattingProvider: true,
};

/** Serves the Language Server Protocol on a connection, and starts to listen. See `LanguageService` for `modulePath`. */
export function startServer(connection: Connection, files: Files, modulePath: readonly string[] = []): void {
  const service = new LanguageService(files, modulePath);
  const documents = new TextDocuments(TextDocument);
  let client: ClientCapabilities = {};
  let timer: ReturnType<typeof setTimeout> | undefined;
  /** The last diagnostics of each file, so that only changes are sent. */
  let published = new Map<string, string>();

  const publish = (): void => {
    const before = published;
    const current = service.diagnostics();
    published = new Map();
    for (const uri of new Set([...before.keys(), ...current.keys()])) {
      const diagnostics = current.get(uri) ?? [];
      const version = documents.get(uri)?.version;
      const params = { uri, diagnostics, ...(version === undefined ? {} : { version }) };
      if (current.has(uri)) published.set(uri, JSON.stringify(params));
      if (before.get(uri) !== JSON.stringify(params)) void connection.sendDiagnostics(params);
    }
  };
  const publishSoon = (): void => {
    clearTimeout(timer);
    timer = setTimeout(publish, pauseMilliseconds);
  };

  connection.onInitialize((params) => {
    client = params.capabilities;
    return { capabilities: offeredTo(client, capabilities), serverInfo: { name: 'mpcal-ts' } };
  });
  connection.onInitialized(() => {
    if (client.workspace?.didChangeWatchedFiles?.dynamicRegistration !== true) return;
    const watchers = [{ globPattern: '**/*.{tla,cfg}' }];
    void connection.client.register(DidChangeWatchedFilesNotification.type, { watchers });
  });
  connection.onShutdown(() => clearTimeout(timer));
  connection.onDidChangeWatchedFiles(publishSoon);
  documents.onDidSave(publishSoon);
  documents.onDidChangeContent(({ document }) => {
    service.workspace.open(document.uri, document.getText());
    publishSoon();
  });
  documents.onDidClose(({ document }) => {
    service.workspace.close(document.uri);
    publishSoon();
  });

  connection.onCodeAction(
    answer((uri, { range, context }) =>
      context.only?.some((kind) => kind === '' || kind === 'quickfix') === false
        ? []
        : service.quickFixes(uri, range),
    ),
  );
  connection.onDefinition(answer((uri, { position }) => service.definition(uri, position)));
  connection.onReferences(
    answer((uri, { position, context }) => service.references(uri, position, context.includeDeclaration)),
  );
  connection.onDocumentHighlight(answer((uri, { position }) => service.highlights(uri, position)));
  connection.onHover(answer((uri, { position }) => hoverFor(client, service.hover(uri, position))));
  connection.onDocumentSymbol(answer((uri) => outlineFor(client, uri, service.outline(uri))));
  connection.onCompletion(answer((uri, { position }) => service.completions(uri, position)));
  connection.onPrepareRename(answer((uri, { position }) => service.prepareRename(uri, position)));
  connection.onRenameRequest(
    answer((uri, { position, newName }) => {
      const operations = client.workspace?.workspaceEdit?.resourceOperations ?? [];
      return service.rename(
        uri,
        position,
        newName,
        operations.includes('rename'),
        (message) =>
          void connection.sendNotification(ShowMessageNotification.type, {
            type: MessageType.Warning,
            message,
          }),
      );
    }),
  );
  connection.onDocumentFormatting(answer((uri) => service.format(uri)));
  documents.listen(connection);
  connection.listen();
}

/** Makes a handler that passes a refusal's message on unchanged. */
function answer<Params extends { readonly textDocument: { readonly uri: string } }, Result>(
  handle: (uri: string, params: Params) => Result,
): (params: Params) => Result {
  return (params) => {
    try {
      return handle(params.textDocument.uri, params);
    } catch (error) {
      throw error instanceof Refusal ? new ResponseError(LSPErrorCodes.RequestFailed, error.message) : error;
    }
  };
}
