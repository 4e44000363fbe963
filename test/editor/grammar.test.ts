import { readFileSync, readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import oniguruma from 'vscode-oniguruma';
import textmate from 'vscode-textmate';
import { describe, expect, test } from 'vitest';
import { configKeywords } from '../../checker/config/index.ts';
import { configTokens } from '../../checker/config/tokens.ts';
import { Source, keywordType, parseModule } from '../../compiler/internals.ts';
import { readTokens } from '../../compiler/syntax/lexer.ts';
import { findAlgorithm, moduleStart } from '../../compiler/syntax/locate.ts';
import { FairnessPrefix, StringText } from '../../compiler/syntax/tokens.ts';
import type { Vocabulary } from '../../compiler/syntax/tokens.ts';
import { configGrammar, injectionGrammar, specGrammar } from '../../tools/editor/grammar/index.ts';
import { oneIn } from '../bulk.ts';

await oniguruma.loadWASM(
  readFileSync(createRequire(import.meta.url).resolve('vscode-oniguruma/release/onig.wasm')),
);
const registry = new textmate.Registry({
  onigLib: Promise.resolve(oniguruma),
  loadGrammar: () => Promise.resolve(null),
});
const load = (grammar: object, ...injections: string[]): Promise<textmate.IGrammar> =>
  registry.addGrammar(textmate.parseRawGrammar(JSON.stringify(grammar), 'grammar.json'), injections);
const forSpecs = await load(specGrammar);
const forConfigs = await load(configGrammar);

/** The scopes of each character, without that of the file. */
function scopesOf(text: string, grammar = forSpecs): readonly string[] {
  let stack = textmate.INITIAL;
  return text.split('\n').flatMap((line) => {
    const { tokens, ruleStack } = grammar.tokenizeLine(line, stack);
    stack = ruleStack;
    const all = new Array<string>(line.length + 1).fill('');
    for (const { startIndex, endIndex, scopes } of tokens)
      all.fill(scopes.slice(1).join(' '), startIndex, endIndex);
    return all;
  });
}

/** `c` for a comment, `s` for a string, `k` for a keyword, and a dot for anything else. */
function kindOf(scopes: string): string {
  if (scopes.includes('comment')) return 'c';
  if (scopes.includes('string')) return 's';
  return /keyword\.(?:other|control)|constant\.language/.test(scopes) ? 'k' : '.';
}

/** The same letters from the compiler's lexer. Text that it does not read has none. */
function lexedKinds(source: Source): readonly (string | undefined)[] {
  const { text } = source;
  const kinds = new Array<string | undefined>(text.length).fill(undefined);
  const mark = (start: number, end: number, vocabulary: Vocabulary): ReturnType<typeof readTokens> => {
    const read = readTokens(source, { text, start, end }, vocabulary);
    for (const comment of read.comments) kinds.fill('c', comment.start, comment.end);
    for (const { tokenType, image, startOffset, endOffset } of read.tokens) {
      const isKeyword = tokenType === FairnessPrefix || keywordType(image, vocabulary) !== undefined;
      // `read` and a few other words are names too, and the grammar knows a label.
      const isLabel = /^:(?!=)/.test(text.slice(endOffset, endOffset + 2)) && /^[a-z]/.test(image);
      kinds.fill(tokenType === StringText ? 's' : isKeyword && !isLabel ? 'k' : '.', startOffset, endOffset);
    }
    return read;
  };
  const { units, span, pluscalTranslation } = parseModule(source).value;
  const { comments } = mark(moduleStart(text) ?? 0, span.end, 'module');
  const head = findAlgorithm(source, text, comments, []);
  const unit = units.find((one) => one.kind === 'algorithmUnit');
  if (head !== undefined && unit !== undefined) {
    kinds.fill('k', head.start, head.bodyStart);
    mark(head.bodyStart, unit.algorithm.span.end, head.dialect);
  }
  return kinds.fill(undefined, pluscalTranslation?.start ?? 0, pluscalTranslation?.end ?? 0);
}

/** The lines on which the grammar differs, each with the expected and the actual letters below it. */
function disagreements(
  text: string,
  expected: readonly (string | undefined)[],
  grammar = forSpecs,
): string[] {
  const actual = scopesOf(text, grammar).map(kindOf);
  return [...text.matchAll(/.+/g)].flatMap(({ 0: line, index }) => {
    const letters = (kinds: readonly (string | undefined)[]): string =>
      line.replace(/\S/g, (_, at: number) => (expected[index + at] && kinds[index + at]) ?? ' ');
    return letters(expected) === letters(actual) ? [] : [line, letters(expected), letters(actual)];
  });
}

function sourcesIn(folder: string, ending: string): readonly Source[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith(ending))
    .map((file) => new Source(file, readFileSync(`${folder}/${file}`, 'utf8')));
}

