import {
  Source,
  checkModel,
  memorySurroundings,
  placeText,
  prepareModel,
  renderDiagnostics,
  renderTrace,
} from '../../checker/browser.ts';
import type { CheckReport } from '../../checker/browser.ts';
import type { CheckRequest, CheckStatus } from './messages.ts';

const MOST_PRINTED_LINES = 200;

function send(status: CheckStatus): void {
  postMessage(status);
}

function counts({ distinct, depth }: Pick<CheckReport, 'distinct' | 'depth'>): string {
  return `${distinct.toLocaleString('en')} distinct states, depth ${depth}`;
}

function reasons({ explanation }: CheckReport): readonly string[] {
  const part = explanation?.falsePart;
  if (part !== undefined)
    return [`because ${part.text} is ${part.value ? 'TRUE' : 'FALSE'} (${placeText(part.place)})`];
  return (explanation?.waiting ?? []).flatMap(({ label, waitsFor }) =>
    waitsFor.map(({ text, place }) => `${label} is blocked at ${text} (${placeText(place)})`),
  );
}

async function check({ spec, config, files }: CheckRequest): Promise<CheckStatus> {
  const name = /-{4,}\s*MODULE\s+(\w+)/.exec(spec)?.[1] ?? 'Spec';
  const printed: string[] = [];
  const onPrint = (line: string): void => {
    if (printed.length < MOST_PRINTED_LINES) printed.push(line);
    else printed[MOST_PRINTED_LINES] = 'Further output is not shown.';
  };
  const { value, diagnostics } = prepareModel({
    source: new Source(`${name}.tla`, spec),
    config: new Source(`${name}.cfg`, config),
    findModule: (module) => {
      const text = files.get(`${module}.tla`);
      return text === undefined ? undefined : new Source(`${module}.tla`, text);
    },
    surroundings: memorySurroundings(files),
  });
  const problems = diagnostics.length === 0 ? [] : [renderDiagnostics(diagnostics, { color: false })];
  if (value === undefined)
    return { kind: 'failed', verdict: 'The spec cannot be checked', details: problems, states: [] };
  const { report } = await checkModel(value, {
    onPrint,
    onProgress: (progress) =>
      send({ kind: 'running', verdict: 'Checking…', details: [counts(progress)], states: [] }),
  });
  const { result, message, notes, trace } = report;
  return {
    kind: result === 'ok' || result === 'incomplete' ? result : 'failed',
    verdict: message,
    details: [...reasons(report), counts(report), ...notes, ...problems, ...printed],
    states: trace === undefined ? [] : renderTrace(trace).trimEnd().split('\n\n'),
  };
}

addEventListener('message', ({ data }: MessageEvent<CheckRequest>) => {
  check(data).then(send, (error: unknown) => {
    const cause = error instanceof Error ? error.message : String(error);
    send({ kind: 'failed', verdict: 'The check failed', details: [cause], states: [] });
  });
});
