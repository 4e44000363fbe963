import { isMap, isNode, isPair, isScalar, LineCounter, parseDocument, visit } from 'yaml';
import type { Document, Node, Pair } from 'yaml';
import { messageOf, showValue } from '../../shared/text.ts';

/** An error in a configuration file. */
export interface ConfigProblem {
  /** Path of the key, such as `servers.2.mailboxAddr`; empty for the file as a whole. */
  readonly key: string;
  /** The value found, or undefined if the key is missing. */
  readonly value: unknown;
  /** True if the value is left out, because it may be a secret in the wrong place. */
  readonly isHidden?: boolean;
  /** Completes the phrase "expected ...". */
  readonly expected: string;
  /** A suggested fix. */
  readonly hint?: string;
  /** Lines and columns start at 1. */
  readonly line: number;
  readonly column: number;
}

/** Lists every problem in an invalid configuration. */
export class ConfigError extends Error {
  readonly code = 'RAFTKVS_CONFIG';
  readonly problems: readonly ConfigProblem[];

  constructor(fileName: string, problems: readonly ConfigProblem[], options?: ErrorOptions) {
    super(problems.map((problem) => describe(fileName, problem)).join('\n'), options);
    this.name = 'ConfigError';
    this.problems = problems;
  }
}

function describe(fileName: string, problem: ConfigProblem): string {
  const { key, value, isHidden, expected, hint, line, column } = problem;
  const subject = key === '' ? '' : `${key}: `;
  const found = value === undefined ? ', but it is missing' : `, but found ${showValue(value)}`;
  return `${fileName}:${line}:${column}: ${subject}expected ${expected}${isHidden === true ? '' : found}${hint === undefined ? '' : ` (${hint})`}`;
}

/** A parsed file with the positions of its keys. */
export interface ConfigText {
  /** The content as plain data. Undefined if the YAML is invalid; see `problems`. */
  readonly content: unknown;
  readonly problems: readonly ConfigProblem[];
  /** Returns the position of the key at `path`, or of its nearest existing ancestor. */
  position(path: readonly PropertyKey[]): { readonly line: number; readonly column: number };
}

/** Reads YAML, keeping positions. Ids may be written as numbers: paths compare keys as text. */
export function readConfigText(text: string): ConfigText {
  const lines = new LineCounter();
  const document = parseDocument(text, {
    lineCounter: lines,
    strict: true,
    uniqueKeys: true,
    prettyErrors: false,
    // Otherwise the library prints its own warning about keys that are lists, which we already report.
    logLevel: 'error',
  });
  const place = (offset: number): { line: number; column: number } => {
    const { line, col } = lines.linePos(offset);
    return { line: Math.max(1, line), column: Math.max(1, col) };
  };
  const problemAt = (offset: number, reason: string): ConfigProblem => {
    const { line, column } = place(offset);
    const found = isInSecretSection(text, line)
      ? { value: undefined, isHidden: true }
      : { value: lineAt(text, line) };
    return { key: '', ...found, expected: `well-formed YAML: ${reason}`, line, column };
  };
  // Warnings count as errors, because an unknown tag would silently change a value.
  const faults = [...document.errors, ...document.warnings].map(({ code, pos, message }) =>
    problemAt(pos[0], code === 'MULTIPLE_DOCS' ? 'only one document' : message),
  );
  const aliases = faults.length > 0 ? [] : aliasesOf(document);
  const problems = [
    ...faults,
    ...aliases.flatMap(({ offset, fault }) => (fault === undefined ? [] : [problemAt(offset, fault)])),
  ];
  let content: unknown;
  if (problems.length === 0) {
    try {
      content = document.toJS();
    } catch (error) {
      // Nested aliases can expand beyond the available memory.
      problems.push(problemAt(aliases[0]?.offset ?? 0, messageOf(error)));
    }
  }
  return { content, problems, position: (path) => place(offsetOf(document, path)) };
}

interface AliasUse {
  readonly offset: number;
  /** The reason the alias cannot be resolved, if any. */
  readonly fault: string | undefined;
}

function aliasesOf(document: Document): readonly AliasUse[] {
  const uses: AliasUse[] = [];
  visit(document, {
    Alias: (_, alias, path) => {
      const target = alias.resolve(document);
      const fault =
        target === undefined
          ? `the alias *${alias.source} has no anchor &${alias.source} before it`
          : path.includes(target)
            ? `the alias *${alias.source} refers to a node that contains it`
            : undefined;
      uses.push({ offset: alias.range?.[0] ?? 0, fault });
    },
  });
  return uses;
}

/** True if the last top-level key at or before this line is one that may hold a misplaced secret. */
function isInSecretSection(text: string, line: number): boolean {
  const lines = text.split('\n').slice(0, line);
  return /^(tls|access|tokens?)\b/u.test(lines.findLast((row) => /^\w+ *:/u.test(row)) ?? '');
}

function lineAt(text: string, line: number): string {
  return text.split('\n')[line - 1]?.trim() ?? '';
}

function offsetOf(document: Document, path: readonly PropertyKey[]): number {
  let node: unknown = document.contents;
  let offset = 0;
  for (const key of path) {
    if (!isMap(node)) break;
    const pair: Pair<unknown, unknown> | undefined = node.items.find(
      (item) => isPair(item) && keyText(item.key) === String(key),
    );
    if (pair === undefined) break;
    offset = startOf(pair.key) ?? offset;
    node = pair.value;
  }
  return offset;
}

function keyText(key: unknown): string {
  return isScalar(key) ? String(key.value) : String(key);
}

function startOf(key: unknown): number | undefined {
  return isNode(key) ? (key as Node).range?.[0] : undefined;
}