const inModule = (text: string): string => `---- MODULE M ----\n${text}\n====\n`;

describe('the grammars agree with the lexers on comments, strings and keywords', () => {
  test('in the specs of the oracle', () => {
    const sources = sourcesIn('test/oracle', '.tla');
    expect(sources.length).toBeGreaterThan(100);
    expect(oneIn(4, sources).flatMap((source) => disagreements(source.text, lexedKinds(source)))).toEqual([]);
  });

  test('in the configurations of the oracle', () => {
    const keywords: readonly string[] = [...configKeywords, 'TRUE', 'FALSE'];
    const sources = sourcesIn('test/oracle', '.cfg');
    const found = [
      ...sources,
      new Source('M.cfg', 'INIT(* a (* NEXT *) *)INITs \\* "b"\nCONSTANT P = "c:\\"'),
    ];
    const differing = found.flatMap((source) => {
      const kinds = new Array<string>(source.text.length).fill('c');
      for (const { kind, text, span } of configTokens(source).tokens)
        kinds.fill(kind === 'string' ? 's' : keywords.includes(text) ? 'k' : '.', span.start, span.end);
      return disagreements(source.text, kinds, forConfigs);
    });
    expect(sources.length).toBeGreaterThan(200);
    expect(differing).toEqual([]);
  });

  test.each([
    'A == "(* \\" \\* " \\o "IF" (* "a (* IF *) *) \\* (*\nB == x1IF \\inBOOLEAN /\\ WF_TRUE(A)',
    '(* Use --algorithm to start one, if you like. *) while == "never closed\nB == TRUE',
    '(* if --algorithm A { { l: print {"}"}; (* if *) } \\* (* if *) if\n } if "a" *) if == 1',
    '(***\n--fair algorithm\nA\nvariable ref = {};\nbegin l: skip; end algorithm; if ***) IF',
    '(* --mpcal A { archetype B(ref r) { read: r := 1; } } \\* done *) yield == TRUE',
    '---- MODULE Inner ----\nA == TRUE\n====\nB == FALSE',
  ])('in %j', (text) => {
    const source = new Source('M.tla', inModule(text));
    expect(disagreements(source.text, lexedKinds(source))).toEqual([]);
  });
});

test.each([
  ['Max(a, b) == a', 'Max', 'entity.name.function'],
  ['(* --mpcal M { archetype AServer() { l: skip } } *)', 'AServer', 'entity.name.function'],
  ['(* --algorithm M { { wait: skip } } *)', 'wait', 'entity.name.tag.label'],
  ['(* --algorithm M begin wait: skip end algorithm *)', 'wait', 'entity.name.tag.label'],
  ['(* --algorithm M { variable x \\in [a: {1},\n wait: {2}]\n; { skip } } *)', 'wait', ''],
  ['(* --algorithm M { { if (x) { skip *) Lost == 1', 'Lost', 'entity.name.function'],
  ['====\nIF ignored', 'IF', 'comment.block'],
  ['====\n---- CONFIG M ----\nINVARIANT Safe', 'INVARIANT', 'keyword.other'],
])('in %j, %s has the scope %j', (body, word, scope) => {
  const text = inModule(body);
  expect(scopesOf(text)[text.indexOf(word)]).toBe(scope);
});

test('the injection highlights MPCal in the comments of another grammar', async () => {
  await load(injectionGrammar);
  const comment = { name: 'comment.block', begin: '\\(\\*', end: '\\*\\)' };
  const host = await load({ scopeName: 'source.tlaplus', patterns: [comment] }, injectionGrammar.scopeName);
  const text = '(* if\n--mpcal M { (* a *) archetype A() { l: skip } } *) skip';
  const scopes = scopesOf(text, host);
  expect(
    [text.indexOf('if'), text.indexOf('skip'), text.lastIndexOf('skip')].map((at) => scopes[at]),
  ).toEqual(['comment.block', 'comment.block meta.embedded.block.mpcal keyword.control', '']);
});
