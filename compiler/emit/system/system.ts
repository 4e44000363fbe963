/**
 * A check covers one system: certain constants, processes and resources. A host could run the same archetypes in quite
 * another. So a module ends with what the check assumed: each conjunct of an ASSUME, and each `instance` line with its
 * mappings.
 *
 * The kernel compares each new context with that description, and a node creates resources from it. This file only
 * writes it, as an `MPCalSystem` of runtime/kernel/archetype.ts. assumptions.ts and bindings.ts decide what it says.
 * Its expressions become closures, because they need `self` or the constants.
 */
import { isMailbox, isReplica, modelTraits } from '../../../catalogue/resource-models.ts';
import type { Doc } from '../../layout/index.ts';
import { blockOf, hardLine, list } from '../../layout/index.ts';
import type { Core, LoweredArchetype, LoweredInstance, LoweredSpec } from '../../lower/index.ts';
import { Block } from '../expressions/block.ts';
import type { ExpressionEmitter } from '../expressions/expressions.ts';
import type { LineAnchors } from '../program/line-anchors.ts';
import { constantNamesIn } from '../program/needed-constants.ts';
import { placeOf } from '../text/spans.ts';
import { lines, objectOf } from '../text/literals.ts';
import { quote } from '../text/names.ts';
import { keyText, membersDoc, propertyText } from '../types/declarations.ts';
import type { SpecTypes } from '../types/derive.ts';
import type { ExportedTypes } from '../types/exported-types.ts';
import { unionOf } from '../types/spec-type.ts';
import type { SpecType } from '../types/spec-type.ts';
import { assumptionsOf } from './assumptions.ts';
import type { AssumptionCode } from './assumptions.ts';
import { Bindings, keyOf } from './bindings.ts';
import type { BoundParameter } from './bindings.ts';
import type { Computable } from './computable.ts';
import { waitsFirst } from './first-wait.ts';
import { localTablesOf } from './kept-keys.ts';
import type { LocalTable } from './kept-keys.ts';
import { archetypeOf } from './processes.ts';

/** TLA+ names contain no `$`, so these names are always free. */
export const systemName = 'spec$system';
const argumentOf = 'argument$';

/** One `instance` line. An expression is undefined if a program cannot compute it. */
interface Process {
  readonly instance: LoweredInstance;
  readonly body: LoweredArchetype;
  /** The set of its ids. */
  readonly ids: Core | undefined;
  /** The arguments of its value parameters. */
  readonly values: readonly (readonly [name: string, value: Core | undefined])[];
  readonly parameters: readonly BoundParameter[];
  readonly tables: readonly LocalTable[];
}

export class SystemEmitter {
  private readonly spec: LoweredSpec;
  private readonly assumptions: readonly AssumptionCode[];
  private readonly bindings: Bindings | undefined;
  private readonly processes: readonly Process[] = [];

  constructor(spec: LoweredSpec, types: SpecTypes, computable: Computable) {
    const { algorithm } = spec;
    this.spec = spec;
    // No host can break an assumption that reads no constant.
    this.assumptions = assumptionsOf(spec, computable).filter(
      ({ assumption }) => assumption.constants.length > 0,
    );
    if (algorithm === undefined || algorithm.instances.length === 0) return;
    const { parameters } = (this.bindings = new Bindings(spec, algorithm, types, computable));
    this.processes = algorithm.instances.map((instance) => {
      const { id, relation, args } = instance;
      const body = archetypeOf(instance, algorithm);
      const values = body.params.flatMap(({ ref, name }, position) => {
        const argument = args[position];
        return ref || argument?.kind !== 'value'
          ? []
          : [[name, computable.initially(argument.value)] as const];
      });
      const ids = computable.initially(
        relation === '=' ? { kind: 'set', elements: [id], span: id.span } : id,
      );
      return {
        instance,
        body,
        ids,
        values,
        parameters: parameters.filter((one) => one.instance === instance),
        tables: localTablesOf(body, spec, computable),
      };
    });
  }

  /**
   * The expressions that the emitted code evaluates, apart from those of types. The module must have their definitions.
   */
  get expressions(): readonly Core[] {
    return [
      ...this.assumptions.map(({ assumption, core }) =>
        assumption.obstacle === undefined ? core : undefined,
      ),
      ...this.processes.flatMap(({ ids, values, parameters, tables }) => [
        ids,
        ...values.map(([, value]) => value),
        ...tables.map(({ outline }) => outline),
        ...parameters.flatMap(({ initial, examples, elements = [] }) => [
          initial,
          examples,
          ...distinct(elements),
        ]),
      ]),
    ].filter((core) => core !== undefined);
  }

