/**
 * Turns expressions and definitions into documents that parse back to the same tree.
 *
 * In TLA+, layout has meaning: the column of a `/\` bullet decides where its item ends. So bulleted lists always break
 * and are aligned strictly, while other alignment may give way on a narrow page. brackets.ts decides on parentheses.
 */
import { spanText } from '../source/index.ts';
import type {
  Application,
  Argument,
  Bound,
  Definition,
  ExceptUpdate,
  Expression,
  InstanceUnit,
  LetExpression,
  OperatorDefinition,
  OperatorParameter,
  PathStep,
  Pattern,
  RecordField,
  Substitution,
} from '../syntax/index.ts';
import { infixOperators, postfixOperators, prefixOperators } from '../syntax/index.ts';
import { alone, endsInJunction, leadingJunction, needsBrackets, operatorOf, suffix } from './brackets.ts';
import type { Neighbours } from './brackets.ts';
import { align, alignStrictly, fill, group, hardLine, join, line, nest } from '../layout/index.ts';
import type { Doc } from '../layout/index.ts';
import { numberText, operatorText, stringText } from './spelling.ts';

/** Infix operators printed without surrounding spaces. */
const tight = new Set(['..']);

/** The document for an expression, with parentheses wherever precedence requires them. */
export function expressionDoc(expression: Expression, place: Neighbours = alone): Doc {
  return needsBrackets(expression, place)
    ? ['(', align(plainDoc(expression, alone)), ')']
    : plainDoc(expression, place);
}

/** `a, b`, as many on a line as fit. */
function commaList<T>(items: readonly T[], docOf: (item: T) => Doc): Doc {
  return align(fill(',', items.map(docOf)));
}

function listDoc(expressions: readonly Expression[]): Doc {
  return commaList(expressions, (item) => expressionDoc(item));
}

