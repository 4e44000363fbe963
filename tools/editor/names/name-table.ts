import { arityOf, isSamePlace, operatorSignature, spanText } from '../../../compiler/internals.ts';
import type { Entry, Slot, Span } from '../../../compiler/internals.ts';
import { keyOf } from '../positions.ts';
import { declaredBy } from './outline.ts';
import type { Declaration } from './outline.ts';

/** A place where a name stands for a declaration. In a macro, one place may stand for several. */
export interface Occurrence {
  readonly span: Span;
  readonly text: string;
  readonly declaration: Declaration;
  /** An implied name is not written at its span. `INSTANCE M` implies the names of M's constants. */
  readonly role: 'declaration' | 'use' | 'implied';
}

/** Identifies a declaration across the specs that share its module. */
export function identityOf({ span, origin, name }: Declaration): string {
  return span === undefined ? `${origin} ${name}` : keyOf(span);
}

/** Collects declarations and their occurrences, each once. */
export class NameTable {
  private readonly declarations = new Map<string, Declaration>();
  private readonly found = new Map<string, Occurrence>();

  get occurrences(): readonly Occurrence[] {
    return [...this.found.values()];
  }

  /** Adds a declaration and its children. The first one at a place stays. */
  declare(declaration: Declaration): Declaration {
    const known = this.declarations.get(identityOf(declaration));
    if (known === undefined) {
      const { span, name: text } = declaration;
      this.declarations.set(identityOf(declaration), declaration);
      if (span !== undefined && text !== '') this.use(span, declaration, text);
    }
    for (const child of declaration.children) this.declare(child);
    return known ?? declaration;
  }

  declaredAt(span: Span | undefined): Declaration | undefined {
    return span && this.declarations.get(keyOf(span));
  }

  /** `text` is the name that was looked up. */
  use(span: Span, declaration: Declaration | undefined, text = spanText(span)): void {
    if (declaration === undefined) return;
    const isImplied = /^\w/.test(text) && text !== spanText(span);
    const role = isImplied ? 'implied' : isSamePlace(span, declaration.span) ? 'declaration' : 'use';
    this.found.set(`${keyOf(span)} ${text} ${identityOf(declaration)}`, { span, text, declaration, role });
  }

  /** The declaration behind a name in a scope. */
  meaningOf({ entry, declared }: Pick<Slot, 'entry' | 'declared'>): Declaration | undefined {
    const span = declared ?? entry.span;
    // A hidden `self` points to its process, to explain why it is hidden.
    if (entry.kind === 'hidden' && span !== undefined && spanText(span) !== entry.name) return undefined;
    const declaration = this.declaredAt(span) ?? declarationOf(entry);
    return declaration && (this.declarations.get(identityOf(declaration)) ?? this.declare(declaration));
  }
}

/** Describes the names that no outline has: those inside expressions, and built-in ones. */
function declarationOf(entry: Entry): Declaration | undefined {
  const { span } = entry;
  const name = span === undefined || !/^\w/.test(entry.name) ? entry.name : spanText(span);
  const plain = { name, span, extent: span, head: name, children: [] };
  switch (entry.kind) {
    case 'operator':
    case 'function':
      return declaredBy(entry.definition)[0];
    case 'instance':
      return { ...plain, kind: 'instance' };
    case 'parameter':
      return { ...plain, kind: 'parameter', head: operatorSignature(name, entry.arity) };
    case 'bound':
      return { ...plain, kind: 'bound name' };
    case 'standard': {
      const head = /^\w/.test(name) ? operatorSignature(name, arityOf(entry)) : name;
      return { ...plain, kind: 'operator', head, origin: `of module ${entry.module}` };
    }
    case 'translation': {
      const kind = name === 'pc' || name === 'stack' ? 'variable' : 'operator';
      return { ...plain, kind, origin: 'that the translation of the algorithm defines' };
    }
    case 'self':
      return { ...plain, kind: 'constant', origin: 'that identifies the process' };
    default:
      return undefined;
  }
}