  emit(emitter: ExpressionEmitter, exported: ExportedTypes): Doc {
    const { module } = emitter;
    const { anchors } = module.sites;
    const record = recordOf.bind(undefined, anchors);
    // A function that takes only the parameters it uses. With `body`, it can read the value parameters through
    // `argumentOf`.
    const closure = (result: (block: Block) => Doc, body?: LoweredArchetype): Doc => {
      const block = new Block(undefined, module.isTaken);
      const params = body?.params.map((one) => block.bind(one, `${argumentOf}(${quote(one.name)})`));
      const value = result(block);
      const iface = block.parameterName('iface');
      const head = params?.some(({ uses }) => uses > 0)
        ? `${iface}, ${argumentOf}`
        : iface.replace(/^_.*/, '');
      return [
        `(${head}) => `,
        block.statements.length === 0 ? value : blockOf([...block.statements, ['return ', value, ';']]),
      ];
    };
    const computed = (core: Core | undefined): Doc | undefined =>
      core && closure((block) => emitter.value(core, block));
    // The annotation comes first, so a value that fits it reaches the host in the form of its declared type.
    const schemaOf = (type: SpecType | undefined, further: SpecType | undefined): Doc | undefined =>
      type &&
      closure((block) =>
        exported.standaloneSchema(further === undefined ? type : unionOf([type, further]), block),
      );
    // The complete description of a mapping: its plain data, and the code for its values and schemas.
    const whole = (
      data: object,
      { initial, examples, elements, reads, writes, stored, indices, widening }: BoundParameter,
      body: LoweredArchetype,
    ): Doc =>
      record(data, {
        initial: computed(initial),
        examples: computed(examples),
        elements:
          elements &&
          closure(
            (block) =>
              list(
                '[',
                distinct(elements).map((set) => emitter.value(set, block)),
                ']',
              ),
            body,
          ),
        reads: schemaOf(reads, widening?.reads),
        writes: schemaOf(writes, widening?.writes),
        stored: schemaOf(stored, undefined),
        indices: schemaOf(indices, undefined),
      });
    // Archetypes that share a variable mostly use it alike, so its description is written once.
    const common = new Map<string, { readonly name: string; readonly value: Doc }>();
    const mappingOf = (one: BoundParameter, body: LoweredArchetype): Doc => {
      const { place, uses, ...rest } = one.mapping;
      if (
        one.initial === undefined ||
        (one.reads ?? one.writes ?? one.stored ?? one.indices) !== undefined ||
        this.bindings?.usersOf(one).length === 1
      )
        return whole(one.mapping, one, body);
      const key = JSON.stringify([rest, one.elements && distinct(one.elements).map(keyOf)]);
      const known = common.get(key) ?? {
        name: module.declare(`variable$${rest.variable}`),
        value: whole(rest, one, body),
      };
      common.set(key, known);
      return `{ ...${known.name}, place: ${anchors.placeCode(place)}, uses: ${quote(uses)} }`;
    };
    const assumptions = this.assumptions.map(({ assumption, core }) =>
      record(assumption, { value: assumption.obstacle === undefined ? computed(core) : undefined }),
    );
    const tableOf = ({ variable, outline, parameters }: LocalTable, body: LoweredArchetype): Doc =>
      record(
        { name: variable.name, place: placeOf(variable.span ?? body.span), parameters },
        { outline: closure((block) => emitter.value(outline, block), body) },
      );
    const processes = this.processes.map(({ instance, body, ids, values, parameters, tables }) =>
      objectOf([
        ['name', quote(instance.name)],
        ['archetype', quote(body.name)],
        ['place', anchors.placeCode(placeOf(instance.span))],
        ['ids', computed(ids) ?? 'undefined'],
        ...(waitsFirst(body, relaxedMailboxesAmong(parameters)) ? [['waitsFirst', 'true'] as const] : []),
        [
          'values',
          objectOf(
            values.map(([name, value]) => [
              propertyText(name),
              record(constantAs(value), { value: computed(value) }),
            ]),
          ),
        ],
        [
          'mappings',
          objectOf(parameters.map((one) => [propertyText(one.parameter.name), mappingOf(one, body)])),
        ],
        ...(tables.length > 0
          ? [
              [
                'tables',
                lines(
                  '[',
                  tables.map((one) => tableOf(one, body)),
                  ']',
                ),
              ] as const,
            ]
          : []),
      ]),
    );
    const environment = (this.bindings?.environment ?? []).map(({ declaration: { name, span }, changes }) =>
      record({ name, place: placeOf(span), changes }),
    );
    return [
      '// -------- what the check assumed --------',
      hardLine,
      hardLine,
      Array.from(common.values(), ({ name, value }) => [
        `const ${name}: ${module.useType('MPCalVariable')} = `,
        value,
        ';',
        hardLine,
      ]),
      `const ${systemName}: ${module.useType('MPCalSystem')} = `,
      objectOf(
        Object.entries({ assumptions, processes, environment }).map(([name, items]) => [
          name,
          lines('[', items, ']'),
        ]),
      ),
      ';',
    ];
  }

