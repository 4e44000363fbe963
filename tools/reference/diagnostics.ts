/** Writes the page of the compiler's diagnostics from the texts of `mpcal-ts explain`. */
import { completeSpec } from '../../compiler/diagnostics/explanations/index.ts';
import { compile, diagnosticTitles, explanations, Source } from '../../compiler/index.ts';
import type { DiagnosticCode, Explanation } from '../../compiler/index.ts';
import { code as inline, escaped, fenced, page, wrapped } from './markdown.ts';
import type { Pages } from './markdown.ts';

/** The headings, by the first digit of a code. */
const ranges = [
  'Syntax',
  'Names, modules and types',
  'Labels and control flow',
  'Macros',
  'Assignments',
  'References and mappings',
  'Process declarations and calls',
  'Unsupported constructs',
  'Warnings',
];

/** The compiler's message for the wrong example. People search for the words that they have seen. */
function messageOf(
  code: DiagnosticCode,
  { examples, modules = {}, option }: Explanation,
): string | undefined {
  if (examples === undefined) return undefined;
  const spec = new Source('Example.tla', completeSpec({ kind: examples.kind, text: examples.wrong }));
  const { diagnostics } = compile(spec, {
    fileName: 'Example.ts',
    findModule: (name) =>
      modules[name] === undefined ? undefined : new Source(`${name}.tla`, modules[name]),
    multipleWrites: option === undefined,
  });
  const found = diagnostics.find((diagnostic) => diagnostic.code === code);
  return found && `${found.severity} ${code}: ${found.message}`;
}

function section(code: DiagnosticCode): readonly string[] {
  const explanation = explanations[code];
  const { meaning, examples, modules = {}, option } = explanation;
  const blocks = [`### ${code}: ${diagnosticTitles[code]}`, wrapped(escaped(meaning))];
  if (examples === undefined) return blocks;
  // In a cycle, the wrong example is one of the modules itself.
  const others = Object.values(modules).filter((text) => text.trim() !== examples.wrong);
  for (const text of others) blocks.push('Given this module:', fenced('tla', text));
  blocks.push(
    option === undefined ? 'Wrong:' : `Wrong, with ${inline(option)}:`,
    fenced('tla', examples.wrong),
  );
  const message = messageOf(code, explanation);
  if (message !== undefined) blocks.push(fenced('text', message));
  return [...blocks, 'Right:', fenced('tla', examples.right)];
}

export function diagnosticsPage(): Pages {
  const codes = Object.keys(diagnosticTitles) as DiagnosticCode[];
  const sections = ranges.flatMap((title, index) => [
    `## ${title}`,
    ...codes.filter((code) => code.startsWith(`MP${index + 1}`)).flatMap(section),
  ]);
  return {
    'docs/reference/diagnostics.md': page('compiler/diagnostics/explanations', [
      '# Diagnostics: the MP codes',
      wrapped(`Each mistake in a spec or its configuration has a code that begins with MP, and a code never changes
        its meaning. This page explains each one, and \`npx mpcal-ts explain CODE\` prints the same explanation. Most
        examples show only the part of a spec that matters.`),
      wrapped(`The codes from MP901 on are warnings, which do not stop a command. A comment can
        [allow a single warning](../language/README.md#allowing-a-warning). For the codes of a running program, see
        [Errors](errors.md).`),
      ...sections,
    ]),
  };
}
