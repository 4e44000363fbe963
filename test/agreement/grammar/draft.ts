/** A system while it is drawn. */
import { drawFrom } from '../../checker/model/rows/random-algorithms.ts';
import type { Draw } from '../../checker/model/rows/random-algorithms.ts';
import { randomFeatures } from './features.ts';
import type { Feature } from './features.ts';
import { kinds, sharedKinds } from './kinds.ts';
import type { KindName, Site } from './kinds.ts';
import type { Block, Section, Variable } from './system.ts';

export interface DraftProcess {
  readonly id: number;
  readonly sections: Section[];
  /** The branches of the endless loop in which it ends. */
  readonly services: Block[];
  /** It starts over after its last section. */
  readonly isCyclic: boolean;
}

export class Draft {
  readonly draw: Draw;
  readonly processes: readonly DraftProcess[];
  /** The ids of the processes that random statements may give each variable to. */
  readonly users = new Map<Variable, readonly number[]>();
  private readonly features: ReadonlySet<Feature>;
  private numbers = 0;

  constructor(seed: number) {
    this.draw = drawFrom(seed);
    this.features = randomFeatures(this.draw, drawFrom(-seed));
    const needsPeer = (['conversations', 'locks', 'streams', 'replicas', 'watches'] as const).some(
      (feature) => this.has(feature),
    );
    const count = this.has('relays') ? 3 : this.pick(needsPeer ? [2, 2, 2, 3] : [1, 2, 2, 2, 3]);
    this.processes = Array.from({ length: count }, (_, place) => ({
      id: place + 1,
      sections: [],
      services: [],
      isCyclic: this.uses('cycles'),
    }));
  }

  has(feature: Feature): boolean {
    return this.features.has(feature);
  }

  /** Decides whether one more place gets a feature. Most do, if it is on. */
  uses(feature: Feature): boolean {
    return this.has(feature) && this.chance(70);
  }

  chance(percent: number): boolean {
    return this.draw(100) < percent;
  }

  readonly pick = <T>(items: readonly T[]): T => items[this.draw(items.length)] as T;

  newNumber(): number {
    return (this.numbers += 1);
  }

  newLabel({ id }: DraftProcess): string {
    return `s${id}_${this.newNumber()}`;
  }

  addVariable(kind: KindName, ids: readonly number[], variant = this.draw(12)): Variable {
    const { hasIndex, second } = kinds[kind];
    const mayBeOwn = ids.length === 1 && !hasIndex && second === undefined && kind !== 'Nested';
    const form = this.pick<Variable['form']>([
      'global',
      'global',
      ...(mayBeOwn ? (['expression', 'element'] as const) : []),
      ...(sharedKinds.includes(kind) ? (['table'] as const) : []),
    ]);
    const variable = { name: `r${this.users.size}`, kind, variant, form };
    this.users.set(variable, ids);
    return variable;
  }

  /** Adds a variable that only one idiom uses. */
  addReserved(kind: KindName, ids: readonly number[], variant?: number): Variable {
    const variable = this.addVariable(kind, ids, variant);
    this.users.set(variable, []);
    return variable;
  }

  /** Adds a reserved variable of one process, which carries something other than bits. */
  addCarrier(kind: KindName, id: number, carries: Variable['carries']): Variable {
    const plain = this.addReserved(kind, [id]);
    const variable = { ...plain, carries };
    this.users.delete(plain);
    this.users.set(variable, []);
    return variable;
  }

  variablesOf(id: number): readonly Variable[] {
    return [...this.users].flatMap(([variable, ids]) => (ids.includes(id) ? [variable] : []));
  }

  /** @param isCounted The access is in a loop over `Rounds`. */
  siteOf({ name, form, variant }: Variable, id: number, peer: number, isCounted = false): Site {
    const tag = `${100 * this.newNumber()}${isCounted ? ` + round${id}` : ''}`;
    const index = form === 'table' ? `[${this.pick(['0', '0', '1', `a${id}`])}]` : '';
    return { at: name + (form === 'element' ? '[self]' : index), variant, id, peer, tag, pick: this.pick };
  }
}