  /**
   * The members of `~models` in an archetype's bindings, from which runtime/node/binding/types.ts derives what a host
   * must pass. A parameter is listed only if all instances give it the same model.
   */
  modelsOf(archetype: LoweredArchetype, exported: ExportedTypes): readonly Doc[] {
    const all = this.processes.flatMap(({ body, parameters }) => (body === archetype ? parameters : []));
    return archetype.params.flatMap((parameter) => {
      const own = all.filter((one) => one.parameter === parameter);
      const { model, reads, writes } = own[0] ?? {};
      if (model === undefined || own.some((one) => one.model !== model)) return [];
      const peers = own.flatMap((one) =>
        isReplica(model) && one.mapping.variable !== undefined ? (this.bindings?.usersOf(one) ?? []) : [],
      );
      const ids = constantNamesIn(
        peers.map(({ instance }) => instance.id),
        this.spec,
      );
      const options = own.flatMap(({ mapping, elements }) =>
        mapping.isShared === true ? 'onOneNode' : isMailbox(model) && elements === undefined ? 'local' : [],
      );
      const isMap =
        modelTraits[model].indices === 'each' &&
        own.some(({ mapping }) => parameter.arity > (mapping.isOwnElement === true ? 1 : 0));
      const members = membersOf({
        model: quote(model),
        reads: reads && exported.typeOf(reads),
        writes: writes && exported.typeOf(writes),
        constants: oneOf(own.flatMap(({ mapping }) => mapping.constants ?? [])),
        ids: oneOf(ids),
        options: oneOf(options),
        isMap: isMap ? 'true' : undefined,
      });
      return [[`${keyText(parameter.name)}: `, membersDoc(members, ';'), ';']];
    });
  }
}

/** Only these let a node run without listening. */
function relaxedMailboxesAmong(parameters: readonly BoundParameter[]): readonly object[] {
  return parameters
    .filter(({ mapping }) => mapping.macro === 'RelaxedMailbox')
    .map(({ parameter }) => parameter);
}

/** A union type of string literals. Undefined if there are none. */
function oneOf(names: readonly string[]): string | undefined {
  return names.length === 0 ? undefined : [...new Set(names)].map(quote).join(' | ');
}

/** Names the constant, if the value is just that constant. */
function constantAs(value: Core | undefined): { readonly constant?: string } {
  return value?.kind === 'name' && value.symbol.kind === 'constant' ? { constant: value.symbol.name } : {};
}

function distinct(sets: readonly Core[]): readonly Core[] {
  return [...new Map(sets.map((set) => [keyOf(set), set])).values()];
}

function membersOf(fields: Readonly<Record<string, Doc | undefined>>): readonly Doc[] {
  return Object.entries(fields).flatMap(([name, value]) =>
    value === undefined ? [] : [[`${name}: `, value]],
  );
}

/** An object with plain `data` on one line, and then `code`. */
function recordOf(
  anchors: LineAnchors,
  data: object,
  code: Readonly<Record<string, Doc | undefined>> = {},
): Doc {
  const textOf = (value: unknown): string => {
    if (Array.isArray(value)) return `[${value.map(textOf).join(', ')}]`;
    return typeof value === 'string' ? quote(value) : String(value);
  };
  const plain = Object.entries(data).map(([name, value]) => {
    const mayHaveLine = name === 'place' || name === 'obstacle';
    return `${name}: ${mayHaveLine ? anchors.placeCode(String(value)) : textOf(value)}`;
  });
  return membersDoc([...(plain.length === 0 ? [] : [plain.join(', ')]), ...membersOf(code)], ',');
}
