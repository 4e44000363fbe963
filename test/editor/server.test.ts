import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { builtCommand } from '../built-command.ts';
import { createMessageConnection, LSPErrorCodes } from 'vscode-languageserver/node';
import type { PublishDiagnosticsParams } from 'vscode-languageserver/node';
import { runIn, temporaryFolder } from '../cli/harness.ts';
import { module } from './project.ts';

describe('mpcal-ts lsp', () => {
  it('serves a session on its standard streams, and then exits with 0', async () => {
    const folder = temporaryFolder();
    mkdirSync(join(folder, 'my lib'));
    writeFileSync(join(folder, 'my lib', 'Base.tla'), module('Base', 'Limit == 3'));
    const server = spawn(process.execPath, [builtCommand, 'lsp', '--stdio', '--module-path', 'my lib'], {
      cwd: folder,
    });
    onTestFinished(() => void server.kill());
    const client = createMessageConnection(server.stdout, server.stdin);
    client.listen();
    const published = (): Promise<PublishDiagnosticsParams> =>
      new Promise((resolve) => client.onNotification('textDocument/publishDiagnostics', resolve));
    await client.sendRequest('initialize', { processId: null, rootUri: null, capabilities: {} });

    const uri = pathToFileURL(join(folder, 'M.tla')).href;
    const text = module('M', 'EXTENDS Base\nA == (* 😀 *) Limti').replaceAll('\n', '\r\n');
    const range = { start: { line: 2, character: 14 }, end: { line: 2, character: 19 } };
    void client.sendNotification('textDocument/didOpen', {
      textDocument: { uri, version: 1, languageId: '', text },
    });
    const message = 'Limti is not defined.\nDid you mean Limit?';
    expect(await published()).toMatchObject({
      uri,
      version: 1,
      diagnostics: [{ code: 'MP201', range, message }],
    });

    const contentChanges = [{ range, text: 'Limit' }];
    void client.sendNotification('textDocument/didChange', {
      textDocument: { uri, version: 2 },
      contentChanges,
    });
    expect(await published()).toEqual({ uri, version: 2, diagnostics: [] });

    const cursor = { textDocument: { uri }, position: range.start };
    const base = pathToFileURL(join(folder, 'my lib', 'Base.tla')).href;
    expect(await client.sendRequest('textDocument/definition', cursor)).toMatchObject([{ uri: base }]);
    await expect(
      client.sendRequest('textDocument/rename', { ...cursor, newName: 'A' }),
    ).rejects.toMatchObject({
      code: LSPErrorCodes.RequestFailed,
      message: expect.stringMatching(/^Limit cannot be renamed to A\./),
    });

    await client.sendRequest('shutdown');
    void client.sendNotification('exit');
    expect(await once(server, 'exit')).toEqual([0, null]);
  });

  const rich = {
    hover: { contentFormat: ['markdown'] },
    documentSymbol: { hierarchicalDocumentSymbolSupport: true },
    codeAction: { codeActionLiteralSupport: { codeActionKind: { valueSet: [] } } },
    rename: { prepareSupport: true },
  };
  it.each([
    {
      announced: {},
      offered: { codeActionProvider: false, renameProvider: true },
      contents: { kind: 'plaintext', value: 'Limit == {3} \\ {}\n\nOperator of module M\n\nA *small* set' },
      symbols: [{ name: 'M' }, { name: 'Limit', containerName: 'M' }, { name: 'A', location: {} }],
    },
    {
      announced: rich,
      offered: { codeActionProvider: {}, renameProvider: { prepareProvider: true } },
      contents: { kind: 'markdown' },
      symbols: [{ name: 'M', children: [{ name: 'Limit' }, { name: 'A' }] }],
    },
  ])('answers in the forms that the client announces: $contents.kind', async (expected) => {
    const server = spawn(process.execPath, [builtCommand, 'lsp', '--stdio']);
    onTestFinished(() => void server.kill());
    const client = createMessageConnection(server.stdout, server.stdin);
    client.listen();
    const capabilities = { textDocument: expected.announced };
    expect(await client.sendRequest('initialize', { processId: null, capabilities })).toMatchObject({
      capabilities: expected.offered,
    });
    const text = module('M', 'Limit == {3} \\ {} \\* A *small* set\nA == Limti');
    const textDocument = { uri: 'untitled:M.tla', version: 1, languageId: '', text };
    void client.sendNotification('textDocument/didOpen', { textDocument });
    const ask = (method: string, params = {}): Promise<unknown> =>
      client.sendRequest(`textDocument/${method}`, { textDocument, ...params });
    const [start, end] = [1, 2].map((line) => ({ line, character: 1 }));
    expect(await ask('hover', { position: start })).toMatchObject({ contents: expected.contents });
    expect(await ask('documentSymbol')).toMatchObject(expected.symbols);
    const fixes = (only: string[]): Promise<unknown> =>
      ask('codeAction', { range: { start, end }, context: { diagnostics: [], only } });
    expect(await fixes(['quickfix'])).toHaveLength(1);
    expect(await fixes(['source.organizeImports'])).toEqual([]);
  });

  it('is in no script that other verbs load', () => {
    const hasServer = (name: string): boolean =>
      readFileSync(join(builtCommand, '../../programs', name), 'utf8').includes('textDocument/');
    expect(['lsp.cjs', 'main.cjs', 'check.cjs'].filter(hasServer)).toEqual(['lsp.cjs']);
  });

  it('says how it is meant to be started', async () => {
    expect(await runIn('.', 'lsp')).toMatchObject({
      code: 2,
      error: expect.stringContaining('with --stdio'),
    });
  });
});
