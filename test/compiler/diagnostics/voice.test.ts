// Checks the wording of diagnostics in two ways. Reading the sources covers messages that are hard to trigger.
// Compiling broken specs covers messages that are assembled from pieces.
import { readdirSync, readFileSync } from 'node:fs';
import ts from 'typescript';
import { describe, expect, it } from 'vitest';
import { check } from '../../../compiler/compile.ts';
import { completeSpec, explanations } from '../../../compiler/diagnostics/index.ts';
import type { Diagnostic, Explanation } from '../../../compiler/diagnostics/index.ts';
import { Source } from '../../../compiler/source/index.ts';
import { oneIn } from '../../bulk.ts';

type Role = 'message' | 'hint' | 'note';
type Wording = readonly [role: Role, text: string];

/** Replaces an interpolation or a name from the spec. It can start or end a sentence. */
const hole = '…';

/** The first words of hints. Add a verb here when a new hint needs it. */
const imperatives = new Set(
  `Access Add Apply Assign Begin Bind Break Check Choose Close Complete Declare Define End Evaluate Give Include Indent
  Initialise Instantiate Keep Make Merge Move Name Pass Put Read Refer Remove Rename Reorder Rewrite Run Select
  Separate Shorten Split Start Store Translate Use Write Yield`.split(/\s+/),
);

const unidiomatic =
  /\b(?<![Tt]here )is no\b|\b(stands?|behind|anew|wants|wanted|told|speaks? of|go(es)? on)\b|^What /;

/** Returns the rule that a text breaks, if any. */
function faultOf([role, text]: Wording): string | undefined {
  if (unidiomatic.test(text)) return 'unidiomatic phrase';
  if (role === 'note') return /^[A-Z][a-z]|\.$/.test(text) ? 'not a caption' : undefined;
  if (/^(?!pcal\.trans|defaultInitValue)[a-z]/.test(text)) return 'no capital';
  if (!/[.?…]$/.test(text)) return 'no full stop';
  if (role === 'message' || text.startsWith('Did you mean ')) return undefined;
  return imperatives.has(text.split(' ')[0] ?? '') ? undefined : 'not imperative';
}

function faultsOf(wordings: readonly Wording[]): readonly string[] {
  const faults = wordings.flatMap((wording) => {
    const fault = faultOf(wording);
    return fault === undefined ? [] : [`${fault}: ${wording[1]}`];
  });
  return [...new Set(faults)];
}

/** The literal texts that an expression can evaluate to. */
function textsOf(node: ts.Node | undefined): readonly string[] {
  if (node === undefined) return [];
  if (ts.isStringLiteralLike(node)) return [node.text];
  if (ts.isConditionalExpression(node)) return [node.whenTrue, node.whenFalse].flatMap(textsOf);
  if (!ts.isTemplateExpression(node)) return [];
  return [[node.head.text, ...node.templateSpans.map(({ literal }) => literal.text)].join(hole)];
}

/** True if a `{ span, message }` object is a related note. The other such objects are problems that a function returns. */
function isRelated({ parent: object }: ts.Node): boolean {
  const holder = ts.findAncestor(
    object,
    (node) => ts.isArrayLiteralExpression(node) || ts.isArrowFunction(node) || ts.isStatement(node),
  );
  return holder === undefined || !ts.isReturnStatement(holder);
}

/** Finds the arguments of calls such as `errorAt('MP101', span, message)`, values named `hint`, and related notes. */
function wordingsIn(file: ts.SourceFile): readonly Wording[] {
  const found: Wording[] = [];
  const add = (role: Role, node: ts.Node | undefined): void => {
    for (const text of textsOf(node)) found.push([role, text]);
  };
  const visit = (node: ts.Node): void => {
    if (ts.isCallExpression(node)) {
      const [first, second, third, fourth] = node.arguments;
      const callee = node.expression.getText();
      if (textsOf(first).some((text) => /^MP\d+$/.test(text))) {
        add('message', third);
        add('hint', fourth);
      } else if (callee === 'this.refused') {
        add('message', second);
        add('hint', third);
      } else if (callee === 'nameHint') add('hint', second);
    } else if (ts.isPropertyAssignment(node) || ts.isVariableDeclaration(node)) {
      const name = node.name.getText();
      if (/hint$/i.test(name)) add('hint', node.initializer);
      if (name === 'message' && /^\{\s*span\b/.test(node.parent.getText()))
        add(isRelated(node) ? 'note' : 'message', node.initializer);
    }
    ts.forEachChild(node, visit);
  };
  visit(file);
  return found;
}

/** The source files of a folder that deal with diagnostics. */
function sourcesIn(folder: string): readonly ts.SourceFile[] {
  const root = new URL(`../../../${folder}/`, import.meta.url);
  return readdirSync(root, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
    .map((name) => ({ name, text: readFileSync(new URL(name, root), 'utf8') }))
    .filter(({ text }) => /'MP\d+'|this\.refused/.test(text))
    .map(({ name, text }) => ts.createSourceFile(name, text, ts.ScriptTarget.Latest, true));
}

/** The wrong example of an explanation, and each copy of it with one token removed. */
function brokenSpecs({ examples }: Explanation): readonly string[] {
  if (examples === undefined) return [];
  const { kind, wrong } = examples;
  const copies = [...wrong.matchAll(/\w+|[^\w\s]+/g)].map(
    ({ 0: token, index }) => wrong.slice(0, index) + wrong.slice(index + token.length),
  );
  return [wrong, ...oneIn(8, copies)].map((text) => completeSpec({ kind, text }));
}

function wordingsOf({ message, hint, related, span }: Diagnostic): readonly Wording[] {
  const names = new Set(span.source.text.match(/\w+/g));
  const masked = (text: string): string => text.replace(/^\w+/, (word) => (names.has(word) ? hole : word));
  return [
    ['message', masked(message)],
    ...(hint === undefined ? [] : [['hint', hint] as const]),
    ...related.map((note): Wording => ['note', masked(note.message)]),
  ];
}

describe('the voice of diagnostics', () => {
  it.each([
    ['compiler', 250],
    ['checker', 30],
  ])('messages in %s are sentences, and hints are imperative', (folder, atLeast) => {
    const wordings = sourcesIn(folder).flatMap(wordingsIn);
    expect(faultsOf(wordings)).toEqual([]);
    expect(wordings.length).toBeGreaterThan(atLeast);
  });

  it('messages about broken specs are sentences, and hints are imperative', () => {
    const diagnostics = Object.values(explanations)
      .flatMap(brokenSpecs)
      .flatMap((text) => check(new Source('Example.tla', text), { findModule: () => undefined }).diagnostics);
    expect(faultsOf(diagnostics.flatMap(wordingsOf))).toEqual([]);
    expect(new Set(diagnostics.map(({ code }) => code)).size).toBeGreaterThan(40);
  });

  it('explanations follow the rules for messages', () => {
    expect(faultsOf(Object.values(explanations).map(({ meaning }) => ['message', meaning]))).toEqual([]);
  });

  it.each([
    ['message', 'this string is never closed.', 'no capital'],
    ['message', 'This string is never closed', 'no full stop'],
    ['message', 'This is no sequence.', 'unidiomatic phrase'],
    ['hint', 'Positions count from 1.', 'not imperative'],
    ['note', 'Declared here.', 'not a caption'],
  ] as const)('the voice check rejects the %s "%s"', (role, text, fault) => {
    expect(faultOf([role, text])).toBe(fault);
  });
});
