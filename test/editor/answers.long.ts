/** The language service against independent answers. COUNT is the number of oracle entries, and SEED chooses them. */
import { writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Position } from 'vscode-languageserver';
import { checkModel, prepareModel } from '../../checker/index.ts';
import type { PreparedModel } from '../../checker/index.ts';
import type { JsonDiagnostic } from '../../compiler/diagnostics/index.ts';
import { Source } from '../../compiler/index.ts';
import { occurrencesOf } from '../../tools/editor/names/index.ts';
import { rangeOf } from '../../tools/editor/positions.ts';
import { Refusal } from '../../tools/editor/refusal.ts';
import type { Document } from '../../tools/editor/workspace.ts';
import { oracleEntries } from '../checker/oracle-entries.ts';
import { plainEntries } from '../checker/plain-entries.ts';
import { runIn, temporaryFolder } from '../cli/harness.ts';
import { seededRandom } from '../seeded-random.ts';
import type { Random } from '../seeded-random.ts';
import { filesIn, pathOf, Project, uriOf } from './project.ts';

const seed = Number(process.env['SEED'] ?? 1);
const count = Number(process.env['COUNT'] ?? 10);
const oracle = filesIn('test/oracle');

interface Entry {
  readonly spec: string;
  readonly cfg: string;
  readonly result: string;
  readonly distinct?: number;
}

/** One entry for each spec, among those whose states TLC counted and that read no logs. */
const entries = ((): readonly Entry[] => {
  const plain = plainEntries.map((entry) => ({
    ...entry,
    spec: `tla/${entry.spec}`,
    cfg: `tla/${entry.cfg}`,
  }));
  const small = [...oracleEntries, ...plain].filter(
    ({ cfg, result, distinct = Infinity }) =>
      result === 'ok' && distinct < 20_000 && !oracle[cfg]?.includes('File ='),
  );
  const random = seededRandom(seed);
  return [...new Map(small.map((entry) => [entry.spec, entry])).values()]
    .map((entry) => ({ entry, order: random() }))
    .sort((a, b) => a.order - b.order)
    .map(({ entry }) => entry)
    .slice(0, count);
})();

/** The spec comes first, then its configuration, then the modules that it mentions. */
function filesOf({ spec, cfg }: Entry): Record<string, string> {
  const paths = new Set([spec]);
  for (const path of paths)
    for (const word of oracle[path]?.match(/\w+/g) ?? [])
      if (`${dirname(spec)}/${word}.tla` in oracle) paths.add(`${dirname(spec)}/${word}.tla`);
  const [own, ...modules] = [...paths].map((path) => [basename(path), oracle[path] ?? '']);
  return Object.fromEntries([own, [basename(spec).replace(/tla$/, 'cfg'), oracle[cfg]], ...modules] as [
    string,
    string,
  ][]);
}

function pick<T>(items: readonly T[], random: Random): T {
  return items[Math.floor(random() * items.length)] as T;
}

