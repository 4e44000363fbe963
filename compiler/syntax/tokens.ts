/**
 * The token types, and the keywords of each language.
 *
 * The same word can be a keyword in one place and a name in another. `end` is reserved in an algorithm, but a module
 * may define it. So keywords are grouped by `Vocabulary`, and the lexer is told which one applies.
 *
 * Only the symbols that a grammar mentions have a type of their own. All others are an `OperatorToken`, which the
 * expression parser looks up in operators.ts.
 */
import type { TokenType } from '@chevrotain/types';
import { createToken, EOF as endOfFile } from './chevrotain.ts';
import { canonicalSpelling, symbolSpellings } from './operators.ts';

/** Every token type, in definition order. */
export const allTokenTypes: TokenType[] = [];

function tokenType(name: string, label: string, categories: TokenType[] = []): TokenType {
  const type = createToken({ name, label, categories });
  allTokenTypes.push(type);
  return type;
}

/** The category of all tokens an expression may begin with. */
export const ExpressionStart = tokenType('ExpressionStart', 'an expression');

export const Identifier = tokenType('Identifier', 'a name', [ExpressionStart]);
export const DecimalNumber = tokenType('DecimalNumber', 'a number', [ExpressionStart]);
export const WholeNumber = tokenType('WholeNumber', 'a number', [ExpressionStart]);
export const StringText = tokenType('StringText', 'a string', [ExpressionStart]);
/** `WF_` and `SF_`, which are followed by the subscript. */
export const FairnessPrefix = tokenType('FairnessPrefix', '`WF_` or `SF_`', [ExpressionStart]);
export const Underscore = tokenType('Underscore', '`_`');
export const SpecialVariable = tokenType('SpecialVariable', '`$variable` or `$value`', [ExpressionStart]);
/** Four or more dashes: a separator, or the start of a module. */
export const Dashes = tokenType('Dashes', '`----`');
/** Four or more equals signs: the end of a module. */
export const ModuleEnd = tokenType('ModuleEnd', '`====`');

/** Unrecognised text. The lexer reports it, and no rule accepts it. */
export const InvalidText = tokenType('InvalidText', 'a symbol');

/** Any operator symbol that has no type of its own. */
export const OperatorToken = tokenType('OperatorToken', 'an operator', [ExpressionStart]);

const symbolTypes = new Map<string, TokenType>();
function symbol(name: string, text: string, startsExpression = false): TokenType {
  const type = tokenType(name, `\`${text}\``, startsExpression ? [ExpressionStart] : []);
  symbolTypes.set(text, type);
  return type;
}
export const DefinedAs = symbol('DefinedAs', '==');
export const EqualSign = symbol('EqualSign', '=');
export const ElementOf = symbol('ElementOf', '\\in');
export const Assign = symbol('Assign', ':=');
export const Parallel = symbol('Parallel', '||');
export const LeftParenthesis = symbol('LeftParenthesis', '(', true);
export const RightParenthesis = symbol('RightParenthesis', ')');
export const LeftBrace = symbol('LeftBrace', '{', true);
export const RightBrace = symbol('RightBrace', '}');
export const LeftBracket = symbol('LeftBracket', '[', true);
export const RightBracket = symbol('RightBracket', ']');
export const RightBracketSubscript = symbol('RightBracketSubscript', ']_');
export const LeftTuple = symbol('LeftTuple', '<<', true);
export const RightTuple = symbol('RightTuple', '>>');
export const RightTupleSubscript = symbol('RightTupleSubscript', '>>_');
export const Comma = symbol('Comma', ',');
export const Semicolon = symbol('Semicolon', ';');
export const Colon = symbol('Colon', ':');
export const DoubleColon = symbol('DoubleColon', '::');
export const Arrow = symbol('Arrow', '->');
export const LeftArrow = symbol('LeftArrow', '<-');
export const MapsTo = symbol('MapsTo', '|->');
export const Bang = symbol('Bang', '!');
export const AtSign = symbol('AtSign', '@', true);
export const Dot = symbol('Dot', '.');
export const Plus = symbol('Plus', '+');
export const Minus = symbol('Minus', '-', true);
export const And = symbol('And', '/\\', true);
export const Or = symbol('Or', '\\/', true);
export const Box = symbol('Box', '[]', true);
export const ForAll = symbol('ForAll', '\\A', true);
export const Exists = symbol('Exists', '\\E', true);
export const TemporalForAll = symbol('TemporalForAll', '\\AA', true);
export const TemporalExists = symbol('TemporalExists', '\\EE', true);

