/**
 * Emits a typed factory for each archetype. For `archetype AClient(ref net[_], server)` in a spec with `CONSTANT N`, a host program calls
 *
 *     newAClient({ self: 1, constants: { N: 3 }, params: { net, server: 0 } }, ...configs)
 *
 * Factories pass on exactly the properties they receive, so the kernel still reports mistakes in programs that run without a type check.
 */
import type { LoweredArchetype } from '../../lower/index.ts';
import type { ConstantSymbol } from '../../resolve/index.ts';
import type { Doc } from '../../layout/index.ts';
import { blockOf, hardLine, join } from '../../layout/index.ts';
import type { ModuleContext } from './module-context.ts';
import { quote, uniqueName } from '../text/names.ts';

/**
 * Call this after emitting the rest of the module, so that the spec's own names win any clash. `archetypes` maps each archetype to its
 * exported name. Constants outside `required` are optional.
 */
export function emitFactories(
  archetypes: ReadonlyMap<LoweredArchetype, string>,
  required: ReadonlySet<object>,
  module: ModuleContext,
): readonly Doc[] {
  if (archetypes.size === 0) return [];
  const emitter = new FactoryEmitter(required, module);
  return [
    '// -------- typed factories --------',
    ...emitter.constantsInterface(),
    ...[...archetypes].flatMap(([archetype, name]) => emitter.factory(archetype, name)),
    emitter.contextMaker(),
  ];
}

/** TLA+ names contain no `$`, so this name is always free. */
const contextMaker = 'new$context';

class FactoryEmitter {
  private readonly required: ReadonlySet<object>;
  private readonly module: ModuleContext;
  private readonly constants: readonly ConstantSymbol[];
  private readonly constantsType: string;
  private readonly contextType: string;
  private readonly configType: string;

  constructor(required: ReadonlySet<object>, module: ModuleContext) {
    this.required = required;
    this.module = module;
    this.constants = [...module.constants, ...module.constantOperators];
    this.constantsType = module.declare('Constants');
    this.contextType = this.importType('MPCalContext');
    this.configType = this.importType('MPCalContextConfig');
  }

  constantsInterface(): readonly Doc[] {
    if (this.constants.length === 0) return [];
    const value = this.module.useType('Value');
    const members = this.constants.map((constant) => {
      const args = Array.from({ length: constant.arity }, (_, index) => `x${index + 1}: ${value}`);
      const type = args.length === 0 ? value : `(${args.join(', ')}) => ${value}`;
      return member(constant.name, type, this.required.has(constant));
    });
    return [
      [
        "/** The spec's constants. Those that no archetype reads are optional. */",
        hardLine,
        `export interface ${this.constantsType} `,
        blockOf(members),
      ],
    ];
  }

  factory(archetype: LoweredArchetype, exported: string): readonly Doc[] {
    const capitalised = exported.charAt(0).toUpperCase() + exported.slice(1);
    const name = this.module.declare(`new${capitalised}`);
    const type = this.module.declare(`${capitalised}Bindings`);
    const bindings = uniqueName('bindings', (candidate) => candidate === exported);
    const configs = uniqueName('configs', (candidate) => candidate === exported);
    return [
      [`export interface ${type} `, blockOf(this.bindingMembers(archetype))],
      [
        `/** Creates a context that runs ${archetype.name}. */`,
        hardLine,
        `export function ${name}`,
        `(${bindings}: ${type}, ...${configs}: ${this.configType}[])`,
        `: ${this.contextType} `,
        blockOf([`return ${contextMaker}(${exported}, ${bindings}, ${configs});`]),
      ],
    ];
  }

  /** The function that every factory calls. It turns bindings into the kernel's configurations. */
  contextMaker(): Doc {
    const { module } = this;
    const use = (name: string): string => module.useStandard(name);
    const text = `function ${contextMaker}(
  archetype: ${module.useType('MPCalArchetype')},
  { self, constants = {}, params = {} }: { self: ${module.useType('Value')}; constants?: object; params?: object },
  configs: ${this.configType}[],
): ${this.contextType} {
  const given = (record: object) => Object.entries(record).filter(([, value]) => value !== undefined);
  return ${use('newMPCalContext')}(
    self,
    archetype,
    ...given(constants).map(([name, value]) =>
      typeof value === 'function' ? ${use('defineConstantOperator')}(name, value) : ${use('defineConstantValue')}(name, value),
    ),
    ...given(params).map(([name, value]) =>
      archetype.requiredRefParams.includes(archetype.name + '.' + name)
        ? ${use('ensureArchetypeRefParam')}(name, value)
        : ${use('ensureArchetypeValueParam')}(name, value),
    ),
    ...configs,
  );
}`;
    return join(text.split('\n'), hardLine);
  }

  private bindingMembers({ params }: LoweredArchetype): readonly Doc[] {
    const { module, constants } = this;
    const needsConstants = constants.some((constant) => this.required.has(constant));
    const members = params.map(({ name, ref }) => member(name, module.useType(ref ? 'Resource' : 'Value')));
    return [
      member('self', module.useType('Value')),
      ...(constants.length === 0 ? [] : [member('constants', this.constantsType, needsConstants)]),
      ...(members.length === 0 ? [] : [member('params', blockOf(members))]),
    ];
  }

  private importType(name: string): string {
    const local = this.module.declare(name);
    this.module.typeImports.set(name, local);
    return local;
  }
}

function member(name: string, type: Doc, isRequired = true): Doc {
  const key = /^[A-Za-z_]\w*$/.test(name) ? name : quote(name);
  return [`readonly ${key}${isRequired ? '' : '?'}: `, type, ';'];
}