function plainDoc(expression: Expression, place: Neighbours): Doc {
  switch (expression.kind) {
    case 'number':
      return numberText(expression);
    case 'decimal':
      return expression.text;
    case 'string':
      return stringText(expression);
    case 'boolean':
      return expression.value ? 'TRUE' : 'FALSE';
    case 'builtinSet':
      return expression.name;
    case 'application':
      return expression.fixity === undefined
        ? applicationDoc(expression)
        : throughInstanceDoc(expression, place);
    case 'infix':
    case 'product':
      return infixDoc(expression, place);
    case 'prefix': {
      const text = operatorText(expression.operator, expression.operatorSpan);
      const own = operatorOf(expression);
      const operand = expressionDoc(expression.operand, { ...place, left: own, beforeArm: place.beforeArm });
      const apart = /[A-Za-z]$/.test(text) || (text === '-' && leading(expression.operand).kind === 'prefix');
      return [text, apart ? ' ' : '', align(operand)];
    }
    case 'postfix': {
      const operand = expressionDoc(expression.operand, {
        ...place,
        right: operatorOf(expression),
        beforeArm: false,
      });
      return [operand, operatorText(expression.operator, expression.operatorSpan)];
    }
    case 'junction':
      return alignStrictly(
        join(
          expression.items.map((item, index) => {
            const bullet = expression.bullets[index];
            const text =
              bullet === undefined ? expression.operator : operatorText(expression.operator, bullet);
            return [text, ' ', align(expressionDoc(item, { ...alone, inStatement: place.inStatement }))];
          }),
          hardLine,
        ),
      );
    case 'parenthesized':
      return ['(', align(expressionDoc(expression.inner)), ')'];
    case 'tuple':
      return group('<<', listDoc(expression.elements), '>>');
    case 'setEnumeration':
      return group('{', listDoc(expression.elements), '}');
    case 'setFilter': {
      const { pattern, set, predicate } = expression;
      return group('{', align(boundDoc([pattern], set), ' :', nest(2, line, expressionDoc(predicate))), '}');
    }
    case 'setMap': {
      const body = expressionDoc(expression.body);
      const looksLikeBound =
        expression.body.kind === 'infix' &&
        expression.body.operator === '\\in' &&
        isPattern(expression.body.left);
      return group(
        '{',
        align(looksLikeBound ? ['(', body, ')'] : body, ' :', nest(2, line, boundsDoc(expression.bounds))),
        '}',
      );
    }
    case 'functionApplication':
      return [
        expressionDoc(expression.function, { ...place, right: suffix, beforeArm: false }),
        group('[', listDoc(expression.args), ']'),
      ];
    case 'fieldAccess':
      return [
        expressionDoc(expression.record, { ...place, right: suffix, beforeArm: false }),
        `.${expression.field.text}`,
      ];
    case 'functionConstructor':
      return group(
        '[',
        align(boundsDoc(expression.bounds), ' |->', nest(2, line, expressionDoc(expression.body))),
        ']',
      );
    case 'functionSet':
      return group(
        '[',
        align(expressionDoc(expression.domain), line, '-> ', align(expressionDoc(expression.range))),
        ']',
      );
    case 'record':
      return group('[', fieldsDoc(expression.fields, '|->'), ']');
    case 'recordSet':
      return group('[', fieldsDoc(expression.fields, ':'), ']');
    case 'except':
      return group(
        '[',
        align(
          expressionDoc(expression.base),
          ' EXCEPT',
          nest(2, line, commaList(expression.updates, updateDoc)),
        ),
        ']',
      );
    case 'atSign':
      return '@';
    case 'quantifier': {
      const { quantifier, bounds, names } = expression;
      const head = bounds.length > 0 ? boundsDoc(bounds) : names.map(({ text }) => text).join(', ');
      return group(align(`${quantifier} `, head, ' :', nest(2, line, openDoc(expression.body, place))));
    }
    case 'choose': {
      const { pattern, set } = expression;
      const head = set === undefined ? patternText(pattern) : boundDoc([pattern], set);
      return group(align('CHOOSE ', head, ' :', nest(2, line, openDoc(expression.predicate, place))));
    }
    case 'ifExpression':
      return conditionalDoc(expression, place);
    case 'case': {
      const last = expression.arms.length - 1;
      const arms = expression.arms.map(({ condition, value }, index) => {
        const more = index < last || expression.other !== undefined;
        const valueDoc = openDoc(value, { ...place, beforeArm: more || place.beforeArm });
        return [expressionDoc(condition, inner(place)), ' -> ', align(valueDoc)];
      });
      const other =
        expression.other === undefined ? [] : [['OTHER -> ', align(openDoc(expression.other, place))]];
      return group(align('CASE ', join([...arms, ...other], [line, '  [] '])));
    }
    case 'let':
      return letDoc(expression, place);
    case 'labelled': {
      const params = expression.params.map(({ text }) => text).join(', ');
      const head = params === '' ? expression.label.text : `${expression.label.text}(${params})`;
      return [head, ' :: ', align(openDoc(expression.body, place))];
    }
    case 'action':
      return [
        expression.box ? '[' : '<<',
        align(expressionDoc(expression.action)),
        expression.box ? ']_' : '>>_',
        subscriptDoc(expression.subscript),
      ];
    case 'fairness':
      return [
        expression.strong ? 'SF_' : 'WF_',
        subscriptDoc(expression.subscript),
        '(',
        align(expressionDoc(expression.action)),
        ')',
      ];
    case 'mappingSpecial':
      return `$${expression.name}`;
    case 'macroArgument':
      return expressionDoc(expression.inner, place);
    case 'error':
      return spanText(expression.span);
  }
}

/** The leftmost subexpression. */
function leading(expression: Expression): Expression {
  switch (expression.kind) {
    case 'application': {
      const [first] = expression.args;
      const stands = expression.fixity === 'infix' || expression.fixity === 'postfix';
      const operand = first?.kind === 'lambda' || first?.kind === 'operatorSymbol' ? undefined : first;
      return stands && operand !== undefined ? leading(operand) : expression;
    }
    case 'infix':
      return leading(expression.left);
    case 'product':
      return leading(expression.factors[0] as Expression);
    case 'postfix':
      return leading(expression.operand);
    case 'macroArgument':
      return leading(expression.inner);
    default:
      return expression;
  }
}

