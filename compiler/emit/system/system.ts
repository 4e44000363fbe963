/** Emits a module's assumptions and processes, as an `MPCalSystem` of runtime/kernel/archetype.ts. */
import { isMailbox, modelTraits } from '../../../catalogue/resource-models.ts';
import type { Doc } from '../../layout/index.ts';
import { blockOf, hardLine, list } from '../../layout/index.ts';
import type { Core, LoweredArchetype, LoweredInstance, LoweredSpec } from '../../lower/index.ts';
import { Block } from '../expressions/block.ts';
import type { ExpressionEmitter } from '../expressions/expressions.ts';
import type { Landmarks } from '../program/landmarks.ts';
import { constantNamesIn } from '../program/needed-constants.ts';
import { placeOf } from '../program/section-helpers.ts';
import { lines, objectOf } from '../text/literals.ts';
import { quote } from '../text/names.ts';
import { keyText, membersDoc, propertyText } from '../types/declarations.ts';
import type { SpecTypes } from '../types/derive.ts';
import type { ExportedTypes } from '../types/exported-types.ts';
import { assumptionsOf } from './assumptions.ts';
import type { AssumptionCode } from './assumptions.ts';
import { Bindings, keyOf } from './bindings.ts';
import type { BoundParameter } from './bindings.ts';
import type { Computable } from './computable.ts';
import { archetypeOf } from './processes.ts';

/** TLA+ names contain no `$`, so these names are always free. */
export const systemName = 'spec$system';
const argumentOf = 'argument$';

interface Process {
  readonly instance: LoweredInstance;
  readonly body: LoweredArchetype;
  readonly ids: Core | undefined;
  readonly values: readonly (readonly [name: string, value: Core | undefined])[];
  readonly parameters: readonly BoundParameter[];
}

export class SystemEmitter {
  private readonly spec: LoweredSpec;
  private readonly assumptions: readonly AssumptionCode[];
  private readonly bindings: Bindings | undefined;
  private readonly processes: readonly Process[] = [];

  constructor(spec: LoweredSpec, types: SpecTypes, computable: Computable) {
    const { algorithm } = spec;
    this.spec = spec;
    // No host can break one that reads no constant.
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
      };
    });
  }

  /** All that `emit` evaluates, apart from the expressions of types. */
  get expressions(): readonly Core[] {
    return [
      ...this.assumptions.map(({ assumption, core }) =>
        assumption.obstacle === undefined ? core : undefined,
      ),
      ...this.processes.flatMap(({ ids, values, parameters }) => [
        ids,
        ...values.map(([, value]) => value),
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
    const { landmarks } = module.sites;
    const record = recordOf.bind(undefined, landmarks);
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
    const whole = (
      data: object,
      { initial, examples, elements, reads, writes }: BoundParameter,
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
        reads: reads && closure((block) => exported.standaloneSchema(reads, block)),
        writes: writes && closure((block) => exported.standaloneSchema(writes, block)),
      });
    // Archetypes that share a variable mostly use it alike, so its description is written once.
    const common = new Map<string, { readonly name: string; readonly value: Doc }>();
    const mappingOf = (one: BoundParameter, body: LoweredArchetype): Doc => {
      const { place, uses, ...rest } = one.mapping;
      if (
        one.initial === undefined ||
        (one.reads ?? one.writes) !== undefined ||
        this.bindings?.usersOf(one).length === 1
      )
        return whole(one.mapping, one, body);
      const key = JSON.stringify([rest, one.elements && distinct(one.elements).map(keyOf)]);
      const known = common.get(key) ?? {
        name: module.declare(`variable$${rest.variable}`),
        value: whole(rest, one, body),
      };
      common.set(key, known);
      return `{ ...${known.name}, place: ${landmarks.placeCode(place)}, uses: ${quote(uses)} }`;
    };
    const assumptions = this.assumptions.map(({ assumption, core }) =>
      record(assumption, { value: assumption.obstacle === undefined ? computed(core) : undefined }),
    );
    const processes = this.processes.map(({ instance, body, ids, values, parameters }) =>
      objectOf([
        ['name', quote(instance.name)],
        ['archetype', quote(body.name)],
        ['place', landmarks.placeCode(placeOf(instance.span))],
        ['ids', computed(ids) ?? 'undefined'],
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

  /** The members from which runtime/node/binding/types.ts derives what a host must pass. */
  modelsOf(archetype: LoweredArchetype, exported: ExportedTypes): readonly Doc[] {
    const all = this.processes.flatMap(({ body, parameters }) => (body === archetype ? parameters : []));
    return archetype.params.flatMap((parameter) => {
      const own = all.filter((one) => one.parameter === parameter);
      const { model, reads, writes } = own[0] ?? {};
      if (model === undefined || own.some((one) => one.model !== model)) return [];
      const isReplica = model === 'Replicated' || model === 'Crdt';
      const peers = own.flatMap((one) =>
        isReplica && one.mapping.variable !== undefined ? (this.bindings?.usersOf(one) ?? []) : [],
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

function oneOf(names: readonly string[]): string | undefined {
  return names.length === 0 ? undefined : [...new Set(names)].map(quote).join(' | ');
}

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
  landmarks: Landmarks,
  data: object,
  code: Readonly<Record<string, Doc | undefined>> = {},
): Doc {
  const textOf = (value: unknown): string =>
    Array.isArray(value)
      ? `[${value.map(textOf).join(', ')}]`
      : typeof value === 'string'
        ? quote(value)
        : String(value);
  const plain = Object.entries(data).map(
    ([name, value]) =>
      `${name}: ${name === 'place' || name === 'obstacle' ? landmarks.placeCode(String(value)) : textOf(value)}`,
  );
  return membersDoc([...(plain.length === 0 ? [] : [plain.join(', ')]), ...membersOf(code)], ',');
}
