import type { Core, CoreArgument, CoreDefinition } from '../../../compiler/internals.ts';
import { isTranslation } from '../../../compiler/internals.ts';
import type { Reads } from '../plan/reads.ts';

interface LabelTest {
  readonly labels: readonly string[];
  /** Those of `pc`. */
  readonly indices: readonly Core[];
  /** The other expressions that the test evaluates. */
  readonly others: readonly Core[];
}

/** Recognises the uses of `pc` that only ask whether a label is in a fixed set. */
export class LabelTests {
  private readonly reads: Reads;
  private readonly local = new Map<object, CoreDefinition>();

  constructor(reads: Reads) {
    this.reads = reads;
  }

  /** Pass the nodes of a formula from the outside in, so that the definitions of a LET are known. */
  of(node: CoreArgument): LabelTest | undefined {
    if (node.kind === 'let') for (const each of node.definitions) this.local.set(each.symbol, each);
    if (node.kind !== 'primitive' || !['=', '/=', '\\in', '\\notin'].includes(node.operator))
      return undefined;
    const [left, right] = node.args.map((argument) => this.unfolded(argument)) as [Core, Core];
    if (node.operator === '=' || node.operator === '/=')
      return this.test(left, [right]) ?? this.test(right, [left]);
    if (right.kind !== 'functionSet' || !isPc(left)) return this.test(left, this.elementsOf(right));
    return this.test(left, this.elementsOf(right.range), [right.domain]);
  }

  /** The body of a definition without parameters. One that refers to itself stays. */
  unfolded(core: Core): Core {
    if (core.kind !== 'apply' || core.operator.kind !== 'operator') return core;
    const definition = this.local.get(core.operator) ?? this.reads.definitions.get(core.operator);
    const isPlain = definition?.kind === 'operator' && definition.params.length === 0;
    return isPlain && !core.operator.recursive ? this.unfolded(definition.body) : core;
  }

  private test(
    subject: Core,
    candidates: readonly Core[] | undefined,
    others: readonly Core[] = [],
  ): LabelTest | undefined {
    const indices = indicesOfPc(subject);
    const labels = candidates?.map((each) => this.unfolded(each));
    if (indices === undefined || labels?.every((each) => each.kind === 'string') !== true) return undefined;
    return { labels: labels.map(({ value }) => value), indices, others };
  }

  private elementsOf(set: Core): readonly Core[] | undefined {
    const core = this.unfolded(set);
    if (core.kind === 'set') return core.elements;
    if (core.kind !== 'primitive' || core.operator !== '\\cup') return undefined;
    const parts = core.args.map((part) => this.elementsOf(part));
    return parts.every((part) => part !== undefined) ? parts.flat() : undefined;
  }
}

function unprimed(core: Core | undefined): Core | undefined {
  return core?.kind === 'primitive' && core.operator === "'" ? core.args[0] : core;
}

function isPc(core: Core | undefined): boolean {
  return isTranslation(unprimed(core), 'pc');
}

/** The indices of `pc`, `pc[i]`, `pc'[i]` or `pc[i]'`. Undefined for any other expression. */
function indicesOfPc(subject: Core): readonly Core[] | undefined {
  const core = unprimed(subject);
  if (core?.kind === 'functionApplication' && isPc(core.function)) return core.args;
  return isPc(core) ? [] : undefined;
}