/** Prints the last operand of an open-ended expression. Only a following CASE arm can affect it. */
function openDoc(expression: Expression, place: Neighbours): Doc {
  return expressionDoc(expression, { ...alone, beforeArm: place.beforeArm, inStatement: place.inStatement });
}

function inner(place: Neighbours): Neighbours {
  return { ...alone, inStatement: place.inStatement };
}

// --- operators ---

interface Link {
  readonly operator: string;
  readonly operand: Expression;
  readonly place: Neighbours;
}

/** A chain `a + b + c`, all of its operators in one column if it takes several lines. */
function infixDoc(expression: Extract<Expression, { kind: 'infix' | 'product' }>, place: Neighbours): Doc {
  const own = operatorOf(expression);
  const links: Link[] = [];
  let first: Expression = expression;
  let right = place.right;
  for (;;) {
    if (first.kind === 'infix' && (first === expression || first.operator === own?.operator)) {
      const operandPlace = { ...place, left: own, right };
      if (first !== expression && needsBrackets(first, { ...place, right })) break;
      const operator = operatorText(first.operator, first.operatorSpan);
      links.unshift({ operator, operand: first.right, place: operandPlace });
      right = own;
      first = first.left;
    } else if (first === expression && first.kind === 'product') {
      const [, ...others] = first.factors;
      others.forEach((operand, index) => {
        const after = index === others.length - 1 ? place.right : own;
        links.push({ operator: '\\X', operand, place: { ...place, left: own, right: after } });
      });
      right = own;
      first = first.factors[0] as Expression;
      break;
    } else break;
  }
  const firstPlace = { ...place, right, beforeArm: false };
  // Without parentheses, a nested product would parse as one longer product.
  const nested = expression.kind === 'product' && first.kind === 'product';
  const head = nested ? ['(', align(expressionDoc(first)), ')'] : expressionDoc(first, firstPlace);
  // Indent a list's bullets past an infix operator of the same kind, so that it is not taken for a bullet.
  const parts: Doc[] = [leadingJunction(first) === own?.operator ? ['   ', align(head)] : head];
  let before = first;
  links.forEach(({ operator, operand, place: operandPlace }, index) => {
    const at = index === links.length - 1 ? operandPlace : { ...operandPlace, beforeArm: false };
    const operandDoc = align(expressionDoc(operand, at));
    if (endsInJunction(before)) parts.push(hardLine, `${operator} `, operandDoc);
    else if (tight.has(operator)) parts.push(operator, operandDoc);
    else if (hugs(operand) && links.length === 1) parts.push(` ${operator} `, operandDoc);
    else parts.push(line, `${operator} `, operandDoc);
    before = operand;
  });
  return group(align(...parts));
}

/** True for expressions that read well when they start on the operator's line. */
function hugs({ kind }: Expression): boolean {
  return (
    kind === 'junction' ||
    kind === 'ifExpression' ||
    kind === 'let' ||
    kind === 'case' ||
    kind === 'record' ||
    kind === 'except' ||
    kind === 'setEnumeration' ||
    kind === 'tuple' ||
    kind === 'setFilter' ||
    kind === 'setMap' ||
    kind === 'functionConstructor' ||
    kind === 'parenthesized'
  );
}

// --- IF, LET ---

/** `IF a THEN b ELSE IF c THEN d ELSE e` */
function conditionalDoc(expression: Extract<Expression, { kind: 'ifExpression' }>, place: Neighbours): Doc {
  const parts: Doc[] = [];
  let current: Expression = expression;
  while (current.kind === 'ifExpression') {
    parts.push(
      'IF ',
      align(expressionDoc(current.condition, inner(place))),
      line,
      'THEN ',
      align(expressionDoc(current.then, inner(place))),
      line,
      'ELSE ',
    );
    current = current.else;
  }
  parts.push(align(openDoc(current, place)));
  return group(align(...parts));
}

