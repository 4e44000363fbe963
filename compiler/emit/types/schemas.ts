/**
 * Writes a `SpecType` as code that builds its *schema*, the run-time test of a type. Each kind of type is one call of a
 * builder in runtime/schema/builders.ts:
 *
 *     [id: Nat, ok: BOOLEAN]  ->  schema.record({ id: schema.natural, ok: schema.boolean })
 *
 * An expression inside a type, such as the `1..N` of a narrowed integer, becomes a closure that reads the `iface` in
 * scope. Programs and models use this emitter alike.
 */
import type { Doc } from '../../layout/index.ts';
import { blockOf, callOf } from '../../layout/index.ts';
import type { Core } from '../../lower/index.ts';
import type { BoundNameSymbol } from '../../resolve/index.ts';
import { Block } from '../expressions/block.ts';
import type { ExpressionEmitter } from '../expressions/expressions.ts';
import { quote } from '../text/names.ts';
import { literalText, membersDoc, propertyText } from './declarations.ts';
import { primitiveOf } from './spec-type.ts';
import type { Condition, NamedType, SpecType } from './spec-type.ts';

export class SchemaEmitter {
  private readonly emitter: ExpressionEmitter;
  private readonly namespace: () => string;
  private readonly named: (type: NamedType) => string;

  /**
   * `namespace` gives the name of the object that has the builders, and `named` the code for the schema of a named set.
   */
  constructor(emitter: ExpressionEmitter, namespace: () => string, named: (type: NamedType) => string) {
    this.emitter = emitter;
    this.namespace = namespace;
    this.named = named;
  }

  schema(type: SpecType, block: Block): Doc {
    if (type.kind === 'named') return this.named(type);
    const of = (part: SpecType): Doc => this.schema(part, block);
    const builder = (name: string): string => `${this.namespace()}.${name}`;
    const own = builder(type.kind);
    switch (type.kind) {
      case 'range':
        return `${own}(${type.low}, ${type.high})`;
      case 'oneOf':
        return callOf(own, type.values.map(literalText));
      case 'record': {
        const fields = type.fields.map(([name, field]) => [propertyText(name), ': ', of(field)]);
        return [own, '(', membersDoc(fields, ','), ')'];
      }
      case 'tuple':
      case 'union':
        return callOf(own, type.parts.map(of));
      case 'sequence':
      case 'subset':
        return [own, '(', of(type.element), ')'];
      case 'function':
        return callOf(builder(primitiveOf(type.key) === 'string' ? 'object' : 'map'), [
          of(type.key),
          of(type.result),
          ...(type.domain === undefined ? [] : [this.lateSet(type.domain, block)]),
        ]);
      case 'narrowed': {
        const { base, condition, text } = type;
        return callOf(builder(condition.kind), [of(base), ...this.condition(condition, block), quote(text)]);
      }
      default:
        return own;
    }
  }

  /** The code `() => value`, which postpones an expression until the constants are known. */
  lateValue(core: Core, block: Block): Doc {
    return this.closure(undefined, block, (inner) => this.emitter.value(core, inner));
  }

  private lateSet(set: Core, block: Block): Doc {
    const { module } = this.emitter;
    return this.closure(undefined, block, (inner) =>
      callOf(module.use('asSet'), [this.emitter.value(set, inner), module.site(set.span)]),
    );
  }

  private condition(condition: Condition, block: Block): readonly Doc[] {
    switch (condition.kind) {
      case 'within':
        return [this.lateSet(condition.set, block)];
      case 'where': {
        const { subject, predicate } = condition;
        return [this.closure(subject, block, (inner) => this.emitter.condition(predicate, inner).doc)];
      }
      case 'unionOver': {
        const { symbol, set, member } = condition;
        return [this.lateSet(set, block), this.closure(symbol, block, (inner) => this.schema(member, inner))];
      }
      default:
        return [this.schema(condition.other, block)];
    }
  }

  private closure(parameter: BoundNameSymbol | undefined, outer: Block, emit: (block: Block) => Doc): Doc {
    const block = new Block(outer);
    const binding = parameter && block.bind(parameter, block.declare(parameter.name));
    const result = emit(block);
    const head = `(${binding !== undefined && binding.uses > 0 ? binding.text : ''}) => `;
    if (block.statements.length === 0) return [head, result];
    return [head, blockOf([...block.statements, ['return ', result, ';']])];
  }
}