const knownSymbols: ReadonlySet<string> = new Set(symbolSpellings);

/** The type of a symbol, whatever its spelling; undefined if there is no such symbol. */
export function symbolType(image: string): TokenType | undefined {
  return symbolTypes.get(canonicalSpelling(image)) ?? (knownSymbols.has(image) ? OperatorToken : undefined);
}

const moduleKeywords = new Map<string, TokenType>();
function keyword(name: string, spellings: readonly string[], startsExpression = false): TokenType {
  const label = spellings.map((spelling) => `\`${spelling}\``).join(' or ');
  const type = tokenType(name, label, startsExpression ? [ExpressionStart] : []);
  for (const spelling of spellings) moduleKeywords.set(spelling, type);
  return type;
}
export const ModuleWord = keyword('ModuleWord', ['MODULE']);
export const Extends = keyword('Extends', ['EXTENDS']);
export const Constant = keyword('Constant', ['CONSTANT', 'CONSTANTS']);
export const VariableWord = keyword('VariableWord', ['VARIABLE', 'VARIABLES']);
export const Assume = keyword('Assume', ['ASSUME', 'ASSUMPTION', 'AXIOM']);
export const Theorem = keyword('Theorem', ['THEOREM', 'LEMMA', 'PROPOSITION', 'COROLLARY']);
export const UseOrHide = keyword('UseOrHide', ['USE', 'HIDE']);
export const Local = keyword('Local', ['LOCAL']);
export const InstanceWord = keyword('InstanceWord', ['INSTANCE']);
export const WithWord = keyword('WithWord', ['WITH']);
export const Recursive = keyword('Recursive', ['RECURSIVE']);
export const Truth = keyword('Truth', ['TRUE', 'FALSE'], true);
export const BuiltinSetWord = keyword('BuiltinSetWord', ['BOOLEAN', 'STRING'], true);
export const IfWord = keyword('IfWord', ['IF'], true);
export const ThenWord = keyword('ThenWord', ['THEN']);
export const ElseWord = keyword('ElseWord', ['ELSE']);
export const Case = keyword('Case', ['CASE'], true);
export const Other = keyword('Other', ['OTHER']);
export const Let = keyword('Let', ['LET'], true);
export const In = keyword('In', ['IN']);
export const Choose = keyword('Choose', ['CHOOSE'], true);
export const LambdaWord = keyword('LambdaWord', ['LAMBDA']);
export const ExceptWord = keyword('ExceptWord', ['EXCEPT']);
// Prefix operators spelt as words.
keyword('PrefixWord', ['ENABLED', 'UNCHANGED', 'SUBSET', 'UNION', 'DOMAIN'], true);
// Words reserved for proofs.
keyword('ProofWord', [
  'ACTION',
  'BY',
  'DEF',
  'DEFINE',
  'DEFS',
  'HAVE',
  'NEW',
  'OBVIOUS',
  'OMITTED',
  'ONLY',
  'PICK',
  'PROOF',
  'PROVE',
  'QED',
  'STATE',
  'SUFFICES',
  'TAKE',
  'TEMPORAL',
  'WITNESS',
]);