function letDoc(expression: LetExpression, place: Neighbours): Doc {
  const { definitions } = expression;
  const body = align(openDoc(expression.body, place));
  const docs = definitions.map((definition) => commentedDoc(definition));
  const [only] = docs;
  const commented = definitions.some(
    (definition) => 'comment' in definition && definition.comment !== undefined,
  );
  // A comment attaches to a definition only if it is on lines of its own.
  if (commented) return alignStrictly('LET', nest(4, hardLine, join(docs, hardLine)), hardLine, 'IN ', body);
  if (docs.length === 1 && only !== undefined)
    return group(alignStrictly('LET ', align(only), line, 'IN ', body));
  return alignStrictly('LET ', alignStrictly(join(docs, hardLine)), hardLine, 'IN ', body);
}

// --- names, bounds, paths ---

function applicationDoc({ steps, name, args }: Application): Doc {
  const prefix = steps.map((step) => [step.name.text, argumentsDoc(step.args), '!']);
  const selector = ['', '<<', '>>', ':', '@'].includes(name.text);
  const symbol = !selector && (!/\w/.test(name.text) || name.text.startsWith('\\'));
  return [...prefix, symbol ? ` ${name.text}` : name.text, argumentsDoc(args)];
}

/** `a M!+ b`, `M!- a` or `a M!^+` */
function throughInstanceDoc(application: Application, place: Neighbours): Doc {
  const { steps, name, args, fixity } = application;
  const own = operatorOf(application);
  const text = operatorText(name.text, name.span);
  const operator = [
    ...steps.map((step) => [step.name.text, argumentsDoc(step.args), '!']),
    text.startsWith('!') ? ` ${text}` : text,
  ];
  const [first, second] = args.filter((argument) => argument.kind !== 'lambda');
  const operand = (argument: typeof first, sides: Partial<Neighbours>): Doc =>
    argument === undefined || argument.kind === 'operatorSymbol'
      ? ''
      : align(expressionDoc(argument, { ...place, ...sides }));
  switch (fixity) {
    case 'prefix':
      return [operator, ' ', operand(first, { left: own })];
    case 'postfix':
      return [operand(first, { right: own, beforeArm: false }), ' ', operator];
    default:
      return group(
        align(
          operand(first, { right: own, beforeArm: false }),
          line,
          operator,
          ' ',
          operand(second, { left: own }),
        ),
      );
  }
}

function argumentsDoc(args: readonly Argument[]): Doc {
  if (args.length === 0) return '';
  const last = args.length - 1;
  // `(+)` and `(*` would be lexed as single tokens.
  const open = args[0]?.kind === 'operatorSymbol' ? '( ' : '(';
  const close = args[last]?.kind === 'operatorSymbol' ? ' )' : ')';
  return group(open, commaList(args, argumentDoc), close);
}

function argumentDoc(argument: Argument): Doc {
  switch (argument.kind) {
    case 'operatorSymbol':
      return argument.operator === '-.' ? '-.' : operatorText(argument.operator, argument.span);
    case 'lambda':
      return [
        `LAMBDA ${argument.params.map(({ text }) => text).join(', ')} : `,
        align(expressionDoc(argument.body)),
      ];
    default:
      return expressionDoc(argument);
  }
}

function isPattern(expression: Expression): boolean {
  if (expression.kind === 'tuple') return expression.elements.length > 0 && expression.elements.every(isName);
  return isName(expression);
}

function isName(expression: Expression): boolean {
  return expression.kind === 'application' && expression.steps.length === 0 && expression.args.length === 0;
}

function patternText(pattern: Pattern): string {
  return pattern.kind === 'name' ? pattern.text : `<<${pattern.names.map(({ text }) => text).join(', ')}>>`;
}

const elementOf = { kind: 'infix', operator: '\\in', low: 5, high: 5, associative: false } as const;

/** `x, y \in S`. The set is printed as the right operand of `\in`, because some bounds are parsed that way. */
function boundDoc(patterns: readonly Pattern[], set: Expression): Doc {
  return [
    `${patterns.map(patternText).join(', ')} \\in `,
    align(expressionDoc(set, { ...alone, left: elementOf })),
  ];
}

function boundsDoc(bounds: readonly Bound[]): Doc {
  return commaList(bounds, ({ patterns, set }) => boundDoc(patterns, set));
}

function fieldsDoc(fields: readonly RecordField[], sign: string): Doc {
  return commaList(fields, ({ name, value }) => [`${name.text} ${sign} `, align(expressionDoc(value))]);
}

