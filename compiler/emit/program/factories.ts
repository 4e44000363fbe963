/**
 * Emits a typed factory for each archetype, so that `tsc` reports a missing constant or a resource of the wrong kind
 * before the program runs. For `archetype AClient(ref net[_], server)` in a spec with `CONSTANT N`, a host program
 * calls:
 *
 *     newAClient({ self: 1, constants: { N: 3 }, params: { net, server: 0 } }, ...configs)
 *
 * All the work is in the types. At run time a factory passes on exactly the properties that it receives, so the kernel
 * still reports mistakes in programs that run without a type check.
 */
import type { LoweredArchetype } from '../../lower/index.ts';
import type { ArchetypeParameterSymbol, ConstantSymbol } from '../../resolve/index.ts';
import type { Doc } from '../../layout/index.ts';
import { blockOf, group, hardLine, indent, join, line, list } from '../../layout/index.ts';
import { withCalled } from './called-procedures.ts';
import type { ModuleContext } from './module-context.ts';
import { capitalised, quote, uniqueName } from '../text/names.ts';
import { keyText } from '../types/declarations.ts';
import { directionsIn } from '../types/directions.ts';
import type { Directions } from '../types/directions.ts';
import type { ExportedTypes } from '../types/exported-types.ts';

/**
 * The names that the factories will export, unless the spec has taken them. `archetypes` are the archetypes' exported
 * names.
 */
export function factoryNames(archetypes: Iterable<string>): readonly string[] {
  const ofArchetypes = Array.from(archetypes, capitalised).flatMap((name) => [
    `new${name}`,
    `${name}Bindings`,
  ]);
  return ['Constants', ...ofArchetypes];
}

/**
 * The type parameter that stands for data without an annotation. Factories take plain data, but its default is `Value`,
 * because released programs read such fields back as values. TLA+ names contain no `$`, so this name is always free.
 */
const data = 'Data$';

/**
 * Declares its names last, so that the spec's own names win any clash. Create it after emitting the rest of the module.
 */
export class FactoryEmitter {
  /** Statements that tell the runtime the archetype of each factory. They must follow the archetypes. */
  readonly links: string[] = [];
  /** The name of the interface. Undefined if the spec has no constants. */
  private readonly constantsName: string | undefined;
  /** The constants that some archetype needs. */
  private readonly required: ReadonlySet<object>;
  /** The part of `required` that each archetype needs. */
  private readonly requiredBy: ReadonlyMap<LoweredArchetype, ReadonlySet<object>>;
  private readonly module: ModuleContext;
  private readonly exported: ExportedTypes;
  private readonly constants: readonly ConstantSymbol[];
  private readonly procedures: readonly LoweredArchetype[];
  private readonly directions: Directions;

  /** `bodies` are the archetypes and procedures. Constants outside `required` are optional for all of them. */
  constructor(
    bodies: readonly LoweredArchetype[],
    required: ReadonlySet<object>,
    requiredBy: ReadonlyMap<LoweredArchetype, ReadonlySet<object>>,
    exported: ExportedTypes,
    module: ModuleContext,
  ) {
    this.required = required;
    this.requiredBy = requiredBy;
    this.module = module;
    this.exported = exported;
    this.procedures = bodies.filter(({ kind }) => kind === 'procedure');
    this.directions = directionsIn(bodies);
    this.constants = [...module.constants, ...module.constantOperators];
    this.constantsName = this.constants.length === 0 ? undefined : module.declare('Constants');
  }

  /** The type of the constants as a host gives them. Undefined if the spec has none. */
  get constantsType(): string | undefined {
    return (
      this.constantsName &&
      this.constantsName + this.typeArguments(this.constantNames, () => this.exported.plain())
    );
  }

  private get constantNames(): readonly string[] {
    return this.constants.map(({ name }) => name);
  }

  /**
   * The text `<argument>` if any of the named values lacks an annotation, and so needs the type parameter. Otherwise it
   * is empty.
   */
  private typeArguments(names: readonly string[], argument: () => string): string {
    return names.some((name) => this.exported.types.of(name) === undefined) ? `<${argument()}>` : '';
  }

  private readonly dataParameter = (): string => `${data} = ${this.module.useType('Value')}`;

  /** `archetypes` maps each archetype to its exported name. */
  emit(
    archetypes: ReadonlyMap<LoweredArchetype, string>,
    modelsOf: (archetype: LoweredArchetype) => readonly Doc[],
  ): readonly Doc[] {
    return [
      '// -------- typed factories --------',
      ...this.constantsInterface(),
      ...[...archetypes].flatMap(([archetype, name]) => this.factory(archetype, name, modelsOf(archetype))),
    ];
  }

  private constantsInterface(): readonly Doc[] {
    if (this.constantsName === undefined) return [];
    const members = this.constants.map((constant) => {
      const value = (): string => this.module.useType('Value');
      const args = Array.from({ length: constant.arity }, (_, index) => `x${index + 1}: ${value()}`);
      const type = args.length === 0 ? this.valueType(constant.name) : `(${args.join(', ')}) => ${data}`;
      return member(constant.name, type, this.required.has(constant));
    });
    return [
      [
        "/** The spec's constants. Those that no archetype reads are optional. */",
        hardLine,
        `export interface ${this.constantsName}${this.typeArguments(this.constantNames, this.dataParameter)} `,
        blockOf(members),
      ],
    ];
  }