describe(`with seed ${seed}`, () => {
  it.for(entries)("diagnostics equal the command's in $spec, with CRLF and Unicode", async (entry) => {
    const random = seededRandom(seed);
    const folder = temporaryFolder();
    const original = filesOf(entry);
    const [spec = '', cfg = ''] = Object.keys(original);
    let compared = 0;
    for (const [round, path] of [spec, spec, spec, spec, cfg, cfg].entries()) {
      const text = original[path] ?? '';
      const { index, 0: word } = pick([...text.matchAll(/(?<!^\s*\\\*.*)\b[A-Za-z]\w*/gm)], random);
      const mistake = `(* é∀😀 *) ${pick([`${word}q`, `${word}q`, `${word} ∧`, '😀'], random)}`;
      const changed = text.slice(0, index) + mistake + text.slice(index + word.length);
      const files = { ...original, [path]: round % 2 === 0 ? changed.replaceAll('\n', '\r\n') : changed };
      for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
      const { out } = await runIn(folder, 'check', spec, '--json', '--depth', '1');
      const { diagnostics = [] } = JSON.parse(out) as { readonly diagnostics?: readonly JsonDiagnostic[] };
      const expected = diagnostics
        .filter(({ severity }) => severity === 'error')
        .map(({ code, message, hint, place: { file, line, column, endLine, endColumn } }) =>
          [
            file,
            line,
            column,
            endLine,
            endColumn,
            code,
            hint === null ? message : `${message}\n${hint}`,
          ].join(),
        );

      const { service } = new Project(files);
      service.workspace.open(uriOf(cfg), files[cfg] ?? '');
      const found = [...service.diagnostics()].flatMap(([own, problems]) =>
        problems
          .filter(({ severity }) => severity === 1)
          .map(({ code, message, range: ownRange, relatedInformation: [first] = [] }) => {
            const { uri, range } =
              first?.message === 'in the spec' ? first.location : { uri: own, range: ownRange };
            const place = [range.start, range.end].flatMap(({ line, character }) => [
              line + 1,
              character + 1,
            ]);
            return [pathOf(uri), ...place, code, message].join();
          }),
      );
      expect(found.sort(), `${path} with ${mistake} at ${index}`).toEqual(expected.sort());
      compared += expected.length;
    }
    expect(compared).toBeGreaterThan(0);
  });

  it.for(entries)('renaming every name of $spec keeps the number of states', async (entry) => {
    let files = filesOf(entry);
    const declarationsIn = (path: string): readonly Position[] => {
      const { workspace } = new Project(files).service;
      const document = workspace.document(uriOf(path)) as Document;
      return occurrencesOf(document, workspace)
        .filter(
          ({ role, span, text }) => role === 'declaration' && span.source === document && /^\w/.test(text),
        )
        .sort((a, b) => b.span.start - a.span.start)
        .map(({ span }) => rangeOf(span).start);
    };
    let [spec = ''] = Object.keys(files);
    let tried = 0;
    let renamed = 0;
    for (const path of Object.keys(files).filter((name) => name.endsWith('.tla'))) {
      // The module's own name comes last, because its file then moves.
      for (let index = 0, total = declarationsIn(path).length; index < total; index += 1) {
        const name = (tried += 1) % 2 === 0 ? `q${tried}` : `ALongerName${tried}`;
        const project = new Project(files);
        try {
          files = project.after(
            project.service.rename(uriOf(path), declarationsIn(path)[index] as Position, name, true),
          );
          renamed += 1;
        } catch (error) {
          if (!(error instanceof Refusal)) throw error;
          expect.soft(error.message).toMatch(/relies on the name|may or may not be|is built in/);
        }
        if (!(spec in files)) spec = `${name}.tla`;
      }
    }
    expect(renamed).toBeGreaterThan(0.8 * tried);
    const read = (name: string): Source | undefined =>
      name in files ? new Source(name, files[name] ?? '') : undefined;
    const { value, diagnostics } = prepareModel({
      source: read(spec) as Source,
      config: read(spec.replace(/tla$/, 'cfg')),
      findModule: (name) => read(`${name}.tla`),
    });
    expect(diagnostics.filter(({ severity }) => severity === 'error').map(({ message }) => message)).toEqual(
      [],
    );
    const { report } = await checkModel(value as PreparedModel, { onPrint: () => undefined });
    expect(report).toMatchObject({ result: 'ok', distinct: entry.distinct });
  });

  // A cut can also leave a valid module, as in `CONSTANTS Nod`. Each lost name is then an error of its own, and so is
  // each binding of the shortened name.
  it.for(entries)(
    'cutting any line of $spec throws nothing, and gives at most three errors, or one for each lost name',
    (entry) => {
      const random = seededRandom(seed);
      const files = filesOf(entry);
      const { service, uri } = new Project(files);
      const lines = (oracle[entry.spec] ?? '').split('\n');
      for (const [line, text] of lines.entries()) {
        if (text.trim() === '') continue;
        const position = { line, character: pick([...text.matchAll(/\S/g)], random).index };
        service.workspace.open(uri, lines.with(line, text.slice(0, position.character)).join('\n'));
        const errors = [...service.diagnostics().values()].flat().filter(({ severity }) => severity === 1);
        const place = `line ${line + 1}, column ${position.character + 1}: ${errors.map(({ message }) => message).join(' ')}`;
        expect
          .soft(
            errors.filter(({ code }) => code === undefined),
            place,
          )
          .toEqual([]);
        const isValid = !errors.some(({ code }) => /^MP10/.test(String(code)));
        const lost = new Set(
          errors.filter(({ code }) => isValid && code === 'MP201').map(({ message }) => message),
        );
        const clashes = errors.filter(({ code }) => isValid && code === 'MP203').length;
        expect
          .soft(errors.length - Math.max(0, lost.size - 1) - Math.max(0, clashes - 1), place)
          .toBeLessThanOrEqual(3);
        for (const feature of ['definition', 'hover', 'completions', 'references', 'outline'] as const)
          service[feature](uri, position);
        try {
          service.format(uri);
        } catch (error) {
          if (!(error instanceof Refusal)) throw error;
        }
      }
    },
  );
});