function updateDoc({ path, value }: ExceptUpdate): Doc {
  return ['!', pathDoc(path), ' = ', align(expressionDoc(value))];
}

/** `.a[i, j]` */
export function pathDoc(path: readonly PathStep[]): Doc {
  return path.map((step) =>
    step.kind === 'fieldStep' ? `.${step.name.text}` : group('[', listDoc(step.args), ']'),
  );
}

/** `v` in `[A]_v`: a name, or something in brackets. */
function subscriptDoc(expression: Expression): Doc {
  const bracketed = [
    'parenthesized',
    'tuple',
    'setEnumeration',
    'setFilter',
    'setMap',
    'functionConstructor',
    'functionSet',
    'record',
    'recordSet',
    'except',
    'action',
  ].includes(expression.kind);
  const named =
    expression.kind === 'application' &&
    expression.args.length === 0 &&
    expression.steps.every((step) => step.args.length === 0) &&
    /^\w+$/.test(expression.name.text);
  return bracketed || named ? expressionDoc(expression) : ['(', align(expressionDoc(expression)), ')'];
}

// --- definitions ---

export function parameterText({ name, arity }: OperatorParameter): string {
  const { text } = name;
  if (/^\w+$/.test(text)) return arity === 0 ? text : `${text}(${Array(arity).fill('_').join(', ')})`;
  if (arity === 2) return `_${text}_`;
  return prefixOperators.has(text) && !infixOperators.has(text) && !postfixOperators.has(text)
    ? `${text} _`
    : `_${text}`;
}

function headText({ fixity, name, params }: OperatorDefinition): string {
  const texts = params.map(parameterText);
  switch (fixity) {
    case 'infix':
      return `${texts[0] ?? ''} ${name.text} ${texts[1] ?? ''}`;
    case 'prefix':
      return `${name.text} ${texts[0] ?? ''}`;
    case 'postfix':
      return `${texts[0] ?? ''} ${name.text}`;
    case 'name':
      return texts.length === 0 ? name.text : `${name.text}(${texts.join(', ')})`;
  }
}

/** A definition, preceded by its comment. */
export function commentedDoc(definition: Definition): Doc {
  return [commentAbove(definition), definitionDoc(definition)];
}

/** A definition's comment, followed by a newline. */
export function commentAbove(definition: Definition): Doc {
  const comment = 'comment' in definition ? definition.comment : undefined;
  if (comment === undefined) return '';
  const lines = comment.split('\n').map((text) => `\\* ${text}`.trimEnd());
  return [join(lines, hardLine), hardLine];
}

/** A definition of a module, of `define` or of LET, without LOCAL and without its comment. */
export function definitionDoc(definition: Definition): Doc {
  switch (definition.kind) {
    case 'operatorDefinition':
      return bodyDoc([headText(definition), ' =='], definition.body);
    case 'functionDefinition':
      return bodyDoc([definition.name.text, '[', boundsDoc(definition.bounds), '] =='], definition.body);
    case 'instanceDefinition': {
      const params = definition.params.map(parameterText).join(', ');
      const head = params === '' ? definition.name.text : `${definition.name.text}(${params})`;
      return [`${head} == `, instanceDoc(definition)];
    }
    case 'recursive':
      return `RECURSIVE ${definition.operators.map(parameterText).join(', ')}`;
  }
}

function bodyDoc(head: Doc, body: Expression): Doc {
  const doc = expressionDoc(body);
  return hugs(body) && body.kind !== 'junction'
    ? group(head, ' ', align(doc))
    : group(head, nest(4, line, doc));
}

/** `INSTANCE M WITH a <- b` */
export function instanceDoc({ module, substitutions }: Pick<InstanceUnit, 'module' | 'substitutions'>): Doc {
  if (substitutions.length === 0) return `INSTANCE ${module.text}`;
  return group(`INSTANCE ${module.text} WITH`, nest(4, line, commaList(substitutions, substitutionDoc)));
}

function substitutionDoc({ name, value }: Substitution): Doc {
  return [`${name.text} <- `, argumentDoc(value)];
}
