/**
 * Two archetypes may both have a local `x` or a label `loop`, but PlusCal has one namespace for all of them. Which one
 * keeps its name is known only when all bodies are translated, so declarations get placeholders until then.
 */
import { disambiguate } from '../resolve/index.ts';
import type { Span } from '../source/index.ts';
import { freeName } from './names.ts';
import type { FreshNames } from './names.ts';

/**
 * The kinds of declaration, lowest priority first. The order is that of pcal.trans, except that labels win because they
 * are the values of `pc`.
 */
const kinds = ['process variable', 'procedure variable', 'parameter', 'label'] as const;
export type DeclaredKind = (typeof kinds)[number];

interface Entry {
  /** The placeholder that is used until all names are known. */
  readonly id: string;
  readonly written: string;
  readonly kind: DeclaredKind;
  /** The process or procedure it belongs to. */
  readonly owner: string;
  /** The first mention after the algorithm, if any. A mentioned name wins a clash. */
  readonly mentionedAt: Span | undefined;
}

/** A declaration whose PlusCal name differs from its MPCal name. */
export type Renamed = Pick<Entry, 'written' | 'kind' | 'owner' | 'mentionedAt'> & { readonly name: string };

/** The names that are unavailable. */
export interface TakenNames {
  readonly byAll: ReadonlySet<string>;
  /** The names bound by units after the algorithm. A variable may keep such a name only if those units refer to it. */
  readonly boundAfter: ReadonlySet<string>;
}

/**
 * Names the variables, parameters and labels of processes and procedures, which share one namespace in PlusCal. Clashes
 * are resolved as in pcal.trans, so that it has nothing left to rename: `x_`, then `x_` plus as many letters of the
 * owner's name as needed. Within one kind, the last declaration keeps its name.
 */
export class DeclaredNames {
  private readonly fresh: FreshNames;
  private readonly entries: Entry[] = [];

  constructor(fresh: FreshNames) {
    this.fresh = fresh;
  }

  /** Returns a placeholder to use until all names are known. */
  add(written: string, kind: DeclaredKind, owner: string, mentionedAt?: Span): string {
    const id = this.fresh.declared(written);
    this.entries.push({ id, written, kind, owner, mentionedAt });
    return id;
  }

  /** Maps each used placeholder to its final name. `owners` lists the processes and procedures in source order. */
  decided(
    owners: readonly string[],
    taken: TakenNames,
    isUsed: (id: string) => boolean,
  ): ReadonlyMap<string, string> {
    const place = ({ owner }: Entry): number => owners.indexOf(owner);
    const isMentionedVariable = ({ kind, mentionedAt }: Entry): boolean =>
      kind !== 'label' && mentionedAt !== undefined;
    const rank = (entry: Entry): number =>
      isMentionedVariable(entry) ? kinds.length : kinds.indexOf(entry.kind);
    const entries = this.entries
      .filter(({ id }) => isUsed(id))
      .sort((a, b) => rank(a) - rank(b) || place(a) - place(b));
    const names = disambiguate(
      entries,
      (entry, name) =>
        taken.byAll.has(name) ||
        (entry.kind !== 'label' && !isMentionedVariable(entry) && taken.boundAfter.has(name)),
      ({ written }, isFree) => freeName(written, (name) => !isFree(name)),
    );
    return new Map([...names].map(([{ id }, name]) => [id, name]));
  }

  /** The declarations that lose their original names. */
  renamed(names: ReadonlyMap<string, string>): readonly Renamed[] {
    return this.entries.flatMap(({ id, ...entry }) => {
      const name = names.get(id);
      return name === undefined || name === entry.written ? [] : [{ ...entry, name }];
    });
  }
}
