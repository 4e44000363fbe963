import {
  keywordType,
  moduleSpellings,
  statementSpellings,
  symbolSpellings,
} from '../../../compiler/internals.ts';
import { configGrammar } from './config.ts';
import { anyOf, blockComment, include, lineComment, raw, scopes, words } from './rules.ts';
import type { Grammar, Rule } from './rules.ts';

type Dialect = 'pluscal' | 'mpcal';

const name = raw`[0-9_]*+[A-Za-z]\w*+`;
const moduleHead = raw`(?<!-)-{4,}+\s*MODULE\b`;
const configHead = raw`^\s*-{4,}+\s*CONFIG\b`;
const commentEnd = raw`(?=\*\))`;
const sectionWord = raw`(?:variables?|define|macro|procedure|process|fair|begin)\b`;

/** A comment may merely mention `--algorithm`. As in compiler/syntax/locate.ts, a name and a body must follow. */
const bodyFollows = raw`(?=\s*$|\s+${name}\s*(?:$|\{|\(\*|\\\*|${sectionWord}))`;
const heads: Readonly<Record<Dialect, string>> = {
  pluscal: raw`--(?:fair\s+)?algorithm${bodyFollows}|--fair(?=\s*$)`,
  mpcal: `--mpcal${bodyFollows}`,
};

const constants = ['TRUE', 'FALSE', 'BOOLEAN', 'STRING'];
const punctuation = symbolSpellings.filter((spelling) => /^(?:[()[\]{},;.]|\]_|<<|>>_?)$/.test(spelling));

/** The tokens of TLA+, in the order in which the lexer tries them. */
const tokens: readonly Rule[] = [
  { name: 'string.quoted.double', match: raw`"(?:[^"\\\n]|\\.)*+"?` },
  { name: 'keyword.other', match: '[WS]F_' },
  words('constant.language', constants),
  words('keyword.other', moduleSpellings()),
  { name: 'entity.name.function', match: raw`${name}(?=\s*(?:\([\w\s,()]*+)?(?:==(?!=)|≜))` },
  { match: name },
  { name: 'constant.numeric', match: raw`\d+(?:\.\d+)?|\\[bB][01]+|\\[oO][0-7]+|\\[hH]\h+` },
  { name: 'punctuation.separator', match: '-{4,}' },
  {
    name: 'keyword.operator',
    match: raw`(?!<<|>>)${anyOf(symbolSpellings.filter((one) => !punctuation.includes(one)))}`,
  },
  { name: 'punctuation', match: anyOf(punctuation) },
];

/** The tokens of an algorithm. Its comment ends at the first `*)` without a partner, even after `\*`. */
function statements(dialect: Dialect): readonly Rule[] {
  const keywords = statementSpellings().filter((word) => keywordType(word, dialect) !== undefined);
  const declarers = keywords.filter((word) => ['archetype', 'macro', 'procedure'].includes(word));
  // `[a: S]` and `\A x \in S: P` have colons too, so a label must stand where a statement can start.
  const statementStart = raw`(?:^|(?<=[{;])(?=\s)|(?<=\bbegin|\bdo|\bthen|\belse|\beither|\bor)\b)`;
  return [
    { name: 'comment.line', match: raw`\\\*(?:\(\*.*?\*\)|(?!\*\)).)*+` },
    ...include('blockComment'),
    {
      match: raw`${statementStart}\s*+(${name}):(?![=:>]|[^;=(]*[,\]]\s*$)`,
      captures: scopes(undefined, 'entity.name.tag.label'),
    },
    {
      match: raw`(${anyOf(declarers)})\s+(${name})`,
      captures: scopes(undefined, 'keyword.control', 'entity.name.function'),
    },
    words('keyword.control', keywords),
    { name: 'variable.language', match: raw`(?:self|\$variable|\$value)\b` },
    ...include('tokens'),
  ];
}

/** The rules of one dialect. Each part lasts until the comment closes, so a lost bracket spoils nothing after it. */
function algorithm(dialect: Dialect): Readonly<Record<string, Rule>> {
  const code = include(`${dialect}Statements`);
  const braced = [...include(`${dialect}Braces`), ...code];
  const body = (begin: string, close: string, patterns: readonly Rule[]): Rule => ({
    begin,
    end: commentEnd,
    patterns: [
      {
        begin: close,
        beginCaptures: scopes(undefined, 'keyword.control'),
        end: commentEnd,
        patterns: include('prose'),
      },
      ...patterns,
    ],
  });
  return {
    [dialect]: {
      begin: heads[dialect],
      beginCaptures: scopes('keyword.control'),
      end: commentEnd,
      patterns: [
        body(raw`\{`, raw`\}`, braced),
        body(`(?=${sectionWord})`, raw`(end\s+algorithm)\b\s*;?`, code),
        ...code,
      ],
    },
    [`${dialect}Braces`]: { begin: raw`\{`, end: raw`\}|${commentEnd}`, patterns: braced },
    [`${dialect}Statements`]: { patterns: statements(dialect) },
  };
}

function moduleUntil(end: string): Rule {
  return {
    begin: raw`(?<!-)(-{4,}+)\s*(MODULE)\b\s*(\w*)`,
    beginCaptures: scopes(undefined, 'punctuation.separator', 'keyword.other', 'entity.name.type.module'),
    end,
    patterns: include('innerModule', 'code'),
  };
}

/** The grammar of `.tla` files: TLA+, both syntaxes of PlusCal, and Modular PlusCal. A fragment needs no module header. */
export const specGrammar: Grammar = {
  scopeName: 'source.mpcal',
  patterns: [
    moduleUntil('(?=={4})'),
    { begin: `${configHead}.*`, end: raw`(?=^\s*={4})`, patterns: configGrammar.patterns },
    // TLA+ ignores the text after a module.
    { begin: '={4,}', end: `(?=${moduleHead}|${configHead})`, contentName: 'comment.block' },
    ...include('code'),
  ],
  repository: {
    innerModule: moduleUntil('={4,}'),
    code: { patterns: [lineComment, ...include('outerComment', 'tokens')] },
    tokens: { patterns: tokens },
    blockComment,
    // The scope `comment` goes on the prose alone. Editors would dim an algorithm under it, and offer no completions.
    outerComment: {
      begin: raw`\(\*`,
      end: raw`\*\)`,
      captures: scopes('comment.block'),
      patterns: include('prose'),
    },
    prose: {
      patterns: [
        ...include('outerComment', 'mpcal', 'pluscal'),
        { name: 'comment.block', match: raw`(?:(?!\(\*|\*\)|${heads.mpcal}|${heads.pluscal}).)++` },
      ],
    },
    ...algorithm('pluscal'),
    ...algorithm('mpcal'),
  },
};

/** Highlights `--mpcal` blocks in files that belong to the TLA+ extension, whose grammar takes them for comments. */
export const injectionGrammar: Grammar = {
  scopeName: 'mpcal.injection',
  injectionSelector: 'L:source.tlaplus comment.block -meta.embedded',
  patterns: [
    {
      name: 'meta.embedded.block.mpcal',
      begin: `(?=${heads.mpcal})`,
      end: commentEnd,
      patterns: [{ include: `${specGrammar.scopeName}#mpcal` }],
    },
  ],
  repository: {},
};