const pluscalKeywords = new Map<string, TokenType>();
const mpcalKeywords = new Map<string, TokenType>();
function statementKeyword(name: string, ...spellings: readonly string[]): TokenType {
  const label = spellings.map((spelling) => `\`${spelling}\``).join(' or ');
  const type = tokenType(name, label);
  for (const spelling of spellings) pluscalKeywords.set(spelling, type);
  return type;
}
export const AlgorithmWord = statementKeyword('AlgorithmWord', 'algorithm');
export const AssertWord = statementKeyword('AssertWord', 'assert');
export const AwaitWord = statementKeyword('AwaitWord', 'await', 'when');
export const BeginWord = statementKeyword('BeginWord', 'begin');
export const CallWord = statementKeyword('CallWord', 'call');
export const DefineWord = statementKeyword('DefineWord', 'define');
export const DoWord = statementKeyword('DoWord', 'do');
export const EitherWord = statementKeyword('EitherWord', 'either');
export const ElseStatement = statementKeyword('ElseStatement', 'else');
export const ElsifWord = statementKeyword('ElsifWord', 'elsif');
export const EndWord = statementKeyword('EndWord', 'end');
export const FairWord = statementKeyword('FairWord', 'fair');
export const GotoWord = statementKeyword('GotoWord', 'goto');
export const IfStatementWord = statementKeyword('IfStatementWord', 'if');
export const MacroWord = statementKeyword('MacroWord', 'macro');
export const OrWord = statementKeyword('OrWord', 'or');
export const PrintWord = statementKeyword('PrintWord', 'print');
export const ProcedureWord = statementKeyword('ProcedureWord', 'procedure');
export const ProcessWord = statementKeyword('ProcessWord', 'process');
export const ReturnWord = statementKeyword('ReturnWord', 'return');
export const SkipWord = statementKeyword('SkipWord', 'skip');
export const ThenStatement = statementKeyword('ThenStatement', 'then');
export const VariablesWord = statementKeyword('VariablesWord', 'variable', 'variables');
export const WhileWord = statementKeyword('WhileWord', 'while');
export const WithStatementWord = statementKeyword('WithStatementWord', 'with');

/** Defines a Modular PlusCal keyword. With `alsoName`, it is accepted as an identifier too. */
function mpcalKeyword(name: string, spelling: string, alsoName: boolean): TokenType {
  const type = tokenType(name, `\`${spelling}\``, alsoName ? [Identifier] : []);
  mpcalKeywords.set(spelling, type);
  return type;
}
export const ArchetypeWord = mpcalKeyword('ArchetypeWord', 'archetype', true);
export const InstanceOfWord = mpcalKeyword('InstanceOfWord', 'instance', true);
export const MappingWord = mpcalKeyword('MappingWord', 'mapping', true);
export const ReadWord = mpcalKeyword('ReadWord', 'read', true);
export const RefWord = mpcalKeyword('RefWord', 'ref', false);
export const ViaWord = mpcalKeyword('ViaWord', 'via', true);
export const WriteWord = mpcalKeyword('WriteWord', 'write', true);
export const YieldWord = mpcalKeyword('YieldWord', 'yield', false);

/** The words of statements and sections, for suggestions. */
export function statementSpellings(): readonly string[] {
  return [...pluscalKeywords.keys(), ...mpcalKeywords.keys()];
}

/** The words of modules and expressions, for suggestions. */
export function moduleSpellings(): readonly string[] {
  return [...moduleKeywords.keys()];
}

/** The set of keywords in effect. PlusCal's apply only inside algorithms, and Modular PlusCal's only inside `--mpcal`. */
export type Vocabulary = 'module' | 'pluscal' | 'mpcal';

export function keywordType(image: string, vocabulary: Vocabulary): TokenType | undefined {
  const word = moduleKeywords.get(image);
  if (word !== undefined || vocabulary === 'module') return word;
  return (vocabulary === 'mpcal' ? mpcalKeywords.get(image) : undefined) ?? pluscalKeywords.get(image);
}

export const EOF: TokenType = endOfFile;