  /** The declarations for one archetype: the type of its labels, the type of its bindings, and the factory. */
  private factory(archetype: LoweredArchetype, exported: string, models: readonly Doc[]): readonly Doc[] {
    const { module } = this;
    const name = module.declare(`new${capitalised(exported)}`);
    const type = module.declare(`${capitalised(exported)}Bindings`);
    const bindings = uniqueName('bindings', (candidate) => candidate === exported);
    const configs = uniqueName('configs', (candidate) => candidate === exported);
    const values = ['self', ...archetype.params.filter(({ ref }) => !ref).map((parameter) => parameter.name)];
    const names = [...this.constantNames, ...values.map((value) => `${archetype.name}.${value}`)];
    const forNodes = [
      '/** For tsc only: the parameters that a node can bind. */',
      member('~models', blockOf(models), false),
    ];
    this.links.push(`${module.useStandard('linkFactory')}(${name}, ${exported});`);
    return [
      this.labelType(archetype, exported),
      [
        `export interface ${type}${this.typeArguments(names, this.dataParameter)} `,
        blockOf([...this.bindingMembers(archetype), ...(models.length === 0 ? [] : forNodes)]),
      ],
      [
        `/** Creates a context that runs ${archetype.name}. */`,
        hardLine,
        `export function ${name}`,
        `(${bindings}: ${type}${this.typeArguments(names, () => this.exported.plain())}, ...${configs}: ${module.useType('MPCalContextConfig')}[])`,
        `: ${module.useType('MPCalContext')} `,
        blockOf([`return ${module.useStandard('newBoundContext')}(${exported}, ${bindings}, ${configs});`]),
      ],
    ];
  }

  private labelType(archetype: LoweredArchetype, exported: string): Doc {
    const labels = [...withCalled([archetype], this.procedures)].flatMap(({ name, sections }) =>
      sections.map(({ label }) => quote(`${name}.${label}`)),
    );
    return [
      `/** The labels of ${archetype.name} and of its procedures, as \`currentLabel\` gives them. */`,
      hardLine,
      `export type ${this.module.declare(`${capitalised(exported)}Label`)} =`,
      group(indent([line, join(labels, [line, '| '])])),
      ';',
    ];
  }

  /**
   * The member `constants` of an archetype's bindings. It requires the constants that the archetype needs, but accepts
   * all, so that one object can serve every archetype.
   */
  private constantsMember(archetype: LoweredArchetype): readonly Doc[] {
    if (this.constantsName === undefined) return [];
    const all = this.constantsName + this.typeArguments(this.constantNames, () => data);
    const own = this.requiredBy.get(archetype) ?? this.required;
    const keys = this.constants.filter((constant) => own.has(constant)).map(({ name }) => quote(name));
    if (own.size === this.required.size) return [member('constants', all, keys.length > 0)];
    if (keys.length === 0) return [member('constants', `Partial<${all}>`, false)];
    const picked = list('Pick<', [all, group(join(keys, [line, '| ']))], '>');
    return [member('constants', [`Partial<${all}> & `, picked])];
  }

  private bindingMembers(archetype: LoweredArchetype): readonly Doc[] {
    const { name: owner, params } = archetype;
    const members = params.map((parameter) => {
      const name = `${owner}.${parameter.name}`;
      return member(
        parameter.name,
        parameter.ref ? this.resourceType(name, parameter) : this.valueType(name),
      );
    });
    return [
      member('self', this.valueType(`${owner}.self`)),
      ...this.constantsMember(archetype),
      ...(members.length === 0 ? [] : [member('params', blockOf(members))]),
    ];
  }

  private valueType(name: string): Doc {
    const type = this.exported.types.of(name);
    return type === undefined ? data : this.exported.typeOf(type);
  }

  /**
   * The type of the resource for a ref parameter. `ref net[_]`, if read and written, is
   * `Indexed<never, Readable & Writable>` without annotations.
   */
  private resourceType(name: string, parameter: ArchetypeParameterSymbol): Doc {
    const { module, exported } = this;
    const uses = (['reads', 'writes'] as const).flatMap((role): readonly Doc[] => {
      if (!this.directions[role].has(parameter)) return [];
      const direction = module.useType(role === 'reads' ? 'Readable' : 'Writable');
      const type = exported.types.of(name, role);
      return [type === undefined ? direction : [direction, '<', exported.typeOf(type), '>']];
    });
    if (uses.length === 0) return module.useType('Resource');
    const indices = exported.types.indicesOf(name, parameter.arity);
    let type: Doc = group(indent(join(uses, [line, '& '])));
    for (let position = parameter.arity - 1; position >= 0; position -= 1) {
      const index = indices?.[position];
      const open = `${module.useType('Indexed')}<`;
      type = list(open, [index === undefined ? 'never' : exported.typeOf(index), type], '>');
    }
    return type;
  }
}

function member(name: string, type: Doc, isRequired = true): Doc {
  return [`readonly ${keyText(name)}${isRequired ? '' : '?'}: `, type, ';'];
}
