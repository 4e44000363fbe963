import { describe, expect, it } from 'vitest';
import { compile } from '../../../compiler/compile.ts';
import { completeSpec, diagnosticTitles, explanations } from '../../../compiler/diagnostics/index.ts';
import type { Diagnostic, DiagnosticCode, Explanation } from '../../../compiler/diagnostics/index.ts';
import { Source } from '../../../compiler/source/index.ts';

const codes = Object.keys(diagnosticTitles) as DiagnosticCode[];
const withExamples = codes.flatMap((code) => {
  const { examples, modules = {} }: Explanation = explanations[code];
  return examples === undefined ? [] : [{ code, examples, modules }];
});

type WithExamples = (typeof withExamples)[number];

/** The diagnostics from compiling an example. */
function problemsOf(text: string, { examples, modules }: WithExamples): readonly Diagnostic[] {
  const source = new Source('Example.tla', completeSpec({ kind: examples.kind, text }));
  const { diagnostics } = compile(source, {
    fileName: 'Example.ts',
    findModule: (name) => {
      const module = modules[name];
      return module === undefined ? undefined : new Source(`${name}.tla`, module);
    },
  });
  // Ignore the error that plain PlusCal cannot be compiled, which is not the point of the example.
  return diagnostics.filter(({ code }) => examples.kind !== 'pluscal' || code !== 'MP801');
}

/** The distinct codes that an example produces. */
function codesOf(text: string, explanation: WithExamples): readonly DiagnosticCode[] {
  return [...new Set(problemsOf(text, explanation).map(({ code }) => code))];
}

describe('the explanation of a diagnostic', () => {
  it.each(codes)('%s has an explanation', (code) => {
    expect(explanations[code].meaning).toMatch(/^[A-Z].*\.$/s);
  });

  it.each(withExamples)('the wrong example of $code triggers it', (explanation) => {
    const found = codesOf(explanation.examples.wrong, explanation);
    expect(found.filter((code) => !code.startsWith('MP9') || code === explanation.code)).toEqual([
      explanation.code,
    ]);
  });

  it.each(withExamples)('the example of $code is reported with a position and a hint', (explanation) => {
    const problems = problemsOf(explanation.examples.wrong, explanation);
    expect(problems).not.toEqual([]);
    for (const { span, message, hint } of problems) {
      expect(span.source.text.slice(span.start, span.end)).not.toBe('');
      expect(hint ?? `no hint: ${message}`).toMatch(/^(?!no hint).{8,}$/s);
    }
  });

  it.each(withExamples)('the right example of $code has no diagnostics', (explanation) => {
    expect(codesOf(explanation.examples.right, explanation)).toEqual([]);
  });

  it('only codes that compiling cannot trigger lack examples', () => {
    expect(codes.filter((code) => explanations[code].examples === undefined)).toEqual([
      'MP110',
      'MP210',
      'MP211',
      'MP216',
      'MP905',
      'MP907',
    ]);
  });
});
