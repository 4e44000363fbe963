import { spawn } from 'node:child_process';
import { CheckerError, readTrace } from '../../../checker/index.ts';
import type { SpecTexts } from '../../../checker/index.ts';
import { check } from '../../../compiler/index.ts';
import type { Source } from '../../../compiler/index.ts';
import { prepareTexts, restartsOf, settingsOf } from '../../checking/model-run.ts';
import type { RestartArguments } from '../../checking/model-run.ts';
import { readSpec } from '../../checking/spec-files.ts';
import type { SpecArguments } from '../../checking/spec-files.ts';
import { InputProblem, UsageError } from '../../failures.ts';
import { readText } from '../../files.ts';
import { pathOf } from '../../inputs.ts';
import { exitCode } from '../../terminal.ts';
import type { ExitCode, Terminal } from '../../terminal.ts';
import { serveExplorer } from './server.ts';
import type { ThreadData } from './threads.ts';

interface ExploreRequest extends SpecArguments, RestartArguments {
  readonly settings: string | undefined;
  readonly check: boolean;
  readonly replay: string | undefined;
  readonly port: number | undefined;
  readonly open: boolean;
}

/** Serves the explorer until Ctrl-C. Throws InputProblem and UsageError. */
export async function runExplore(request: ExploreRequest, terminal: Terminal): Promise<ExitCode> {
  const { port = 0 } = request;
  if (!Number.isInteger(port) || port < 0 || port > 65535)
    throw new UsageError('--port: expected a whole number from 0 to 65535');
  if (request.check && request.replay !== undefined)
    throw new UsageError('--check and --replay both choose the first trace. Give one of them.');
  const settings = await settingsOf(request.settings, terminal);
  const texts = { ...readSpec(request, terminal), ...restartsOf(request, terminal), settings };
  if (prepareTexts(texts, { json: false, warnings: undefined }, terminal) === undefined)
    return exitCode.inputProblem;
  const replay = request.replay === undefined ? undefined : traceText(request.replay, terminal);
  const page = { title: texts.source.name, check: request.check, replay };
  const server = await serveExplorer(port, page, specReader(request, terminal, settings));
  const interrupted = new Promise<void>((resolve) => terminal.onInterrupt?.(resolve, true));
  terminal.out(`Exploring ${texts.source.name} at\n  ${server.address}\n`);
  const exception = settings === undefined ? '' : `, except those of ${settings.file}`;
  terminal.out(`The page follows your edits${exception}. Press Ctrl-C to stop.\n`);
  if (request.open && terminal.keyboard?.screen !== undefined) openBrowser(server.oneTimeAddress, terminal);
  await interrupted;
  await server.close();
  return exitCode.ok;
}

function traceText(file: string, terminal: Terminal): string {
  const text = readText(pathOf(file, terminal));
  try {
    readTrace(text);
    return text;
  } catch (error) {
    throw error instanceof CheckerError
      ? new InputProblem(`${file}: ${error.message}`, { cause: error })
      : error;
  }
}

/**
 * Returns a function that reads the spec with the modules that it uses, without evaluating anything. A session sees no
 * other module. Finding the modules takes a compilation, so that is repeated only after an edit.
 */
export function specReader(
  request: SpecArguments & RestartArguments,
  terminal: Terminal,
  settings?: SpecTexts['settings'],
): () => ThreadData {
  const textOf = ({ name, text }: Source): ThreadData['source'] => ({ name, text });
  const asked = new Set<string>();
  let known = '';
  return () => {
    const { source, findModule, config, ...options } = readSpec(request, terminal);
    const texts = (): Pick<ThreadData, 'source' | 'modules'> => ({
      source: textOf(source),
      modules: [...asked].flatMap((name) => {
        const module = findModule(name);
        return module === undefined ? [] : [[name, textOf(module)] as const];
      }),
    });
    let read = texts();
    if (JSON.stringify(read) !== known) {
      asked.clear();
      check(source, { findModule: (name) => (asked.add(name), findModule(name)) });
      read = texts();
      known = JSON.stringify(read);
    }
    return {
      ...read,
      config: config && textOf(config),
      settings: { ...options, ...restartsOf(request, terminal), settings },
    };
  };
}

function openBrowser(address: string, terminal: Terminal): void {
  const openers: Partial<Record<NodeJS.Platform, string>> = { darwin: 'open', win32: 'explorer.exe' };
  spawn(openers[process.platform] ?? 'xdg-open', [address], { stdio: 'ignore', detached: true })
    .on('error', () => terminal.error('No browser could be started. Open the address yourself.\n'))
    .unref();
}
