/**
 * Gives a host program the spec's types. Each named set that an annotation reaches is exported twice under one name: as
 * a TypeScript type for the compiler, and as a schema that tests values at run time.
 *
 * A set such as `1..N` reads a constant, so its schema cannot exist when the module loads. Such a *dependent* set
 * exports only its type. A generated function builds its schema from `iface`, and a host gets that from
 * `model(constants).schemas`.
 */
import type { Doc } from '../../layout/index.ts';
import { blockOf, hardLine, indent, join } from '../../layout/index.ts';
import type { Core } from '../../lower/index.ts';
import { Block } from '../expressions/block.ts';
import type { ExpressionEmitter } from '../expressions/expressions.ts';
import { docComment } from '../expressions/operators.ts';
import type { ModuleContext } from '../program/module-context.ts';
import { capitalised, identifierFor, quote, uniqueName } from '../text/names.ts';
import { alternativeDocs, membersDoc, propertyText, typeDoc } from './declarations.ts';
import type { TypeNames } from './declarations.ts';
import { isReference } from './derive.ts';
import type { SpecTypes } from './derive.ts';
import { SchemaEmitter } from './schemas.ts';
import { expressionsOf } from './spec-type.ts';
import type { NamedType, SpecType } from './spec-type.ts';

/** The names of the generated functions that return the schemas of the dependent sets, and those of the bindings. */
const setSchemas = 'set$schemas';
const bindingSchemas = 'binding$schemas';

export class ExportedTypes implements TypeNames {
  readonly types: SpecTypes;
  private readonly emitter: ExpressionEmitter;
  private readonly module: ModuleContext;
  private readonly names = new Map<NamedType, string>();
  /** The sets that read constants. Their schemas exist only once these are known. */
  private readonly dependent: readonly NamedType[];

  /** Declares a name for each set. `isReserved` is true for the names that later exports will need. */
  constructor(
    types: SpecTypes,
    emitter: ExpressionEmitter,
    isReserved: (name: string) => boolean,
    readsConstants: (cores: readonly Core[]) => boolean,
  ) {
    this.types = types;
    this.emitter = emitter;
    this.module = emitter.module;
    this.dependent = types.named.filter((type) => readsConstants(expressionsOf([type])));
    const isTaken = (name: string): boolean =>
      isReserved(name) || /^Readonly(Array|Set|Map)$|^Partial$|^Pick$/.test(name);
    for (const type of types.named)
      this.names.set(type, this.module.declare(uniqueName(identifierFor(capitalised(type.name)), isTaken)));
  }

  named(type: NamedType): string {
    return this.names.get(type) as string;
  }

  plain(): string {
    return this.module.useType('Plain');
  }

  /** The TypeScript type for a type of the spec. Without one, it is the type of any plain data. */
  typeOf(type: SpecType | undefined): Doc {
    return type === undefined ? this.plain() : typeDoc(type, this);
  }

  /** The name of the function that gives the schemas of all but ref parameters, if any is annotated. */
  get bindingSchemas(): string | undefined {
    return this.bindings.length === 0 ? undefined : bindingSchemas;
  }

  /** An object with the schemas of all named sets, in a scope that has `iface`. */
  allSchemas(block: Block): Doc {
    const fixed = this.types.named.filter((type) => !this.dependent.includes(type));
    const rest = this.dependent.length === 0 ? [] : [`...${setSchemas}(${block.use('iface')})`];
    return membersDoc([...fixed.map((type) => this.entry(type)), ...rest], ',');
  }

  /** A schema in a scope that has `iface`. `sets` is an expression for the result of `allSchemas`. */
  schema(type: SpecType, block: Block, sets?: () => string): Doc {
    const named = (set: NamedType): string =>
      sets !== undefined && this.dependent.includes(set) ? `${sets()}[${quote(set.name)}]` : this.named(set);
    return new SchemaEmitter(this.emitter, () => this.module.use('schema'), named).schema(type, block);
  }

  /** A schema in a scope that has nothing but `iface`. */
  standaloneSchema(type: SpecType, block: Block): Doc {
    return this.schema(type, block, () => `${setSchemas}(${block.use('iface')})`);
  }

  /** The module's declarations of types and schemas. Empty if the spec has no annotations. */
  emit(): readonly Doc[] {
    const { module } = this;
    const block = this.newBlock();
    const declarations = this.types.named.map((type): Doc => {
      const isFixed = !this.dependent.includes(type);
      const remark = isFixed
        ? []
        : [`It depends on constants, so its schema is in model(constants).schemas.`];
      const comment = docComment(type.name, type.span, [type.comment ?? '', ...remark].join('\n'));
      const schema = isFixed ? [hardLine, comment, 'export ', this.constant(type, block)] : [];
      return [comment, this.alias(type), schema];
    });
    const iface = `const iface = ${module.use('withConstants')}(mpcalModule, {});`;
    const parts = [
      ...(block.parameterName('iface') === 'iface' ? [iface] : []),
      ...declarations,
      ...this.setFunction(),
      ...this.bindingFunction(),
    ];
    return parts.length === 0 ? [] : ['// -------- types --------', ...parts];
  }

  /** The annotations that describe one whole value: those of constants, `self`, locals and value parameters. */
  private get bindings(): SpecTypes['annotations'] {
    return this.types.annotations.filter(({ target }) => !isReference(target));
  }

  private alias(type: NamedType): Doc {
    const head = `export type ${this.named(type)} =`;
    const parts = alternativeDocs(type.type, this);
    if (parts.length === 1 || parts.every((part) => typeof part === 'string'))
      return [head, ' ', this.typeOf(type.type), ';'];
    return [head, indent(parts.map((part) => [hardLine, '| ', indent(part)])), ';'];
  }

  private constant(type: NamedType, block: Block): Doc {
    const name = this.named(type);
    return [
      `const ${name}: ${this.module.useType('Schema')}<${name}> = `,
      this.schema(type.type, block),
      ';',
    ];
  }

  private entry(type: NamedType): string {
    const name = this.named(type);
    return name === type.name ? name : `${propertyText(type.name)}: ${name}`;
  }

  private setFunction(): readonly Doc[] {
    if (this.dependent.length === 0) return [];
    const block = this.newBlock();
    for (const type of this.dependent) block.add(this.constant(type, block));
    block.add([
      'return ',
      membersDoc(
        this.dependent.map((type) => this.entry(type)),
        ',',
      ),
      ';',
    ]);
    return [this.function(setSchemas, block)];
  }

  private bindingFunction(): readonly Doc[] {
    if (this.bindings.length === 0) return [];
    const block = this.newBlock();
    const local = block.declare('sets');
    const sets = (): string => {
      if (block.statements.length === 0) block.add(`const ${local} = ${setSchemas}(${block.use('iface')});`);
      return local;
    };
    const entries = this.bindings.map(({ target, type }) => [
      propertyText(target.name),
      ': ',
      this.schema(type, block, sets),
    ]);
    block.add(['return ', blockOf([join(entries, [',', hardLine])]), ';']);
    return [this.function(bindingSchemas, block)];
  }

  private function(name: string, block: Block): Doc {
    const iface = `${block.parameterName('iface')}: ${this.module.useType('ArchetypeInterface')}`;
    return [`function ${name}(${iface}) `, blockOf(block.statements)];
  }

  private newBlock(): Block {
    return new Block(undefined, this.module.isTaken);
  }
}
